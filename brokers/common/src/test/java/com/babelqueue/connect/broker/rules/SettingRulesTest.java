package com.babelqueue.connect.broker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The warnings on a sink's settings, and the settings that need none. */
class SettingRulesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Redis | message.ttl.ms=5 | message.ttl.ms has no effect on redis
          Redis | message.ttl.ms=5 .queue.type=stream | ignores the header mq_ttl_ms
          Redis | message.ttl.ms= |
          Sqs | message.ttl.ms=${header.ttl} | mq_ttl_ms
          Pulsar | message.persistent=false | mq_persistent
          Pulsar | message.body.kind=text | mq_body_kind
          ServiceBus | message.priority=1 | mq_priority
          RabbitMq | message.group=${key} | mq_group
          Artemis | message.partition.key=${key} | mq_partition_key
          RabbitMq | message.ttl.ms=5 message.priority=1 message.persistent=false |
          Sqs | message.group=${key} message.type=t message.id=${offset} |
          Sqs | message.type=t headers.exclude=mq_* | drops mq_type
          Pulsar | message.type=t headers.include=tenant | drops mq_type
          Pulsar | message.type=t headers.include=${env:HEADERS} |
          Artemis | message.type=t headers.exclude=mq_* |
          Redis | message.type=t | except on envelopes with other headers
          Redis | message.type=t .frame.enabled=true |
          Redis | message.type=t message.format=babelqueue | except on envelopes with other headers
          Redis | message.type=t message.format=babelqueue .frame.enabled=false | bare bodies
          Redis | message.type=t .laravel=true .frame.enabled=true | bare bodies
          Redis | message.type=t .queue.type=stream |
          Redis | message.id=${key} | except on envelopes with other headers
          Redis | message.id=${key} idempotency.store=memory |
          Artemis | message.priority=1 .priority=4 | artemis.priority overrides it
          RabbitMq | message.ttl.ms=5 .property.expiration=7 | rabbitmq.property.expiration overrides it
          ServiceBus | message.group=${partition} .session.id=${key} |
          Nats | message.ttl.ms=5 |
          Redis | .queue=shop:mail:wait | BullMQ, which holds only job ids
          Redis | .queue=rq:${topic} | RQ, which holds only job ids
          Redis | .queue=${header.to} .queue.allowed=orders,shop:dramatiq:* | Dramatiq
          Redis | .queue=bull:mail:events .queue.type=stream |
          Redis | .queue=${env:STAGE}:wait |
          """)
  void warnsOfASinksSetting(String broker, String pairs, String said) {
    Map<String, String> sink =
        new HashMap<>(Map.of(Keys.CLASS, broker + "Sink", "message.format", "auto"));
    String prefix = new ConnectorSettings(sink).broker().prefix();
    for (String pair : pairs.split(" ", -1)) {
      String[] parts = pair.split("=", 2);
      sink.put((pair.startsWith(".") ? prefix : "") + parts[0], parts[1]);
    }

    if (broker.equals("Redis")) {
      sink.put("redis.list.push", "right");
      sink.putIfAbsent("redis.frame.enabled", "envelopes");
    }

    assertThat(SettingRules.of(new ConnectorSettings(sink), false))
        .hasSize(said == null ? 0 : 1)
        .allMatch(one -> one.severity() == Finding.Severity.WARNING && one.line().contains(said));
  }
}
