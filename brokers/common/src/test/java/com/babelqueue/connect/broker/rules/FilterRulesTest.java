package com.babelqueue.connect.broker.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each row changes a "keep only" filter of a RabbitMQ source. p. and f. are its predicate and its
 * Filter, and a. a transform before it.
 */
class FilterRulesTest {
  private static final String KAFKAS = "org.apache.kafka.connect.transforms.predicates.";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          p.content=${header.rabbitmq.user.id} | headers.metadata
          p.content=${header.mq_source_queue} headers.metadata=true | headers.queue
          p.content=${header.rabbitmq.user.id} p.missing=fail | headers.metadata
          p.content=${header.rabbitmq.user.id} p.missing=match p.invert=false | headers.metadata
          p.content=${body.a}/${header.rabbitmq.user.id} p.values=* | headers.metadata
          p.content=${header.sns.subject} connector.class=SqsSource | headers.metadata
          p.content=${header.sns.subject} connector.class=SqsSource headers.metadata=true sqs.unwrap.sns=false | sqs.unwrap.sns
          p.content=${header.servicebus.subject} connector.class=ServiceBusSource | headers.metadata
          p.content=${header.pulsar.key} connector.class=PulsarSource | headers.metadata
          p.content=${header.artemis.type} connector.class=ArtemisSource | headers.metadata
          p.content=${header.redis.stream.id} connector.class=RedisSource | headers.metadata
          p.content=${header.rabbitmq.exchange} headers.metadata=true headers.exclude=rabbitmq.* | headers.exclude
          headers.exclude=x,reg* | headers.exclude
          headers.include=tenant | headers.include
          p.content=${header.rabbitmq.routing.key} headers.include=tenant | headers.include
          p.content=${header.sns.topic.arn} connector.class=SqsSource sqs.unwrap.sns=false | sqs.unwrap.sns
          headers.rename=region=zone | headers.rename
          headers.rename=zone=region headers.exclude=zone,region | headers.exclude
          p.content=${property.priority} headers.exclude=mq_* | headers.exclude
          p.content=${property.group} message.format=babelqueue | message.format
          p.content=${key.id} | kafka.key
          a.type=DropHeaders a.headers=region connector.class=SqsSink | transforms.a.headers
          a.type=ParseJson headers.exclude=region | headers.exclude
          p.content=${header.region}/${body.status} p.values=paid,eu | predicates.p.values
          p.content=x${header.region} p.values=e*,us | predicates.p.values
          p.values=* p.invert=false p.missing=match | predicates.p.values
          f.predicate= predicates=p | transforms.f.predicate
          p.type=~HasHeaderKey p.name=rabbitmq.user.id f.negate=true | headers.metadata
          p.type=~TopicNameMatches p.pattern=order f.negate=true connector.class=RedisSink topics=orders | predicates.p.pattern
          """)
  void refusesAFilterThatPassesNothing(String changes, String setting) {
    assertThat(findings(changes))
        .singleElement()
        .satisfies(found -> {
          assertThat(found.severity() + " " + found.setting()).isEqualTo("REFUSAL " + setting);
          assertThat(found.cause()).endsWith(" every message");
        });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          p.content=${header.rabbitmq.user.id} p.invert=false | headers.metadata | no
          p.content=${header.rabbitmq.user.id} p.missing=match | headers.metadata | no
          p.content=${key} p.invert=false | kafka.key | no
          p.content=x${header.region} p.invert=false | predicates.p.values | no
          p.values=* p.missing=match | predicates.p.values | no
          p.type=~HasHeaderKey p.name=region headers.exclude=region | headers.exclude | no
          p.type=~TopicNameMatches p.pattern=orders | predicates.p.pattern | every
          f.predicate= | transforms.f.predicate | every
          """)
  void warnsOfAFilterThatMayBeIntended(String changes, String setting, String dropped) {
    assertThat(findings(changes))
        .singleElement()
        .satisfies(found -> {
          assertThat(found.severity() + " " + found.setting()).isEqualTo("WARNING " + setting);
          assertThat(found.cause()).endsWith("drop " + dropped + " message");
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"type", "id", "correlation.id"})
  void warnsWhereOnlyEnvelopesCanPass(String property) {
    assertThat(findings("headers.exclude=mq_* p.content=${property." + property + "}"))
        .singleElement()
        .satisfies(found -> {
          assertThat(found.severity() + " " + found.setting()).isEqualTo("WARNING headers.exclude");
          assertThat(found.cause()).endsWith("drop every message that is not an envelope");
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "p.missing=fail",
        "p.content=${header.rabbitmq.routing.key}",
        "p.content=${header.sns.topic.arn} connector.class=SqsSource",
        "p.content=${header.rabbitmq.routing.key} headers.metadata=true headers.include=tenant",
        "p.content=${header.mq_source_queue} headers.queue=true headers.include=tenant",
        "p.content=${header.rabbitmq.routing.key} headers.metadata=${env:METADATA}",
        "p.content=${header.rabbitmq.routing.key} connector.class=SqsSource",
        "p.content=${header.rabbitmq.routing.key} connector.class=RabbitMqSink",
        "p.content=${env:CONTENT}x",
        "p.content=${key} kafka.key=${env:KEY}",
        "p.content=${property.priority} headers.include=tenant",
        "p.content=${property.type} message.format=babelqueue",
        "p.content=${header.bq-job} headers.include=tenant",
        "p.content=${header.x-zone} headers.rename=*=x-* headers.include=zone",
        "p.content=${header.region}/${body.status} p.values=paid,eu/*",
        "p.content=x${header.region} p.missing=match",
        "p.values=*",
        "p.values=* p.missing=fail",
        "p.values=* p.invert=false",
        "headers.exclude=region connector.class=RedisSink",
        "headers.exclude=region headers.rename=zone=region",
        "headers.exclude=region a.type=InsertHeader",
        "headers.exclude=region a.type=HeaderFrom$Value",
        "headers.exclude=region a.type=com.example.Enrich$Value",
        "headers.rename=broken",
        "a.type=DropHeaders a.headers=region a.predicate=other",
        "p.type=~TopicNameMatches p.pattern=.*dlq",
        "p.type=~TopicNameMatches p.pattern=(",
        "p.type=~TopicNameMatches p.pattern=orders a.type=RegexRouter"
      })
  void acceptsAFilterThatSomeRecordCanPass(String changes) {
    assertThat(findings(changes)).isEmpty();
  }

  private static List<Finding> findings(String changes) {
    String usual =
        "connector.class=RabbitMqSource kafka.topic=orders message.format=auto transforms=a,f f.type=Filter f.predicate=p"
            + " p.type=ContentMatches p.content=${header.region} p.values=eu p.invert=true ";
    Map<String, String> settings = new HashMap<>();
    for (String pair : (usual + changes).split(" ", -1)) {
      String[] parts =
          pair.replaceFirst("^p\\.", "predicates.$0")
              .replaceFirst("^[af]\\.", "transforms.$0")
              .split("=", 2);
      settings.put(parts[0], parts[1].replace("~", KAFKAS));
    }
    return FilterRules.of(new ConnectorSettings(settings));
  }
}
