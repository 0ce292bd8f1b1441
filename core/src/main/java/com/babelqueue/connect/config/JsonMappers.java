package com.babelqueue.connect.config;

import java.io.IOException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Builds every JSON parser and mapper that ships, so that all have the same limits. Stateless.
 *
 * <p>Jackson's exceptions are unchecked and may quote the text. So whoever parses catches {@link
 * JacksonException}, and does not log it.
 */
public final class JsonMappers {
  private static final int MAX_DEPTH = 1_000;

  /** The read limits. Only a caller that handles whole message bodies raises them. */
  public static final StreamReadConstraints LIMITS =
      StreamReadConstraints.builder()
          .maxNestingDepth(MAX_DEPTH)
          .maxStringLength(20_000_000)
          .build();

  /** A response that is not valid JSON. It does not quote the response, so it may be logged. */
  public static final class MalformedJsonException extends IOException {
    private static final long serialVersionUID = 1;

    private MalformedJsonException() {
      super("the response is not valid JSON");
    }
  }

  /** Delays the creation of a mapper, which loads hundreds of classes. */
  private static final class Plain {
    static final JsonMapper MAPPER = mapper().build();
  }

  private JsonMappers() {}

  /** Starts a factory of streaming parsers and generators. */
  public static JsonFactoryBuilder factory() {
    // Stored formats and the command line's output rely on the defaults of Jackson 2, such as
    // escapes and the order of properties.
    return JsonFactory.builderWithJackson2Defaults()
        // Member names are untrusted, and unlimited in number.
        .disable(TokenStreamFactory.Feature.INTERN_PROPERTY_NAMES)
        .streamReadConstraints(LIMITS)
        .streamWriteConstraints(
            StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build());
  }

  /** Starts a mapper that reads the first value of a text, and ignores what follows it. */
  public static JsonMapper.Builder mapper() {
    return mapper(factory());
  }

  /** Like {@link #mapper()}, with changes to {@link #factory()}. */
  public static JsonMapper.Builder mapper(JsonFactoryBuilder factory) {
    return JsonMapper.builder(factory.build()).configureForJackson2();
  }

  /** Returns the shared mapper without further features. */
  public static JsonMapper plain() {
    return Plain.MAPPER;
  }

  /**
   * Returns a string's content, or the JSON text of any other value. {@link JsonNode#toString}
   * would refuse half of the depth that can be read.
   */
  public static String text(JsonNode value) {
    return value.isString() ? value.stringValue() : plain().writeValueAsString(value);
  }

  /**
   * Converts a failure to parse a response. A failure of the connection is returned as it was
   * thrown, so that a timeout stays a timeout.
   */
  public static IOException responseFailure(JacksonException failure) {
    return failure instanceof JacksonIOException && failure.getCause() instanceof IOException cause
        ? cause
        : new MalformedJsonException();
  }
}
