package com.babelqueue.connect.sink.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ordinary messages as a STOMP consumer sees them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SystemTest
class StompConsumerTest {
  private static final String BODY = "{\"city\":\"Köln\"}";

  @AutoClose private final ArtemisTestBroker broker = ArtemisTestBroker.startEmbedded();

  @ParameterizedTest
  @CsvSource({"raw, application/json", "auto, application/json", "raw, application/octet-stream"})
  void readsTheBodyOfARecordWithAContentLength(String format, String type) throws Exception {
    String queue = "stomp-" + System.nanoTime();
    broker.createQueue(queue);
    Map<String, String> settings = broker.sink(queue, broker.address());
    settings.putAll(Map.of("name", "test", "topics", "t", "message.format", format));
    SendProbe message =
        OrdinarySendTest.raw(
            queue,
            BODY.getBytes(UTF_8),
            MessageProperties.builder().set(MessageProperty.CONTENT_TYPE, type),
            new NativeHeader("content-length", "16"),
            new NativeHeader("tenant-id", "7"));
    try (ArtemisSender sender =
        new ArtemisSender(new ArtemisSinkConfig(ClientTimeouts.generous(settings)))) {
      sender.open(loss -> {});
      sender.send(List.of(message));
      assertThat(message.outcome(SenderFixture.LIMIT).kind()).isEqualTo(SendProbe.Kind.SENT);
    }

    InetSocketAddress stomp = broker.listen("protocols=STOMP");
    try (Socket socket = new Socket(stomp.getHostString(), stomp.getPort())) {
      socket.setSoTimeout((int) SenderFixture.LIMIT.toMillis());
      String frames =
          "CONNECT\naccept-version:1.2\nhost:localhost\nlogin:%s\npasscode:%s\n\n\0SUBSCRIBE\nid:1\ndestination:%s\n\n\0"
              .formatted(settings.get("artemis.username"), settings.get("artemis.password"), queue);
      socket.getOutputStream().write(frames.getBytes(UTF_8));
      assertThat(Frame.read(socket.getInputStream()).command()).isEqualTo("CONNECTED");

      Frame received = Frame.read(socket.getInputStream());

      assertThat(received.body()).isEqualTo(BODY);
      assertThat(received.headers()).containsEntry("tenant-id", "7");
    }
  }

  private record Frame(String command, Map<String, String> headers, String body) {
    static Frame read(InputStream in) throws IOException {
      String command = until(in, '\n');
      if (command.isEmpty()) {
        return read(in);
      }
      Map<String, String> headers = new HashMap<>();
      for (String line = until(in, '\n'); !line.isEmpty(); line = until(in, '\n')) {
        String[] header = line.split(":", 2);
        headers.putIfAbsent(header[0], header[1]);
      }
      byte[] counted = in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0")));
      return new Frame(command, headers, new String(counted, UTF_8) + until(in, '\0'));
    }

    private static String until(InputStream in, char end) throws IOException {
      ByteArrayOutputStream text = new ByteArrayOutputStream();
      for (int next = in.read(); next != end; next = in.read()) {
        assertThat(next).as("the connection is open").isNotNegative();
        text.write(next);
      }
      return text.toString(UTF_8);
    }
  }
}
