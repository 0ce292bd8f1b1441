package com.babelqueue.connect.broker.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.envelope.AttemptsRule;
import jakarta.jms.JMSException;
import java.math.BigDecimal;
import java.util.List;
import org.apache.qpid.jms.message.JmsMessage;
import org.apache.qpid.jms.provider.amqp.message.AmqpJmsMessageFacade;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Decimal64;
import org.junit.jupiter.api.Test;

class ArtemisHeadersTest {
  private final AmqpJmsMessageFacade facade = new AmqpJmsMessageFacade();
  private final JmsMessage message = new JmsMessage(facade);

  @Test
  void theBindingHasFiveNamesWithUnderscoresAndAGate() {
    assertThat(ArtemisBinding.BINDING.contractNames())
        .containsExactlyInAnyOrder(
            "bq_schema_version", "bq_source_lang", "bq_attempts", "bq_app_id", "bq_delay");
    assertThat(ArtemisBinding.BINDING.attemptsRule()).isEqualTo(AttemptsRule.ARTEMIS_JMS);
    assertThat(ArtemisBinding.BINDING.gated()).isTrue();
  }

  @Test
  void aDecimalIsANumberInEveryFormat() throws JMSException {
    facade.setApplicationProperty("price", new Decimal64((396L << 53) | 1_999));
    BigDecimal price = new BigDecimal("19.99");

    assertThat(ArtemisHeaders.read(message)).containsExactly(new NativeHeader("price", price));
    assertThat(ArtemisHeaders.typed(message))
        .containsExactly(new NativeHeader("price", new LabeledValue("decimal64", price)));
  }

  @Test
  void nestedValuesAndUserIdsHaveNoTextOfJavas() throws JMSException {
    facade.setApplicationProperty("list", List.of(new Binary(new byte[] {-1}), new int[] {1}));
    facade.setUserIdBytes(new byte[] {-1});

    assertThat(NativeText.of(ArtemisHeaders.read(message).getFirst().value()))
        .isEqualTo("[\"/w==\",[1]]");
    assertThat(metadata("artemis.user.id")).containsExactly("/w==");
  }

  @Test
  void onlyTheBypassGetsItsHyphensBack() throws JMSException {
    facade.setApplicationProperty("bq_replay_bypass", "1");
    facade.setApplicationProperty("tenant_id", "a");
    facade.setApplicationProperty("bq_app_id", "babelqueue");
    facade.setApplicationProperty("with-hyphen", null);

    assertThat(ArtemisHeaders.read(message))
        .containsExactly(
            new NativeHeader("bq_app_id", "babelqueue"),
            new NativeHeader("bq-replay-bypass", "1"),
            new NativeHeader("tenant_id", "a"),
            new NativeHeader("with-hyphen", null));
  }

  @Test
  void theAnnotationIsReadBeforeTheSubject() {
    facade.setType("urn:subject");
    assertThat(metadata("artemis.type")).containsExactly("urn:subject");

    facade.setTracingAnnotation("x-opt-jms-type", "urn:annotation");
    assertThat(metadata("artemis.type")).containsExactly("urn:annotation");
  }

  @Test
  void whatAMessageLacksIsLeftOut() {
    assertThat(ArtemisMetadata.of(message))
        .extracting(NativeHeader::name)
        .containsExactly(
            "artemis.priority", "artemis.durable", "artemis.redelivered", "JMSXDeliveryCount");
  }

  private List<Object> metadata(String name) {
    return ArtemisMetadata.of(message).stream()
        .filter(header -> header.name().equals(name))
        .map(NativeHeader::value)
        .toList();
  }
}
