package com.babelqueue.connect.broker.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.GoldenFile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;

/** The attribute {@code bq-packed} as the releases sent it. */
class PackedAttributeGoldenTest {
  private static final byte[] BODY = {(byte) 0xff, 0, 'x'};
  private static final List<NativeHeader> HEADERS =
      List.of(
          new NativeHeader("AWS.text", "ü\u0001\""), new NativeHeader("a b", new byte[] {0, -1}));

  private final GoldenFile golden = GoldenFile.of("sqs-packed");

  @Test
  void isUnchanged() {
    MessageAttributeValue written = PackedAttribute.of(HEADERS, BODY);

    golden.assertUnchanged("name", PackedAttribute.NAME);
    golden.assertUnchanged("type", written.dataType());
    golden.assertUnchanged("value", written.binaryValue().asUtf8String());
    golden.assertUnchanged("body", PackedAttribute.encode(BODY));

    PackedAttribute.Contents read = unpack(golden.get("value"));
    assertThat(read.body().asByteArray()).isEqualTo(BODY);
    assertThat(read.headers())
        .usingRecursiveFieldByFieldElementComparator()
        .containsExactlyElementsOf(HEADERS);
  }

  @Test
  void typesAndAnEmptyBodyAreUnchanged() {
    List<NativeHeader> typed = List.of(new NativeHeader("n", new LabeledValue("Number.int", "7")));
    String written = PackedAttribute.of(typed, new byte[0]).binaryValue().asUtf8String();

    golden.assertUnchanged("value with types and an empty body", written);
    golden.assertUnchanged("empty body", PackedAttribute.encode(new byte[0]));
    PackedAttribute.Contents read = unpack(golden.get("value with types and an empty body"));
    assertThat(read.body().asByteArray()).isEmpty();
    assertThat(read.headers()).isEqualTo(typed);
  }

  @Test
  void ignoresUnknownMembers() {
    PackedAttribute.Contents read = unpack("{\"version\":1,\"later\":[],\"body\":\"base64\"}");

    assertThat(read.fault()).isNull();
    assertThat(read.body().asByteArray()).isEqualTo(BODY);
  }

  @Test
  void namesAnUnknownCodingOrVersionAndKeepsTheMessageAsItCame() {
    PackedAttribute.Contents coding = unpack("{\"body\":\"zstd\"}");
    PackedAttribute.Contents version = unpack("{\"version\":2,\"body\":\"base64\"}");

    assertThat(coding.fault()).contains("bq-packed", "zstd");
    assertThat(version.fault()).contains("bq-packed", "version 2");
    assertThat(version.body().asUtf8String()).isEqualTo(golden.get("body"));
    assertThat(version.headers()).extracting(NativeHeader::name).containsExactly("bq-packed");
  }

  private PackedAttribute.Contents unpack(String value) {
    MessageAttributeValue attribute =
        MessageAttributeValue.builder()
            .dataType(golden.get("type"))
            .binaryValue(SdkBytes.fromUtf8String(value))
            .build();
    return PackedAttribute.unpack(
            Message.builder()
                .body(golden.get("body"))
                .messageAttributes(Map.of(golden.get("name"), attribute))
                .build())
        .orElseThrow();
  }
}
