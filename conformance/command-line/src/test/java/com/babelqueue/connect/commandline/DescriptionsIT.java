package com.babelqueue.connect.commandline;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static com.babelqueue.connect.allbrokers.ProductionSite.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import com.babelqueue.connect.allbrokers.ProductionSite;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Protocol.Command;

/**
 * What {@code check} and {@code apply} show of real queues, and the warnings that follow from it.
 */
@SystemTest
class DescriptionsIT {
  private static ProductionSite site;

  @BeforeAll
  static void start() {
    site = new ProductionSite();
    site.kafka.createTopic("orders", ProductionSite.PARTITIONS, Map.of());
  }

  @AfterEach
  void deleteConnectors() {
    site.worker.rest().connectors().forEach(site.worker.rest()::delete);
  }

  @AfterAll
  static void stop() {
    if (site != null) {
      site.close();
    }
  }

  @Test
  void sqs() throws Exception {
    try (SqsTestBroker sqs = SqsTestBroker.start()) {
      sqs.createQueue("shop-dead");
      sqs.createQueue("shop-eu", 30, "shop-dead", 10);
      sqs.send("shop-eu", messages(12));

      assertThat(site.describe(site.init("source", sqs, "shop-*,paymnts-*", "orders")))
          .startsWith(
              """
              Reads and removes
               shop-eu 12 waiting
               paymnts-* no match to read yet
               shop-dead skipped: taken for a dead-letter queue\
              """)
          .contains("Writes\n orders 6 partitions, records without a key\n")
          .endsWith("no problems\n");

      site.fill("filled", Duration.ZERO, 30, i -> null, i -> "{}");
      Map<String, String> sink = site.init("sink", sqs, "shop-eu", "filled");
      assertThat(site.describe(sink))
          .startsWith(
              "Reads\n filled 6 partitions, up to 30 waiting\nWrites\n shop-eu 12 waiting\n");
      assertThat(site.describe(with(sink, "sqs.queue", "to-${topic}")))
          .contains(" to-filled does not exist\n");
      assertThat(sqs.ready("shop-eu")).isEqualTo(12);
    }
  }

  @Test
  void rabbitMq() throws Exception {
    try (RabbitMqTestBroker rabbit = RabbitMqTestBroker.startRabbitMq()) {
      for (String queue : List.of("shop-eu", "shop-eu_error", "shop-us")) {
        rabbit.createQueue(queue, Map.of());
      }
      rabbit.createQueue(
          "waiting", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "shop-us"));
      rabbit.createQueue("shop-log", Map.of("x-queue-type", "stream"));
      rabbit.send("shop-eu", messages(120));
      rabbit.send("shop-eu_error", messages(10));
      Map<String, String> source =
          site.init(
              "source",
              rabbit,
              "shop-*",
              "orders",
              "rabbitmq.management.url=" + rabbit.startManagement());

      assertThat(site.describe(source))
          .startsWith(
              """
              Reads and removes
               shop-eu 120 waiting, no consumer
              """)
          .contains(
              " shop-eu_error skipped: taken for a dead-letter queue",
              " shop-log skipped: it is a stream, which needs rabbitmq.stream.offset\n",
              " shop-us skipped: it gets the dead letters of waiting;");
      assertThat(site.describe(site.init("sink", rabbit, "shop-eu", "orders")))
          .contains("Writes\n shop-eu 120 waiting, no consumer\n");
      Map<String, String> declaring =
          with(source, "rabbitmq.queue.declare", "active", "rabbitmq.queues", "shop-ue");
      assertThat(site.describe(declaring))
          .contains(" shop-ue would be created", "Did you mean shop-eu?");

      site.post(
          with(
              declaring,
              "name",
              "named",
              "rabbitmq.queues",
              "shop-us",
              "rabbitmq.queue.bindings",
              "amq.topic=us.#"));
      assertThat(site.check(source)).as("beside a source of the queue that it skips").isEmpty();
      assertThat(site.plan(with(declaring, "name", "named", "rabbitmq.queues", "shop-eu")).err())
          .contains(
              "The bound queue shop-us stays", "rabbitmqctl delete_queue --vhost=/ -- shop-us\n");
      assertThat(site.plan(with(declaring, "name", "named", "rabbitmq.queues", "shop-us")).err())
          .contains("/api/bindings/%2F/e/amq.topic/q/shop-us/us.%2523'\n");
      assertThat(rabbit.ready("shop-eu")).isEqualTo(120);
      rabbit.channel().basicConsume("shop-us", true, (_, message) -> {}, _ -> {});
      assertThat(site.plan(with(declaring, "name", "named", "rabbitmq.queues", "shop-eu")).err())
          .as("with an application on the queue")
          .contains("-X DELETE", "/api/bindings/")
          .doesNotContain("delete_queue");
      deleteConnectors();
    }
  }

  @Test
  void serviceBus() throws Exception {
    ServiceBusEmulator emulator = ServiceBusEmulator.start();
    try (ServiceBusTestBroker bus = ServiceBusTestBroker.on(emulator)) {
      bus.createQueue("jobs");
      bus.send("jobs", messages(7));
      emulator.createTopic("events");
      String management = "servicebus.management.url=" + bus.managementUrl();
      site.fill("keyed", Duration.ZERO, 30, i -> new byte[] {'k'}, i -> "{}");

      assertThat(site.describe(site.init("source", bus, "jobs", "orders")))
          .contains(
              " jobs exists\n", "Not seen: message counts (needs servicebus.management.url).\n");
      assertThat(site.describe(site.init("source", bus, "jobs", "orders", management)))
          .contains(" jobs 7 waiting\n")
          .doesNotContain("Not seen");
      Map<String, String> sink = site.init("sink", bus, "events", "keyed", management);
      assertThat(site.check(sink))
          .singleElement(STRING)
          .startsWith("warning servicebus.entity: Topic events has no subscription");

      emulator.createSubscription("events", "audit", EntityOptions.standard());
      assertThat(site.check(sink)).isEmpty();
      emulator.createSubscription("events", "billing", EntityOptions.standard().withSessions());
      assertThat(site.describe(sink))
          .contains(
              " events topic\n subscription billing: sessions\n subscription audit\n",
              "events/subscriptions/billing has sessions",
              "servicebus.session.id=${key}");
      assertThat(
              site.describe(
                  site.init("source", bus, "events/subscriptions/audit", "orders", management)))
          .containsPattern(" events/subscriptions/audit 0 waiting\n");
    }
  }

  @Test
  void redisLists() throws Exception {
    RedisTestBroker.assumeServer();
    try (RedisTestBroker redis = RedisTestBroker.start()) {
      redis.send("queue:default", messages(5));
      redis.run(Command.XADD, "job:1", "*", "body", "{}");

      assertThat(site.describe(site.init("source", redis, "default,job:*", "orders")))
          .contains(
              " default list, empty or missing",
              "Did you mean queue:default?",
              " job:* no match to read yet\n",
              " job:1 skipped: it is a stream; to read it, set redis.queue.type=stream");
      assertThat(site.describe(site.init("sink", redis, "queue:default", "orders")))
          .contains("Writes\n queue:default list, 5 waiting\n");

      redis.run(
          Command.EVAL,
          "for i = 1, 10000 do redis.call('RPUSH', 'many:' .. i, 'x') end return 1",
          "0");
      redis.send("many:\u001b[2J\nforged", messages(3));
      assertThat(site.describe(site.init("source", redis, "many:*", "orders")))
          .contains(
              " many:\\u001b[2J\\u000aforged list, 3 waiting\n",
              " (10,001 in all) 102 waiting in 100 of them")
          .hasSizeLessThan(1_000);
    }
  }

  @Test
  void aSinkIsNotWarnedOfTopicsThatASourceCreates() throws Exception {
    RedisTestBroker.assumeServer();
    try (RedisTestBroker redis = RedisTestBroker.start()) {
      site.post(
          with(
              site.init("source", redis, "new:*,single", "orders"),
              "kafka.topic",
              "${queue}",
              "kafka.topic.sanitize",
              "true",
              "topic.creation.default.partitions",
              "1",
              "topic.creation.default.replication.factor",
              "1"));
      Map<String, String> sink = site.init("sink", redis, "out", "single");

      assertThat(site.check(with(sink, "topics", "single,new_eu"))).isEmpty();
      sink.remove("topics");
      assertThat(site.check(with(sink, "topics.regex", "new_.*"))).isEmpty();
      assertThat(site.check(with(sink, "topics.regex", "old_.*")))
          .singleElement(STRING)
          .contains("No topic matches");
      deleteConnectors();
    }
  }

  @Test
  void abortedRecordsDoNotWait() throws Exception {
    RedisTestBroker.assumeServer();
    site.kafka.createTopic("aborted", 1, Map.of());
    try (RedisTestBroker redis = RedisTestBroker.start();
        var producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", site.kafka.bootstrapServers(), "transactional.id", "a"),
                new StringSerializer(),
                new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      for (String body : messages(5)) {
        producer.send(new ProducerRecord<>("aborted", body)).get();
      }
      producer.abortTransaction();
      // The next transaction starts only when the first one's marker is written.
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("aborted", "{}")).get();
      producer.abortTransaction();

      assertThat(site.describe(site.init("sink", redis, "out", "aborted")))
          .contains(" aborted 1 partition, 0 waiting\n");
    }
  }

  @Test
  void aRenamedOrTwinRedisStreamSource() throws Exception {
    RedisTestBroker.assumeServer();
    try (RedisStreamBroker streams = RedisStreamBroker.start()) {
      RedisTestBroker redis = streams.redis();
      streams.createQueue("events");
      streams.send("events", messages(500));
      Map<String, String> old =
          with(
              site.init("source", redis, "events", "renamed", "redis.queue.type=stream"),
              "name",
              "old");
      old.remove("redis.stream.group");

      assertThat(site.describe(with(old, "redis.queues", "evnets")))
          .contains(" evnets stream, would be created", "Did you mean events?");
      assertThat(site.describe(old))
          .contains(
              "its group old: new, starts at the first of 500 entries\n group readers: 500 waiting, no consumer\n")
          .endsWith("no problems\n");
      site.post(old);
      site.records("renamed", 500);

      Map<String, String> renamed = with(old, "name", "new");
      assertThat(site.check(renamed))
          .singleElement(STRING)
          .contains("first of 500 entries", "set redis.stream.group=old");
      assertThat(site.check(with(renamed, "kafka.topic", "orders")))
          .as("for another topic")
          .isEmpty();
      assertThat(site.plan(with(old, "redis.stream.group", "it's")).err())
          .contains("  redis-cli -n 0 XGROUP DESTROY events old\n");

      deleteConnectors();
      Await.until(
          "the right rename has no warning",
          LIMIT,
          () -> site.check(with(renamed, "redis.stream.group", "old")).isEmpty());
      assertThat(site.check(renamed)).singleElement(STRING).contains("set redis.stream.group=old");

      try (ProductionSite other = new ProductionSite()) {
        other.post(old);
        streams.send("events", messages(1));
        other.records("renamed", 1);
        assertThat(site.check(old))
            .singleElement(STRING)
            .startsWith("warning redis.queues: events has 1 consumer already (old-0 last seen");
      }
    }
  }

  @Test
  void pulsar() throws Exception {
    try (PulsarTestBroker pulsar = PulsarTestBroker.start()) {
      String admin = "pulsar.admin.url=" + pulsar.admin().url().resolve("/");
      pulsar.client().newProducer(Schema.AVRO(Order.class)).topic("typed").create().close();
      Map<String, String> blind = site.init("sink", pulsar, "typed", "orders");

      assertThat(site.describe(blind))
          .contains(
              " typed topic, AVRO schema\n",
              "Not seen: subscriptions and consumers (needs pulsar.admin.url).\n",
              "pulsar.schema.validation=true");
      assertThat(
              site.check(
                  site.init(
                      "sink", pulsar, "typed", "orders", admin, "pulsar.schema.validation=true")))
          .singleElement(STRING)
          .startsWith("warning pulsar.topic: Topic typed has no subscription");

      pulsar.admin().createPartitioned("events", 3);
      pulsar.createQueue("audit");
      Map<String, String> sink = site.init("sink", pulsar, "events", "orders", admin);
      Map<String, String> source = site.init("source", pulsar, "events,audit", "orders", admin);
      var application =
          pulsar
              .client()
              .newConsumer()
              .topic("events")
              .subscriptionName("billing")
              .subscriptionType(SubscriptionType.Key_Shared)
              .subscribe();
      assertThat(site.describe(sink))
          .contains(
              " subscription billing: Key_Shared, 0 waiting, 1 consumer\n", "pulsar.batching=key");
      assertThat(site.check(with(sink, "pulsar.batching", "key"))).isEmpty();
      assertThat(
              site.check(
                  with(source, "pulsar.topics", "events", "pulsar.subscription.name", "billing")))
          .singleElement(STRING)
          .contains("events has 1 consumer already");
      application.close();
      assertThat(
              site.check(
                  with(source, "pulsar.topics", "audit", "pulsar.subscription.name", "second")))
          .singleElement(STRING)
          .contains("set pulsar.subscription.name=babelqueue");
      assertThat(
              site.describe(
                  with(source, "pulsar.topics", "evnets", "pulsar.missing.topics", "await")))
          .contains(" evnets topic, does not exist", "Did you mean events?");
      Map<String, String> pattern =
          with(source, "pulsar.topics.pattern", "(events|audit)", "queues.exclude", "audit");
      pattern.remove("pulsar.topics");
      assertThat(site.describe(pattern))
          .contains(
              " audit skipped: excluded",
              " events topic\n its subscription babelqueue: 0 waiting, no consumer\n");

      site.post(source);
      var plan = site.plan(with(source, "pulsar.topics", "events"));
      assertThat(plan.err())
          .containsOnlyOnce("pulsar-admin")
          .contains(
              "  pulsar-admin topics unsubscribe -s babelqueue persistent://public/default/audit\n");
      assertThat(plan.out()).contains("would be updated", "Reads\n  events");
      assertThat(site.plan(with(source, "tasks.max", "2")).out()).doesNotContain("Reads");
      deleteConnectors();
    }
  }

  @Test
  void artemis() throws Exception {
    try (ArtemisTestBroker artemis = ArtemisTestBroker.start()) {
      artemis.createQueue("invoices");
      artemis.send("invoices", messages(4));
      artemis.createTopic("prices");

      assertThat(site.describe(site.init("source", artemis, "invoices", "orders")))
          .contains(" invoices 4 waiting, no consumer\n");
      assertThat(site.describe(site.init("sink", artemis, "invioces", "orders")))
          .contains(" invioces would be created", "Did you mean invoices?");
      assertThat(artemis.inventory("invioces")).isEmpty();
      assertThat(site.check(site.init("sink", artemis, "topic://prices", "orders")))
          .singleElement(STRING)
          .contains("has no subscription");

      Map<String, String> source =
          site.init(
              "source",
              artemis,
              "prices",
              "orders",
              "artemis.subscription=to-kafka",
              "artemis.selector=1 = 1");
      assertThat(site.describe(source))
          .contains(" its subscription to-kafka: new, starts with the next message\n");
      assertThat(site.apply(source)).isEmpty();
      assertThat(site.describe(source))
          .contains(" its subscription to-kafka: 0 waiting, 1 consumer\n")
          .endsWith("no problems\n");
      site.worker.rest().stop(source.get("name"));
      Await.until(
          "the task has ended", LIMIT, () -> artemis.consumers("to-kafka.prices:global") == 0);
      var producer = artemis.session().createProducer(artemis.session().createTopic("prices"));
      for (String body : messages(20)) {
        producer.send(artemis.session().createTextMessage(body));
      }
      Await.until(
          "the subscription has them", LIMIT, () -> artemis.ready("to-kafka.prices:global") == 20);

      var widened = site.plan(with(source, "artemis.selector", "2 = 2"));
      assertThat(widened.err()).contains("drops its 20 waiting messages");
      assertThat(widened.out()).contains("made again for the new selector");
      assertThat(site.plan(with(source, "artemis.subscription", "next")).err())
          .contains(
              "set artemis.subscription=to-kafka",
              "  artemis queue delete --name=to-kafka.prices:global\n");
      assertThat(artemis.ready("to-kafka.prices:global")).isEqualTo(20);
    }
  }

  private static List<String> messages(int count) {
    return IntStream.range(0, count).mapToObj("{\"id\":%s}"::formatted).toList();
  }

  /** Gives a topic its Avro schema. */
  public static class Order {
    public int id;
  }
}
