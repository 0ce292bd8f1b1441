package com.babelqueue.connect.sink.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.BridgeMark;
import com.babelqueue.connect.broker.message.Fingerprint;
import com.babelqueue.connect.contract.PreviewProbe;
import com.babelqueue.connect.contract.PreviewProbe.Shown;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a sink to a stream writes and reads a bridge's mark. */
class StreamMarkTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          fields        | {"a":"b"}            | mq_bridge=old      | {"a":"b"}
          fields        | { "n": 1 }           | tenant=7           | {"n":"1","tenant":"7"}
          fields        | {"a":"b"}            | bq-replay-bypass=1 | {"a":"b","bq-replay-bypass":"1"}
          fields        | {"body":"x","a":"b"} | tenant=7           | x
          fields        | {"a":null}           | tenant=7           | {"a":null}
          base64-fields | {"YQ==":"/w=="}      | t=7                | {"YQ==":"/w==","dA==":"Nw=="}
          """)
  void marksTheBodyThatASourceReads(String layout, String value, String header, String read) {
    Object mark =
        sink("move").show(value, "redis.layout=" + layout, header).headers().get(BridgeMark.HEADER);

    Fingerprint echo = Fingerprint.ofMessage(List.of("jobs"), false, read.getBytes(UTF_8), "", "");
    assertThat(BridgeMark.parse(mark).crossedBy(echo)).startsWith("move");
  }

  @ParameterizedTest
  @CsvSource({"move, skipped, echo", "other, sent,"})
  void previewSkipsOnlyAnEcho(String bridge, String outcome, String reason) {
    Fingerprint written = Fingerprint.ofRecord("orders", false, "job".getBytes(UTF_8), null);
    String mark = BridgeMark.after(List.of(), "move", written).text();

    Shown shown = sink(bridge).show("job", BridgeMark.HEADER + "=" + mark);

    assertThat(shown.get("outcome")).isEqualTo(outcome);
    assertThat(shown.get("reason")).isEqualTo(reason);
  }

  private static PreviewProbe sink(String bridge) {
    return PreviewProbe.of(new RedisSinkPreview(), new RedisSinkConnector())
        .with("redis.uri=redis://127.0.0.1:1", "redis.queue=jobs", "redis.queue.type=stream")
        .with("bridge.name=" + bridge);
  }
}
