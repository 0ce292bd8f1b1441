package com.babelqueue.connect.harness;

import java.io.IOException;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The open sockets of a {@link TcpProxy}, and the two ways to end one. Safe for any thread. */
final class ProxySockets {

  private final Set<Socket> open = ConcurrentHashMap.newKeySet();

  boolean isEmpty() {
    return open.isEmpty();
  }

  void add(Socket socket) {
    open.add(socket);
  }

  /** Resets those that there are; one that comes meanwhile is spared. */
  void resetAll() {
    laterReset().run();
  }

  /** Returns what resets those that there are now. */
  Runnable laterReset() {
    Set<Socket> now = Set.copyOf(open);
    return () -> now.forEach(this::reset);
  }

  /** Closes by RST, as a crashed peer's system would. */
  void reset(Socket socket) {
    try {
      socket.setSoLinger(true, 0);
    } catch (IOException e) {
      // Closed already.
    }
    close(socket);
  }

  /** Closes in good order. */
  void close(Socket socket) {
    open.remove(socket);
    closeQuietly(socket);
  }

  /** Returns whether the peer has sent something that nobody has read. */
  static boolean hasBytes(Socket socket) {
    try {
      return socket.getInputStream().available() > 0;
    } catch (IOException e) {
      return false;
    }
  }

  static void closeQuietly(AutoCloseable socket) {
    if (socket != null) {
      try {
        socket.close();
      } catch (Exception e) {
        // Nothing is lost: it is closed to make the peer fail.
      }
    }
  }
}
