package com.babelqueue.connect.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class TcpProxyTest {
  private ServerSocket echo;
  private TcpProxy proxy;

  @BeforeEach
  void start() throws IOException {
    echo = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    Thread.startVirtualThread(this::serve);
    proxy = TcpProxy.to("127.0.0.1", echo.getLocalPort());
  }

  @AfterEach
  void stop() throws IOException {
    proxy.close();
    echo.close();
  }

  @Test
  void forwardsBothWays() throws IOException {
    try (Socket client = connect()) {
      assertThat(echoed(client, 42)).isEqualTo(42);
      assertThat(proxy.connections()).isEqualTo(1);
    }
  }

  @Test
  void dropsOpenConnectionsAndTakesNewOnes() throws IOException {
    try (Socket client = connect()) {
      echoed(client, 1);
      proxy.dropConnections();
      assertThatThrownBy(() -> echoed(client, 2)).isInstanceOf(IOException.class);
    }
    try (Socket next = connect()) {
      assertThat(echoed(next, 3)).isEqualTo(3);
    }
  }

  @Test
  void refusesUntilItAcceptsAgain() throws IOException {
    try (Socket open = connect()) {
      echoed(open, 1);
      proxy.refuse();
      assertThatThrownBy(this::connect).isInstanceOf(ConnectException.class);
      assertThat(echoed(open, 2)).isEqualTo(2);
    }
    proxy.accept();
    try (Socket next = connect()) {
      assertThat(echoed(next, 3)).isEqualTo(3);
    }
  }

  @Test
  void answersComeLaterAndTheNextAreOnTheirWayMeanwhile() throws IOException {
    try (Socket client = connect()) {
      echoed(client, 1);
      proxy.delayAnswers(Duration.ofMillis(300));
      long begin = System.nanoTime();
      assertThat(echoed(client, 2)).isEqualTo(2);
      assertThat(System.nanoTime() - begin).isGreaterThanOrEqualTo(300_000_000L);

      // One after the other these would take minutes.
      for (int i = 0; i < 1_000; i++) {
        client.getOutputStream().write(i);
        client.getOutputStream().flush();
      }
      assertThat(client.getInputStream().readNBytes(1_000)).hasSize(1_000);
    }
  }

  @Test
  void cutsInTheMiddle() throws IOException {
    try (Socket client = connect()) {
      proxy.cutAfterBytes(3); // one byte out and back, and one out
      assertThat(echoed(client, 1)).isEqualTo(1);
      assertThatThrownBy(() -> echoed(client, 2)).isInstanceOf(IOException.class);
    }
    try (Socket next = connect()) {
      assertThat(echoed(next, 3)).isEqualTo(3);
      assertThat(echoed(next, 4)).isEqualTo(4);
    }
  }

  @Test
  void keepsAStalledConnectionOpen() throws IOException {
    try (Socket client = connect()) {
      echoed(client, 1);
      proxy.stall();
      client.setSoTimeout(300);
      assertThatThrownBy(() -> echoed(client, 2)).isInstanceOf(SocketTimeoutException.class);
      proxy.unstall();
      client.setSoTimeout((int) Duration.ofMinutes(1).toMillis());
      assertThat(client.getInputStream().read()).isEqualTo(2);
    }
  }

  @Test
  void spendsNoThreadOnClientsThatGiveUpDuringAStall() throws IOException {
    proxy.stall();
    for (int i = 0; i < 5; i++) {
      try (Socket impatient = connect()) {
        impatient.getOutputStream().write(i);
      }
    }
    try (Socket patient = connect()) {
      patient.getOutputStream().write(7);
      Await.until(
          "the proxy holds all six",
          Duration.ofMinutes(1),
          () -> proxy.connections() == 6 && proxy.holdsBytesBack());

      assertThat(Thread.getAllStackTraces().keySet())
          .extracting(Thread::getName)
          .filteredOn(name -> name.matches("proxy \\w+ " + proxy.port()))
          .containsExactly("proxy accept " + proxy.port());
      proxy.unstall();
      assertThat(patient.getInputStream().read()).isEqualTo(7);
    }
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), proxy.port());
    socket.setSoTimeout((int) Duration.ofMinutes(1).toMillis());
    return socket;
  }

  /** Sends a byte and returns the one that comes back. */
  private static int echoed(Socket socket, int value) throws IOException {
    socket.getOutputStream().write(value);
    int back = socket.getInputStream().read();
    if (back < 0) {
      throw new IOException("closed by the peer");
    }
    return back;
  }

  private void serve() {
    while (!echo.isClosed()) {
      try {
        Socket peer = echo.accept();
        Thread.startVirtualThread(() -> echo(peer));
      } catch (IOException e) {
        return; // the test is over
      }
    }
  }

  private static void echo(Socket peer) {
    try (peer) {
      peer.getInputStream().transferTo(peer.getOutputStream());
    } catch (IOException e) {
      if (peer.isBound() && e.getMessage() == null) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
