package com.babelqueue.connect.benchmark.transforms;

import java.io.IOException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Reads every token of a body and keeps nothing: the bound that cannot be argued with. */
final class TokenScan {
  private final JsonFactory factory = new JsonFactory();

  int count(byte[] body) throws IOException {
    int tokens = 0;
    try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), body)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        tokens++;
      }
    }
    return tokens;
  }
}
