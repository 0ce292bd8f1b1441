package com.babelqueue.connect.harness;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import javax.net.ServerSocketFactory;

/**
 * A loopback proxy in front of a broker that breaks connections as networks do: drops them in the
 * middle of a frame, refuses new ones, or goes silent. Safe for any thread.
 */
public final class TcpProxy implements AutoCloseable {
  /** A thousand queues may connect at once. */
  private static final int BACKLOG = 2_000;

  private static final int CONNECT_TIMEOUT_MS = 5000;
  private static final int JOIN_TIMEOUT_MS = 10_000;
  private static final byte[] POST = "POST /".getBytes(StandardCharsets.US_ASCII);
  private static final long NO_CUT = Long.MAX_VALUE;

  private final InetSocketAddress target;
  private final int port = FreePorts.next();
  private final ProxySockets sockets = new ProxySockets();
  private final Object lock = new Object();
  // Guarded by lock: set by the test thread, read by the pumps.
  private ServerSocket listener;
  private Thread acceptor;
  private long silent;
  private int stalledPumps;
  private boolean hangingUp;
  private boolean closed;
  private long bytesUntilCut = NO_CUT;
  private long connections;

  /**
   * Clients that came during a stall, by their count. Guarded by lock. They get no threads until it
   * ends, since clients that time out and reconnect would add some with each attempt.
   */
  private final NavigableMap<Long, Socket> waiting = new TreeMap<>();

  private final LongAdder posts = new LongAdder();

  /** Written by the test thread, read by the pumps. */
  private volatile Duration delay = Duration.ZERO;

  /** Likewise; 0 for no limit. */
  private volatile long nanosPerByte;

  /** When each direction has carried all that it was given, as {@link System#nanoTime}. */
  private final AtomicLong outFreeAt = new AtomicLong(System.nanoTime());

  private final AtomicLong inFreeAt = new AtomicLong(System.nanoTime());

  /** Written by the test thread, read by the pumps; empty for none. */
  private volatile String deadly = "";

  private final ServerSocketFactory listeners;

  private TcpProxy(String host, int port, ServerSocketFactory listeners) {
    this.target = new InetSocketAddress(host, port);
    this.listeners = listeners;
  }

  /** Starts a proxy for a broker's address. */
  public static TcpProxy to(String host, int port) {
    TcpProxy proxy = new TcpProxy(host, port, ServerSocketFactory.getDefault());
    proxy.accept();
    return proxy;
  }

  /** Starts a proxy for a broker's address. */
  public static TcpProxy to(InetSocketAddress broker) {
    return to(broker.getHostString(), broker.getPort());
  }

  /** Starts a proxy that speaks TLS with its clients, and plain text with the broker. */
  public static TcpProxy withTls(InetSocketAddress broker, TlsMaterial tls) {
    TcpProxy proxy =
        new TcpProxy(
            broker.getHostString(), broker.getPort(), tls.serverContext().getServerSocketFactory());
    proxy.accept();
    return proxy;
  }

  /** Returns where clients reach the broker. */
  public InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  /** Returns the port on 127.0.0.1 where clients reach the broker. */
  public int port() {
    return port;
  }

  /** Returns how many connections were made so far, dropped ones included. */
  public long connections() {
    synchronized (lock) {
      return connections;
    }
  }

  /** Returns whether a connection is open now. */
  public boolean isInUse() {
    return !sockets.isEmpty();
  }

  /** Returns how many HTTP posts have passed, each of which a service may charge for. */
  public long posts() {
    return posts.sum();
  }

  /** Resets all connections; new ones are still accepted, and spared if they come meanwhile. */
  public void dropConnections() {
    sockets.resetAll();
  }

  /** Returns what resets the connections that are open now, and spares all later ones. */
  public Runnable laterDrop() {
    return sockets.laterReset();
  }

  /** Refuses new connections from the moment it returns; open ones stay. */
  public void refuse() {
    Thread ending;
    synchronized (lock) {
      ProxySockets.closeQuietly(listener);
      listener = null;
      ending = acceptor;
      acceptor = null;
    }
    if (ending != null) {
      // The system keeps listening as long as a thread still waits in accept.
      join(ending);
    }
  }

  /** Ends all connections, and every new one as soon as it is made. */
  public void hangUp() {
    synchronized (lock) {
      hangingUp = true;
    }
    dropConnections();
  }

  /** Takes connections again, on the same port. */
  public void accept() {
    synchronized (lock) {
      hangingUp = false;
      if (listener != null || closed) {
        return;
      }
      try {
        ServerSocket opened = listeners.createServerSocket();
        opened.setReuseAddress(true);
        opened.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), BACKLOG);
        listener = opened;
        acceptor = daemon("proxy accept " + port, () -> acceptLoop(opened));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Resets all connections once so many more bytes, of both directions, have passed. */
  public void cutAfterBytes(long bytes) {
    synchronized (lock) {
      bytesUntilCut = bytes;
    }
  }

  /**
   * Stops forwarding and keeps the connections open, as a network that loses every packet. Neither
   * side hears of the other's end.
   */
  public void stall() {
    silence(Long.MAX_VALUE);
  }

  /** Does the same to the connections that there are; new ones get through. */
  public void stallOpenConnections() {
    silence(connections());
  }

  /**
   * Resets each connection on which this text comes, as a broker that lets clients connect and no
   * more.
   */
  public void cutAt(String text) {
    deadly = text;
  }

  /** Forwards again what came in during a stall. */
  public void unstall() {
    silence(0);
  }

  /** Returns whether something waits for the end of a stall. */
  public boolean holdsBytesBack() {
    synchronized (lock) {
      return stalledPumps > 0 || waiting.values().stream().anyMatch(ProxySockets::hasBytes);
    }
  }

  /** Ends a refusal, a stall and a delay, and calls off a cut. */
  public void heal() {
    cutAfterBytes(NO_CUT);
    cutAt("");
    nanosPerByte = 0;
    delayAnswers(Duration.ZERO);
    accept();
    unstall();
  }

  /** Connections up to this one, by their count, are stalled. */
  private void silence(long last) {
    NavigableMap<Long, Socket> released;
    synchronized (lock) {
      silent = last;
      released = new TreeMap<>(waiting.tailMap(last, false));
      waiting.keySet().removeAll(released.keySet());
      lock.notifyAll();
    }
    released.values().removeIf(Socket::isClosed);
    released.forEach((number, client) -> connect(client, number));
  }

  /**
   * Has what the server says arrive later, which is what distance does to a client: it makes round
   * trips longer and nothing slower.
   */
  public void delayAnswers(Duration time) {
    delay = time;
  }

  /** Limits the bandwidth of each direction, which all connections share. */
  public void limitTo(int bytesPerSecond) {
    nanosPerByte = TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
  }

  /** Drops and refuses everything. */
  @Override
  public void close() {
    synchronized (lock) {
      closed = true;
      lock.notifyAll();
    }
    refuse();
    dropConnections();
  }

  private void acceptLoop(ServerSocket from) {
    while (!from.isClosed()) {
      try {
        Socket client = from.accept();
        sockets.add(client);
        boolean ends;
        long number;
        synchronized (lock) {
          number = ++connections;
          ends = hangingUp;
          if (!ends && number <= silent) {
            waiting.put(number, client);
            continue;
          }
        }
        if (ends) {
          sockets.reset(client);
        } else {
          connect(client, number);
        }
      } catch (IOException e) {
        // The listener was closed, or a client went away at once: the loop's condition decides.
      }
    }
  }

  private void connect(Socket client, long number) {
    Socket broker = new Socket();
    sockets.add(broker);
    try {
      broker.connect(target, CONNECT_TIMEOUT_MS);
      // Else small frames wait for each other, which no distance explains.
      broker.setTcpNoDelay(true);
      client.setTcpNoDelay(true);
    } catch (IOException e) {
      sockets.reset(broker);
      sockets.reset(client);
      return;
    }
    AtomicInteger ways = new AtomicInteger(2);
    daemon(
        "proxy out " + port,
        () -> pump(client, broker, number, () -> Duration.ZERO, outFreeAt, ways));
    daemon("proxy in " + port, () -> pump(broker, client, number, () -> delay, inFreeAt, ways));
  }

  /**
   * @param ways how many directions of the connection have not ended
   */
  private void pump(
      Socket from,
      Socket to,
      long number,
      Supplier<Duration> lateness,
      AtomicLong freeAt,
      AtomicInteger ways) {
    try {
      LateInput in = new LateInput(from.getInputStream(), lateness, "proxy read " + port);
      try {
        pump(in, to, number, freeAt);
      } finally {
        in.leave();
      }
      if (ways.decrementAndGet() == 0) {
        sockets.close(from);
        sockets.close(to);
      }
    } catch (IOException | InterruptedException e) {
      awaitSound(number);
      sockets.reset(from);
      sockets.reset(to);
    }
  }

  private void pump(LateInput in, Socket to, long number, AtomicLong freeAt)
      throws IOException, InterruptedException {
    OutputStream out = to.getOutputStream();
    for (byte[] bytes = in.next(); bytes != null; bytes = in.next()) {
      awaitSound(number);
      awaitBandwidth(bytes.length, freeAt);
      posts.add(Arrays.mismatch(bytes, POST) == POST.length ? 1 : 0);
      String text = deadly;
      boolean ends =
          !text.isEmpty() && new String(bytes, StandardCharsets.ISO_8859_1).contains(text);
      int allowed = ends ? 0 : allowed(bytes.length);
      out.write(bytes, 0, allowed);
      if (allowed < bytes.length) {
        dropConnections();
        return;
      }
    }
    awaitSound(number);
    to.shutdownOutput();
  }

  private void awaitBandwidth(int bytes, AtomicLong freeAt) throws InterruptedException {
    long needed = bytes * nanosPerByte;
    if (needed > 0) {
      long now = System.nanoTime();
      long end = freeAt.updateAndGet(free -> now + Math.max(0, free - now) + needed);
      TimeUnit.NANOSECONDS.sleep(end - now);
    }
  }

  /** Waits out a stall. */
  private void awaitSound(long number) {
    synchronized (lock) {
      while (number <= silent && !closed) {
        stalledPumps++;
        try {
          lock.wait(1000);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          return;
        } finally {
          stalledPumps--;
        }
      }
    }
  }

  /** Returns how many of the bytes may pass; fewer means: cut now. */
  private int allowed(int read) {
    synchronized (lock) {
      if (bytesUntilCut == NO_CUT) {
        return read;
      }
      if (bytesUntilCut >= read) {
        bytesUntilCut -= read;
        return read;
      }
      int allowed = (int) bytesUntilCut;
      bytesUntilCut = NO_CUT;
      return allowed;
    }
  }

  private static void join(Thread thread) {
    try {
      thread.join(JOIN_TIMEOUT_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static Thread daemon(String name, Runnable loop) {
    return Thread.ofPlatform().daemon().name(name).start(loop);
  }
}
