package com.babelqueue.connect.schema;

import com.babelqueue.connect.config.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads a schema file leniently: in any Unicode encoding, with comments and trailing commas.
 * Stateless.
 */
public final class SchemaFile {

  private static final JsonMapper LENIENT =
      JsonMappers.mapper()
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA)
          .enable(
              DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS,
              DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  /** The error text for a schema that is too deep; it follows the words "The file". */
  public static final String TOO_DEEP =
      "is nested too deeply; use fewer levels, and at most "
          + SchemaReferences.MAX_REF_CHAIN
          + " $ref in a chain";

  private SchemaFile() {}

  /** Returns the error for a file with an invalid default, including the cause's message. */
  static IllegalArgumentException wrongDefault(IllegalArgumentException cause) {
    return new IllegalArgumentException(
        "has a default that " + cause.getMessage() + ". Correct or remove that default", cause);
  }

  /**
   * Returns a name from a schema, such as a type's. People write {@code null} for {@code "null"},
   * so any scalar gives its spelling. A container or a missing member gives the empty string.
   */
  public static String name(JsonNode json) {
    return json.isNull() ? "null" : json.asString("");
  }

  /** Returns a value's JSON. {@link JsonNode#toString} refuses half of the readable depth. */
  static String text(JsonNode json) {
    return LENIENT.writeValueAsString(json);
  }

  /** Returns the JSON, or throws if it is not an object. */
  public static JsonNode asJsonSchema(JsonNode json) {
    if (!json.isObject()) {
      throw new IllegalArgumentException("is not a JSON Schema: it must hold one JSON object");
    }
    return json;
  }

  /**
   * The schema as standard JSON in UTF-8.
   *
   * @throws IllegalArgumentException with the cause and the line number; the message needs a prefix
   *     such as "The file"
   */
  static byte[] read(Path file) {
    try {
      return LENIENT.writeValueAsBytes(asJsonSchema(tree(file)));
    } catch (JacksonException e) {
      throw new IllegalArgumentException("cannot be written as JSON", e);
    }
  }

  /** Parses a file with any JSON into a tree, whose numbers keep their digits. */
  public static JsonNode tree(Path file) {
    try {
      return LENIENT.readTree(Files.readAllBytes(file));
    } catch (JacksonException e) {
      throw malformed(e, ", and save the file as UTF-8");
    } catch (NoSuchFileException e) {
      throw new IllegalArgumentException("does not exist; put it on every worker", e);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "cannot be read; check that it is a file and that the worker has permission", e);
    }
  }

  /** Parses JSON text, such as a schema in a setting, into a tree. */
  public static JsonNode tree(String text) {
    try {
      return LENIENT.readTree(text);
    } catch (JacksonException e) {
      throw malformed(e, "");
    }
  }

  private static IllegalArgumentException malformed(JacksonException e, String syntaxAdvice) {
    TokenStreamLocation at = e.getLocation();
    return new IllegalArgumentException(
        "is not valid JSON"
            + (at == null ? "" : " in line " + at.getLineNr() + ", column " + at.getColumnNr())
            + ": "
            + cause(e, syntaxAdvice),
        e);
  }

  /**
   * Describes a parse error without Jackson's message, which quotes the file. A setting can name
   * any file on the worker, so quoting could leak secrets.
   */
  private static String cause(JacksonException e, String syntaxAdvice) {
    if (e instanceof UnexpectedEndOfInputException) {
      return "the JSON ends too early; close every quote, brace and bracket";
    }
    if (e instanceof StreamConstraintsException) {
      return "it is nested too deeply or has too long a value; use fewer levels and shorter values";
    }
    return e instanceof MismatchedInputException
        ? "something follows the schema; remove the trailing text"
        : "check the commas, colons, double quotes and values there" + syntaxAdvice;
  }
}
