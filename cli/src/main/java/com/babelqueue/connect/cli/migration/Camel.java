package com.babelqueue.connect.cli.migration;

import com.babelqueue.connect.broker.model.Keys;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Converts Apache Camel's connectors, both components (up to 0.11) and Kamelets, based on their
 * source code. Option names are normalized by {@link CamelOptions}.
 */
final class Camel implements Vendor {
  /**
   * The options that the conversion ignores, such as those for polling, logging and recovery.
   * Options that create queues are ignored since the queues already exist.
   */
  private static final String NO_EFFECT =
      """
      camel.source.(maxBatchPollSize|maxPollDuration|maxNotCommittedRecords|pollingConsumer.+)
      camel.(source|sink).(contentLogLevel|component) camel.error.handler.*
      camel.aggregation.(size|timeout) camel.idempotency.(?!enabled).+
      lazystartproducer bridgeerrorhandler autowiredenabled basicpropertybinding synchronous
      delay initialdelay greedy usefixeddelay timeunit runlogginglevel backoff.+ maxmessagesperpoll
      waittimeseconds (default)?visibilitytimeout extendmessagevisibility deleteiffiltered attributenames
      autocreatequeue maximummessagesize messageretentionperiod receivemessagewaittimeseconds
      (max)?concurrentconsumers threadpoolsize prefetch.+ autoack requeue consumertag channelpool.+
      (automatic|topology)recoveryenabled networkrecoveryinterval requested(channelmax|framemax|heartbeat)
      connectiontimeout publisheracknowledgements.* guaranteeddeliveries mandatory exchangetype
      skip(exchange|dlq|queue)declare skipqueuebind deadletter.+ durable autodeclare(producer)?
      servicebusreceivemode
      """;

  /**
   * Maps Camel headers that can serve as the record key, as regexes, to values of {@code
   * kafka.key}.
   */
  private static final Map<String, String> KEYS =
      Map.of(
          "CamelAwsSqsMessageId", SqsConversion.MESSAGE_ID,
          "rabbitmq.MESSAGE_ID|Camel(Rabbitmq|AzureServiceBus)MessageId", "id",
          "rabbitmq.CORRELATIONID|Camel(Rabbitmq|AzureServiceBus)CorrelationId",
              "property:correlation.id",
          "rabbitmq.ROUTING_KEY|Camel(Spring)?RabbitmqRoutingKey", "header:rabbitmq.routing.key",
          "CamelAzureServiceBusSessionId", "property:group");

  private static final String GROUP_PER_RECORD = "${topic}-${partition}-${offset}";

  @Override
  public String classes() {
    return "(org\\.apache\\.camel\\.kafkaconnector\\.\\w+\\.)?Camel(Aws2?sqs(fifo)?|Rabbitmq|Springrabbitmq|Azureservicebus)(source|sink)?(Source|Sink)Connector";
  }

  @Override
  public void convert(Conversion conversion) {
    boolean headers = conversion.flag("camel.map.headers", true);
    switch (conversion.broker()) {
      case SQS -> sqs(conversion, headers);
      case RABBITMQ -> rabbitMq(conversion, headers);
      case SERVICE_BUS -> serviceBus(conversion);
    }
    conversion.old.ignore(NO_EFFECT);
    conversion.old.take("camel.map.properties");
    conversion.old.ignoreIf("camel.idempotency.enabled", "false");
    if (conversion.source) {
      source(conversion, headers);
      return;
    }
    CamelHeaders.ofSink(conversion, headers);
    conversion.transforms.refuseThoseNaming("Camel(Header|Property)\\.(Camel|rabbitmq\\.)\\w+");
    SinkRecords.keepText(conversion);
  }

  private static void source(Conversion conversion, boolean mapsHeaders) {
    if (conversion.old.peek("topics").isEmpty()
        && !conversion.redirection.hasTopic()
        && !conversion.old.isFlag(Keys.KAFKA_TOPIC)) {
      conversion.note(
          "The file has no topics, so the topic is test, as in Camel. For another topic, add --set topics=TOPIC");
    }
    String topics = conversion.old.take("topics", "test");
    if (OldSettings.split(topics).size() > 1 && !conversion.redirection.hasTopic()) {
      conversion.ask(
          "Camel copied each message to all of its topics, and this source writes each message to one topic. Add --set topics=TOPIC.");
    }
    conversion.set("kafka.topic", String.join(",", OldSettings.split(topics)));
    conversion.shareQueues();
    boolean sqs = conversion.isSqs();
    // SQS returns only the requested attributes.
    String names =
        sqs
            ? conversion.old.take("messageattributenames").replaceFirst("^(All|\\.\\*)$", "*")
            : "*";
    CamelHeaders.ofSource(conversion, mapsHeaders, names);
    Shape key = key(conversion, names);
    Shape value = sqs ? Shape.TEXT : Shape.BYTES;
    Transforms transforms = conversion.transforms;
    String onKey = transforms.firstOnKey();
    if (transforms.is(onKey, "SQSKeySetterTransforms")) {
      transforms.remove(onKey);
      key = Shape.plain(SqsConversion.MESSAGE_ID);
      if (Converter.of(conversion, Converter.KEY) == Converter.WITH_SCHEMA) {
        conversion.differs(
            Difference.key, "The key now has the schema of a string, and had none before.");
      }
    }
    String onValue = transforms.firstOnValue();
    if (transforms.is(onValue, "CamelTypeConverterTransform$Value")
        && transforms.get(onValue, "target.type").equals("java.lang.String")) {
      transforms.remove(onValue);
      value = Shape.TEXT;
    } else if (conversion.type.contains("Spring")) {
      // Spring's message converter chooses the value's type by the content type.
      Converter converter = Converter.ofValue(conversion);
      value = converter == Converter.TEXT ? Shape.TEXT : Shape.BYTES;
      if (!converter.isPlain()) {
        conversion.differs(
            Difference.value,
            "The converter gets every body as bytes; Camel gave it a string for some content types.");
      }
    }
    transforms.refuseThoseNaming(
        "SQSKeySetterTransforms|CamelProperty\\.\\w+|CamelHeader\\.(Camel|rabbitmq\\.)\\w+");
    SourceRecords.keep(conversion, key, value);
  }

  private static Shape key(Conversion conversion, String received) {
    String header = conversion.old.take("camel.source.camelMessageHeaderKey");
    if (header.isEmpty()) {
      return Shape.NO_KEY;
    }
    for (Map.Entry<String, String> known : KEYS.entrySet()) {
      if (header.matches("(?i)" + known.getKey())) {
        return Shape.plain(known.getValue());
      }
    }
    if (header.matches("(?i)(Camel|rabbitmq\\.|aws\\.|\\$).*")
        || conversion.broker() == Conversion.Broker.SERVICE_BUS
        || !(received.equals("*") || OldSettings.split(received).contains(header))) {
      conversion.askFor(
          Keys.KAFKA_KEY,
          "KEY",
          "The header in camel.source.camelMessageHeaderKey has no known equivalent; docs/messages.md lists the keys.");
    }
    return Shape.plain("header:" + header);
  }

  private static void sqs(Conversion conversion, boolean headers) {
    OldSettings old = conversion.old;
    CamelOptions.read(conversion, "queueNameOrArn");
    String queue = conversion.queue("queuenameorarn");
    String region = old.take("region");
    // Camel's oldest releases spell the region as a Java constant, such as EU_WEST_1.
    region = region.matches("\\w+") ? region.toLowerCase(Locale.ROOT).replace('_', '-') : region;
    if (!old.peek("queueownerawsaccountid").isEmpty()
        && !region.isEmpty()
        && !queue.startsWith("arn:")) {
      queue =
          "https://sqs.%s.amazonaws.com/%s/%s"
              .formatted(region, old.take("queueownerawsaccountid"), queue);
    }
    String url = old.take("queueurl", queue);
    // Camel's SQS Kamelet declares queueURL but ignores it.
    SqsConversion.queue(
        conversion, old.spelling("queueurl").startsWith("camel.kamelet.") ? queue : url);
    conversion.set("sqs.region", region);
    String endpoint = old.take("uriendpointoverride");
    String host = old.take("amazonawshost", "amazonaws.com");
    String protocol = old.take("protocol", "https");
    if (conversion.flag("overrideendpoint", false)) {
      conversion.set("sqs.endpoint", endpoint);
    } else if (!host.startsWith("amazonaws.com")) {
      conversion.set("sqs.endpoint", protocol + "://" + host);
    }
    if (!conversion.flag("usedefaultcredentialsprovider", false)) {
      conversion.copy("accesskey", "sqs.access.key.id");
      conversion.copy("secretkey", "sqs.secret.access.key");
      conversion.set(
          "sqs.session.token",
          conversion.flag("usesessioncredentials", false) ? old.take("sessiontoken") : "");
    }
    old.ignore("accesskey secretkey sessiontoken usesessioncredentials proxy(port|protocol)");
    List.of(
            "useprofilecredentialsprovider",
            "trustallcertificates",
            "delayqueue",
            "sendemptymessagewhenidle")
        .forEach(option -> old.ignoreIf(option, "false"));
    conversion.unsupported("proxyhost", SqsConversion.PROXY);
    if (!conversion.flag("deleteafterread", true)) {
      conversion.unsupported(
          "deleteafterread", "this source deletes each message once Kafka has it");
    }
    if (!conversion.source) {
      sqsSink(conversion, headers);
    }
  }

  private static void sqsSink(Conversion conversion, boolean headers) {
    String seconds = conversion.old.take("delayseconds", "0");
    conversion.set("message.delay.ms", seconds.equals("0") ? "" : seconds + "000");
    boolean byContent = conversion.flag("contentbaseddeduplication", false);
    String ids =
        conversion.choice(
            "messagededuplicationidstrategy", "useexchangeid", "usecontentbaseddeduplication");
    boolean grouped = !conversion.old.peek("messagegroupidstrategy").isEmpty();
    String group =
        switch (conversion.choice(
            "messagegroupidstrategy", "useconstant", "useexchangeid", "usepropertyvalue")) {
          case "useconstant" -> "CamelSingleMessageGroup";
          case "useexchangeid" -> GROUP_PER_RECORD;
          default -> "${header.CamelProperty.CamelAwsMessageGroupId}";
        };
    if (conversion.type.contains("fifo")) {
      conversion.set("message.group", GROUP_PER_RECORD);
      if (headers) {
        conversion.set("sqs.message.group.id", "${header.CamelHeader.group}");
        CamelHeaders.noteGroup(conversion);
      }
    } else if (grouped && SqsConversion.isFifo(conversion, group)) {
      conversion.set("sqs.message.group.id", group);
    } else {
      return;
    }
    if (byContent || !ids.equals("useexchangeid")) {
      conversion.set("sqs.content.based.deduplication", "true");
    }
  }

  private static void rabbitMq(Conversion conversion, boolean headers) {
    OldSettings old = conversion.old;
    CamelOptions.read(conversion, "exchangeName");
    boolean spring = conversion.type.contains("Spring");
    String host = old.take("hostname", old.take("host"));
    String port = old.take("portnumber", old.take("port", "5672"));
    if (!host.isEmpty()) {
      RabbitMqConversion.address(conversion, host, port);
    }
    conversion.copy("addresses", "rabbitmq.addresses");
    conversion.askFor("rabbitmq.addresses", "HOST:PORT", "The file does not name the broker.");
    conversion.copy("username", "rabbitmq.username");
    conversion.copy("password", "rabbitmq.password");
    conversion.copy("vhost", "rabbitmq.virtual.host");
    if (conversion.choice("protocol", "amqp", "amqps").equals("amqps")
        || !old.take("sslprotocol").isEmpty()) {
      RabbitMqConversion.verifiedTls(conversion, "true");
    }
    List.of("exclusive", "exclusiveconsumer", "passive", "immediate")
        .forEach(option -> old.ignoreIf(option, "false"));
    String exchange = old.take("exchangename").replaceFirst(spring ? "^default$" : "^$", "");
    boolean declares = !spring && conversion.flag("declare", true);
    boolean temporary =
        conversion.flag("autodelete", true)
            && declares
            && !conversion.flag("skipqueuedeclare", false);
    String queues = old.take("queues", old.take("queue"));
    conversion.note(
        "Exchanges, queues and bindings must exist: this connector declares none. See rabbitmq.queue.declare.");
    if (conversion.source) {
      old.take("routingkey");
      RabbitMqConversion.queues(conversion, queues.isEmpty() ? conversion.queue("queue") : queues);
      String named =
          conversion.redirection.hasQueue()
              ? conversion.redirection.queue()
              : old.flagValue(conversion.queueSetting());
      boolean replaced =
          !named.isEmpty()
              && Collections.disjoint(OldSettings.split(named), OldSettings.split(queues));
      if ((temporary || (spring && conversion.flag("autodeclare", false))) && !replaced) {
        conversion.differs(
            Difference.destination,
            "RabbitMQ deletes a queue that Camel declared as auto-delete when the old connector stops, with its messages."
                + " Bind a durable queue first, and name it with --set rabbitmq.queues=QUEUE.");
      }
      return;
    }
    RabbitMqConversion.destination(conversion, exchange, "routingkey");
    if (!spring) {
      RabbitMqConversion.notPersistent(conversion);
    }
    if (!conversion.flag("bridgeendpoint", false) && headers) {
      CamelHeaders.noteRoute(conversion);
    }
  }

  private static void serviceBus(Conversion conversion) {
    CamelOptions.read(conversion, "topicOrQueueName");
    String entity = conversion.queue("topicorqueuename");
    if (conversion.old.take("credentialtype").matches("(?i)|connection_string")) {
      conversion.set("servicebus.connection.string", conversion.required("connectionstring"));
    } else {
      conversion.old.take("connectionstring");
      conversion.copy("fullyqualifiednamespace", "servicebus.namespace");
      conversion.askFor(
          "servicebus.namespace",
          "HOST",
          "Authentication with Microsoft Entra needs the namespace.");
    }
    conversion.old.ignoreIf("produceroperation", "sendMessages");
    conversion.old.ignoreIf("consumeroperation", "receiveMessages");
    boolean topic = conversion.choice("servicebustype", "queue", "topic").equals("topic");
    if (!conversion.source) {
      conversion.setQueues(entity);
    } else if (topic) {
      conversion.set(
          "servicebus.queues", entity + "/subscriptions/" + conversion.queue("subscriptionname"));
    } else {
      conversion.unsupported(
          "subscriptionname",
          "it needs --set " + conversion.old.spelling("servicebustype") + "=topic");
      conversion.setQueues(entity);
    }
  }
}
