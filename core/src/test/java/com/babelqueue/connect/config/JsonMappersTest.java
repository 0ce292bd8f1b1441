package com.babelqueue.connect.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;

class JsonMappersTest {
  @Test
  void readsAndWritesAThousandLevels() {
    String deepest = "[".repeat(1_000) + "]".repeat(1_000);

    assertThat(JsonMappers.text(JsonMappers.plain().readTree(deepest))).isEqualTo(deepest);
    assertThatThrownBy(() -> JsonMappers.plain().readTree("[" + deepest + "]"))
        .isInstanceOf(JacksonException.class);
  }

  @Test
  void aTimeoutWithinAResponseStaysATimeout() {
    IOException timeout = new SocketTimeoutException();
    InputStream silent =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw timeout;
          }

          @Override
          public int read(byte[] into, int from, int length) throws IOException {
            throw timeout;
          }
        };

    JacksonException failure =
        catchThrowableOfType(JacksonException.class, () -> JsonMappers.plain().readTree(silent));

    assertThat(JsonMappers.responseFailure(failure)).isSameAs(timeout);
  }
}
