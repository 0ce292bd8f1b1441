package com.babelqueue.connect.broker.pulsar.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.pulsar.common.schema.SchemaInfo;
import org.apache.pulsar.common.schema.SchemaType;
import org.junit.jupiter.api.Test;

class AvroBodiesTest {
  /** Pulsar registers such a schema; Avro's default parser refuses it since 1.12. */
  @Test
  void acceptsANamespaceThatIsNoAvroName() {
    String definition =
        """
        {"type": "record", "name": "Order", "namespace": "my-shop.Orders$",
         "fields": [{"name": "id", "type": "int"}]}
        """;
    SchemaInfo schema =
        SchemaInfo.builder()
            .name("")
            .type(SchemaType.AVRO)
            .schema(definition.getBytes(UTF_8))
            .properties(Map.of())
            .build();

    assertThat(AvroBodies.matching(schema)).accepts(new byte[] {2}).rejects(new byte[] {2, 2});
  }
}
