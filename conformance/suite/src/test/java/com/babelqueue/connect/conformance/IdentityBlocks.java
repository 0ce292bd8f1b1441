package com.babelqueue.connect.conformance;

import static com.babelqueue.connect.conformance.WorkerEnvelopeBlocks.assertMade;
import static com.babelqueue.connect.conformance.WorkerEnvelopeBlocks.isRejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.EnvelopeScanner;
import com.babelqueue.connect.envelope.EnvelopeWriter;
import java.io.IOException;
import java.time.Clock;

/**
 * The blocks {@code trim} and {@code job_type}: which text names a message (ALIAS-1 to ALIAS-4).
 */
final class IdentityBlocks {
  private static final EnvelopeScanner SCANNER = new EnvelopeScanner();

  private IdentityBlocks() {}

  static void trim(Case c) throws IOException {
    Fields fields = c.fields();
    String mode = fields.text("mode");
    switch (mode) {
      case "make" -> {
        if (isRejected(fields)) {
          assertThatThrownBy(() -> make(fields)).isInstanceOf(IllegalArgumentException.class);
        } else {
          assertMade(fields, make(fields));
        }
      }
      case "decode" -> decode(c);
      case "accepts" -> {
        Envelope envelope = SCANNER.scan(c.file(fields.text("file")));
        assertThat(envelope.isAcceptable()).isEqualTo(fields.flag("expect_accepts"));
        assertThat(envelope.decodes()).isEqualTo(fields.flag("expect_decode_ok"));
      }
      case "reemit" -> EnvelopeBlocks.roundTrip(c);
      default -> fail("unknown mode " + mode);
    }
  }

  static void decode(Case c) {
    EnvelopeBlocks.accept(c);
    if (c.fields().flag("valid")) {
      assertThat(SCANNER.scan(c.file(c.fields().text("file"))).warnings())
          .hasSize(c.fields().flag("expect_warning") ? 1 : 0);
    }
  }

  private static byte[] make(Fields fields) {
    return new EnvelopeWriter(Clock.systemUTC())
        .envelope(fields.text("urn"))
        .traceId(fields.has("trace_id") ? fields.text("trace_id") : null)
        .toBytes();
  }
}
