package com.babelqueue.connect.release;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Reads what a server answers to a GET. Stateless. */
final class JsonPage {
  private JsonPage() {}

  static JsonNode read(URI address) throws IOException {
    try (InputStream in = address.toURL().openStream()) {
      return new ObjectMapper().readTree(in);
    }
  }
}
