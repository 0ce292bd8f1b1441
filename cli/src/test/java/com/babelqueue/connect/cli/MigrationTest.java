package com.babelqueue.connect.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.message.HeaderRenames;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.cli.console.Secrets;
import com.babelqueue.connect.config.TopicTemplate;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.transforms.Transformation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code init --from} keeps records the same, or stops and names the flag that lets it go on. */
class MigrationTest {
  /** What the tables' words with an @ stand for. A later setting overrides an earlier one. */
  private static final String WORDS =
      """
      @nordstromSource @class=com.nordstrom.kafka.connect.sqs.SqsSourceConnector sqs.queue.url=http://q/1/in topics=t
      @nordstromSink @class=com.nordstrom.kafka.connect.sqs.SqsSinkConnector sqs.queue.url=http://q/1/out topics=t
      @confluentSqs @class=io.confluent.connect.sqs.source.SqsSourceConnector sqs.url=http://q/1/in kafka.topic=t @jsonValues
      @confluentSource @class=io.confluent.connect.rabbitmq.RabbitMQSourceConnector @rabbit
      @confluentSink @class=io.confluent.connect.rabbitmq.sink.RabbitMQSinkConnector topics=a,b rabbitmq.exchange=x rabbitmq.routing.key=k
      @jcustenborder @class=com.github.jcustenborder.kafka.connect.rabbitmq.RabbitMQSourceConnector @rabbit
      @fork @class=com.github.themeetgroup.kafka.connect.rabbitmq.source.RabbitMQSourceConnector message.converter=com.github.themeetgroup.data.StringSourceMessageConverter
      @ibm @class=com.ibm.eventstreams.connect.rabbitmqsource.RabbitMQSourceConnector @rabbit
      @confluentBus @class=io.confluent.connect.azure.servicebus.ServiceBusSourceConnector azure.servicebus.connection.string=c azure.servicebus.entity.name=q kafka.topic=t
      @springSink @camel.springrabbitmqsink.CamelSpringrabbitmqsinkSinkConnector @spring.host=h @spring.exchangeName=x @spring.routingKey=k
      @spring camel.kamelet.spring-rabbitmq-sink
      @camelRabbitSource @camel.rabbitmq.CamelRabbitmqSourceConnector camel.source.url=rabbitmq://h/x?queue=q
      @camelRabbitSink @camel.rabbitmq.CamelRabbitmqSinkConnector camel.sink.url=rabbitmq://h/x?routingKey=k
      @camelSqsSource @camel.aws2sqs.CamelAws2sqsSourceConnector camel.source.url=aws2-sqs:q
      @camelFifoSink @camel.awssqsfifosink.CamelAwssqsfifosinkSinkConnector camel.kamelet.aws-sqs-fifo-sink.queueNameOrArn=q.fifo
      @camelBusSink @camel.azureservicebussink.CamelAzureservicebussinkSinkConnector @bus.topicOrQueueName=q @bus.connectionString=c
      @bus camel.kamelet.azure-servicebus-sink
      @insert @smt.InsertHeader transforms.x.value.literal=v transforms.x.header=CamelHeader
      @trial --name trial --queue trial --topic trial
      @group consumer.override.group.id
      @camel topics=t @class=org.apache.camel.kafkaconnector
      @cloud name=n kafka.auth.mode=KAFKA_API_KEY kafka.api.secret=hunter2 connector.class
      @class name=n key.converter=@text value.converter=@text connector.class
      @rabbit rabbitmq.queue=q kafka.topic=t rabbitmq.password=hunter2
      @jsonValues value.converter=@json value.converter.schemas.enable=false
      @json org.apache.kafka.connect.json.JsonConverter
      @text org.apache.kafka.connect.storage.StringConverter
      @smt transforms=x transforms.x.type=org.apache.kafka.connect.transforms
      """;

  private static final String RESOURCE =
      """
      kind: ConfigMap # 📦 stays
      ---
      apiVersion: kafka.strimzi.io/v1beta2
      kind: KafkaConnector
      metadata:
        name: out
        namespace: shop
        labels: {strimzi.io/cluster: main}
      spec:
        class: com.nordstrom.kafka.connect.sqs.SqsSinkConnector # ours now
        tasksMax: 2
        config:
          topics: t
          value.converter: org.apache.kafka.connect.storage.StringConverter
          sqs.queue.url: >-
            http://q/1/out
        state: paused
        autoRestart:
          enabled: true
      """;

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          @nordstromSink sqs.queue.url=http://q/1/out.fifo | sqs.message.group.id=${key} message.group=${topic}
          @nordstromSink key.converter= | skip.empty.values=true headers.exclude=* sqs.message.group.id=
          @nordstromSink | value.converter=org.apache.kafka.connect.converters.ByteArrayConverter
          @nordstromSink value.converter.converter.encoding=ISO-8859-1 | value.converter=@text
          @nordstromSource tasks.max=2 | consumers.per.queue=2 transforms= sqs.unwrap.sns=false
          @nordstromSource sqs.message.attributes.partition.key=k | kafka.key=header:sqs.message.id
          @nordstromSource sqs.message.attributes.partition.key=k sqs.message.attributes.enabled=TRUE | kafka.key=header:k kafka.key.fallback=header:sqs.message.id
          @confluentSqs @smt.ExtractField$Key transforms.x.field=MessageGroupId | kafka.key=group transforms=formerRecord
          @confluentSink rabbitmq.forward.kafka.key=true rabbitmq.forward.kafka.headers=false | message.correlation.id=${key} headers.exclude=*
          @confluentSink rabbitmq.forward.kafka.metadata=true | headers.set=KAFKA_TOPIC=${topic},KAFKA_PARTITION=${partition},KAFKA_OFFSET=${offset} headers.exclude=*
          @confluentSource rabbitmq.https.ssl.truststore.location=/unused tasks.max=2 | rabbitmq.ssl.truststore.location= consumers.per.queue=2
          @jcustenborder @smt.ExtractField$Value transforms.x.field=body | kafka.timestamp=message
          @fork rabbitmq.queue.topic.mapping=a:x,b:y | rabbitmq.queues=a,b dead.letter.topic=x.dlq
          @nordstromSource task.max=3 acks=1 bootstrap.servers=k:1 offset.flush.interval.ms=5 | tasks.max= task.max= acks= bootstrap.servers=
          @camel.awssqssink.CamelAwssqssinkSinkConnector camel.kamelet.aws-sqs-sink.queueNameOrArn=q camel.sink.path.queueNameOrArn=unread camel.sink.endpoint.delaySeconds=5 | sqs.queue=q message.delay.ms=
          @camel.awssqssink.CamelAwssqssinkSinkConnector camel.kamelet.aws-sqs-sink.queueNameOrArn=q camel.sink.url=aws2-sqs:unread camel.kamelet.aws-sqs-source.region=unread | sqs.queue=q sqs.region=
          @camel.aws2sqs.CamelAws2sqsSinkConnector camel.sink.path.queueNameOrArn=q camel.kamelet.aws-sqs-sink.region=unread | sqs.queue=q sqs.region=
          @fork rabbitmq.queue.topic.mapping=a:x,b:y @jsonValues | transforms.formerRecord.route.topic=x.dlq
          @springSink | message.content.type=text/plain message.content.encoding=UTF-8 rabbitmq.exchange=x rabbitmq.routing.key=k
          @springSink value.converter=ByteArrayConverter camel.map.headers=false | message.content.type=application/octet-stream rabbitmq.property.content.type= message.content.encoding=
          @springSink @insert.CamelSpringRabbitmqContentType | transforms=x rabbitmq.property.content.type=${header.CamelHeader.CamelSpringRabbitmqContentType}
          @camelRabbitSink @insert.rabbitmq.CONTENT_TYPE | transforms=x message.content.type=${header.CamelHeader.CamelRabbitmqContentType}
          @camelBusSink | message.correlation.id=${header.CamelHeader.CamelAzureServiceBusCorrelationId}
          @camelFifoSink | sqs.message.group.id=${header.CamelHeader.group}
          @confluentSource rabbitmq.https.ssl.truststore.password=**** | rabbitmq.ssl.truststore.password=
          @ibm | kafka.key=header:keyValue kafka.timestamp=message transforms=
          @cloud=RabbitMQSource @rabbit | kafka.key=id key.converter=@text kafka.api.secret=
          @camel.aws2sqs.CamelAws2sqsSinkConnector camel.sink.url=aws2-sqs://q?delaySeconds=5&secretKey=RAW(a+b&c) camel.sink.endpoint.region=unread camel.component.aws2-sqs.configuration.region=EU_WEST_1 \
          | sqs.queue=q sqs.pack=false message.delay.ms=5000 sqs.secret.access.key=a+b&c sqs.region=eu-west-1
          @camel.awssqssource.CamelAwssqssourceSourceConnector camel.kamelet.aws-sqs-source.queueNameOrArn=q key.converter= | sqs.queues=q kafka.key=
          @camel.springrabbitmqsource.CamelSpringrabbitmqsourceSourceConnector camel.kamelet.spring-rabbitmq-source.host=h camel.kamelet.spring-rabbitmq-source.queues=q | rabbitmq.addresses=h:5672 rabbitmq.queues=q
          @camel.azureservicebussink.CamelAzureservicebussinkSinkConnector camel.kamelet.azure-servicebus-sink.topicOrQueueName=q camel.kamelet.azure-servicebus-sink.connectionString=${env:C} \
          | servicebus.entity=q servicebus.connection.string=${env:C} connector.class=com.babelqueue.connect.sink.servicebus.ServiceBusSinkConnector
          """)
  void carriesSettingsAndDefaults(String theirs, String ours) throws IOException {
    assertHas(convert(theirs, ""), ours);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          @nordstromSource value.converter= | --set value.converter= | @json | value.converter=@json
          @nordstromSource transforms=x transforms.x.type=a.Hash$Value | --set poison.policy= | reject | poison.policy=reject
          @ibm exactly.once.support=required | --set identical.messages= | may-duplicate | transaction.boundary=connector
          @cloud=AzureServiceBusSource azure.servicebus.connection.string=a;EntityPath=q kafka.topic=t key.converter=@text output.data.format=PROTOBUF \
          | --set value.converter.schema.registry.url= | u --accept value | value.converter.optional.for.nullables=false
          @nordstromSource key.converter= | --set key.converter= | @text | key.converter=@text
          @nordstromSource sqs.novel=hunter2 | --set sqs.novel= | '' | sqs.novel=
          @nordstromSink sqs.queue.url=${env:URL} | --set sqs.message.group.id= | ${key} | message.group=${topic}
          @nordstromSink sqs.queue.url=${env:URL} | --set sqs.message.group.id= | '' | message.group=
          @nordstromSink @jsonValues | --accept value | '' | value.converter.schemas.enable=
          @jcustenborder @jsonValues | --accept value | '' | transforms=formerRecord
          @fork @rabbit @smt.DropHeaders transforms.x.headers=amqp | --set transforms.x.type= | '' | transforms= transforms.x.headers=
          @camel.awssqssink.CamelAwssqssinkSinkConnector | --set camel.kamelet.aws-sqs-sink.queueNameOrArn= | q | sqs.queue=q
          @camel.aws2sqs.CamelAws2sqsSinkConnector camel.sink.path.queueNameOrArn=q camel.sink.endpoint.secretKey=**** | --set camel.sink.endpoint.secretKey= | RAW(a+b) | sqs.secret.access.key=a+b
          @camel.azureservicebussource.CamelAzureservicebussourceSourceConnector camel.kamelet.azure-servicebus-source.topicOrQueueName=t camel.kamelet.azure-servicebus-source.connectionString=c camel.kamelet.azure-servicebus-source.subscriptionName=s \
          | --set camel.kamelet.azure-servicebus-source.serviceBusType=topic | '' | servicebus.queues=t/subscriptions/s
          @confluentSqs | --accept key | '' | transforms=formerRecord
          @confluentSource rabbitmq.password=******** | --set rabbitmq.password= | p | rabbitmq.password=p
          @confluentSource rabbitmq.queue.topic.map=q:u | --set rabbitmq.queue.topic.map= | {"q":"u"} | transforms.formerRoute1.replacement=u
          @confluentSink rabbitmq.topic.queue.map={"a":"q"} | --set topics=a | '' | rabbitmq.queue=q rabbitmq.exchange=
          @confluentSink rabbitmq.topic.queue.map={"a":"q"} | --set topics=b --name | ' m' | rabbitmq.exchange=x consumer.override.group.id=connect-n
          @confluentSink rabbitmq.topic.queue.map={"a":"q"} | --set rabbitmq.exchange= --set rabbitmq.routing.key= | r | transforms.formerRoute2.replacement=r rabbitmq.routing.key=
          @cloud=RabbitMQSink topics=t rabbitmq.exchange=x | --set consumer.override.group.id= | g | consumer.override.group.id=g
          @cloud=SqsSource sqs.url=u kafka.topic=t | --set key.converter= | @text --accept key | @jsonValues
          @cloud=AzureServiceBusSource azure.servicebus.connection.string=a;EntityPath=q kafka.topic=t key.converter=@text output.data.format=AVRO \
          | --set value.converter.schema.registry.url= | u --accept value | value.converter=io.confluent.connect.avro.AvroConverter
          @camel.rabbitmq.CamelRabbitmqSourceConnector camel.source.url=rabbitmq://h:1/x?queue=q | --accept destination | '' | rabbitmq.addresses=h:1
          @camel.rabbitmq.CamelRabbitmqSourceConnector camel.source.url=rabbitmq://h/x?autoDelete=false | --set camel.source.endpoint.queue= | q | rabbitmq.queues=q camel.source.endpoint.queue=
          @camel.aws2sqs.CamelAws2sqsSourceConnector camel.source.url=aws2-sqs:q?deleteAfterRead=false | --set camel.source.endpoint.deleteAfterRead= | '' | sqs.queues=q
          @nordstromSource kafka.topic=unread | --set kafka.topic= | '' | kafka.topic=t
          @nordstromSource sqs.message.attributes.enabled=yes | --set sqs.message.attributes.enabled= | true | headers.exclude=mq_*
          @nordstromSource sqs.credentials.provider.class=a.Mine | --set sqs.credentials.provider.class= | '' | sqs.credentials.provider.class=
          @nordstromSource value.converter=${env:C} | --set value.converter= | @text | value.converter=@text
          @nordstromSource producer.override.sasl.jaas.config=**** | --set producer.override.sasl.jaas.config= | j | producer.override.sasl.jaas.config=j
          @nordstromSink connector.class=SqsSink | --set connector.class= | com.nordstrom.kafka.connect.sqs.SqsSinkConnector | sqs.queue=http://q/1/out
          @nordstromSink topics= | --set topics= | u | topics=u
          @confluentSqs @smt.ExtractField$Key transforms.x.field=id | --set transforms.x.field= | MessageId | kafka.key=header:sqs.message.id
          @confluentSqs sqs.proxy.url=u | --set sqs.proxy.url= | ' --accept key' | sqs.proxy.url=
          @confluentSource rabbitmq.queue=q* | --set rabbitmq.management.url= | u --accept destination | rabbitmq.queues=q* rabbitmq.management.url=u
          @confluentSource rabbitmq.security.protocol=SSL rabbitmq.https.ssl.keystorefile=**** | --set rabbitmq.ssl.keystore.location= | f | rabbitmq.ssl.keystore.location=f
          @confluentSource rabbitmq.queue=a:b,a_b rabbitmq.queue.topic.map={"a:b":"u"} | --accept destination | '' | transforms.formerRoute1.replacement=u
          @confluentSink rabbitmq.forward.kafka.key=true key.converter=@json | --accept key | '' | message.correlation.id=${key}
          @jcustenborder @smt.InsertField$Value | --set value.converter= | @json --accept value | transforms=formerRecord,x
          @fork @rabbit kafka.topic=${consumerTag} | --set kafka.topic= | t.${header.to} | kafka.topic=t.${header.to} kafka.topic.allowed=t.*
          @fork @rabbit message.converter=a.Mine | --set message.converter= | ' --accept value' | message.converter= kafka.topic=t
          @fork rabbitmq.queue.topic.mapping=a | --set rabbitmq.queue.topic.mapping= | a:x | rabbitmq.queues=a transforms.formerRoute1.replacement=x
          @camelSqsSource topics=a,b | --set topics= | a | kafka.topic=a
          @camelSqsSource camel.source.camelMessageHeaderKey=CamelOther | --set kafka.key= | group | kafka.key=group
          @camelSqsSource?region={{r}} | --set camel.source.endpoint.region= | eu-west-1 | sqs.region=eu-west-1
          @camelSqsSource?region={{r}} | --set camel.source.endpoint.region= | '' | sqs.region=
          @camelRabbitSource | --set rabbitmq.queues= | durable | rabbitmq.queues=durable
          @camelRabbitSink camel.sink.url=rabbitmq:x | --set rabbitmq.addresses= | h:1 | rabbitmq.addresses=h:1
          @camelBusSink @bus.credentialType=AZURE_IDENTITY | --set servicebus.namespace= | h | servicebus.namespace=h servicebus.connection.string=
          @camelFifoSink @insert.ce-group | --accept order | '' | sqs.message.group.id=${header.CamelHeader.group}
          """)
  void stopsAndNamesAFlagThatWorks(String theirs, String flag, String answer, String ours)
      throws IOException {
    assertThat(convert(theirs, "").failure(1)).contains(flag).doesNotContain("hunter2");

    assertHas(convert(theirs, flag + answer), ours);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          @confluentSink | rabbitmq.queue=trial | rabbitmq.queue=trial rabbitmq.exchange= rabbitmq.routing.key=
          @confluentSink consumer.override.group.id=g | rabbitmq.host=trial | rabbitmq.addresses=trial:5672
          @confluentSink rabbitmq.topic.queue.map={"a":"qa","b":"qb"} | rabbitmq.topic.queue.map={"a":"ta","b":"tb"} | rabbitmq.queue=${topic}
          @nordstromSink | sqs.queue.url=trial | sqs.queue=trial
          @camel.rabbitmq.CamelRabbitmqSinkConnector camel.sink.url=rabbitmq://h/?routingKey=q&bridgeEndpoint=true | rabbitmq.exchange=trial | rabbitmq.exchange=trial rabbitmq.routing.key=q rabbitmq.queue=
          """)
  void aTrialSinkSharesNeitherDestinationNorGroupWithTheOldOne(
      String theirs, String destination, String ours) throws IOException {
    String trial = "--name trial --set " + destination;
    String group = "consumer.override.group.id=trial";

    assertHas(convert(theirs, trial + " --set " + group), ours + " " + group);
    assertThat(convert(theirs, trial).failure(1)).contains("--set " + group);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          @nordstromSource | --queue trial --topic trial | --name trial | sqs.queues=http://q/1/trial
          @nordstromSink @group=g | --queue new | --name n | sqs.queue=http://q/1/new topics=t @group=g
          @nordstromSource | --name trial --topic trial | --queue trial | sqs.queues=http://q/1/trial
          @nordstromSource | --name trial --queue trial | --topic trial | kafka.topic=trial
          @nordstromSink | --name trial --topic trial | --queue trial | sqs.queue=http://q/1/trial
          @nordstromSink name= @group=g | --name trial --queue trial | --topic trial | @group=
          @nordstromSink errors.deadletterqueue.topic.name=d | --name trial --queue trial | --set @group=trial | topics=t @group=trial errors.deadletterqueue.topic.name=trial.dlq
          @nordstromSink | --name m --queue new | --set @group=connect-n | topics=t @group=connect-n
          @camelBusSink @bus.connectionString=c;EntityPath=q | @trial | --set servicebus.connection.string=VALUE | servicebus.connection.string=VALUE servicebus.entity=trial
          @camelSqsSource?client=#bean:c | --set camel.source.endpoint.client=v | --set camel.source.endpoint.client= | camel.source.endpoint.client=
          @cloud=SqsSource sqs.url=u kafka.topic=t | --accept key --set key.converter=io.confluent.connect.avro.AvroConverter | --set key.converter.schema.registry.url=URL | key.converter.schema.registry.url=URL
          @cloud=RabbitMQSink topics=t rabbitmq.exchange=x | --name trial --queue trial --set @group=connect-lcc-1 | --topic trial | @group=
          @camelFifoSink @insert.ce-group | '' | --set sqs.message.group.id=${header.CamelHeader.ce-group} | sqs.message.group.id=${header.CamelHeader.ce-group}
          @springSink @insert.CamelSpringRabbitmqRoutingOverrideKey | --set transforms.x.type= | --accept destination | rabbitmq.routing.key=k transforms=
          @springSink @insert.CamelSpringRabbitmqExchangeOverrideName | --set transforms.x.type= | --accept destination | rabbitmq.exchange=x
          @camelRabbitSink @insert.rabbitmq.ROUTING_KEY | '' | --set rabbitmq.routing.key=${header.CamelHeader.rabbitmq.ROUTING_KEY} --set rabbitmq.routing.key.allowed=NAMES \
          | rabbitmq.routing.key=${header.CamelHeader.rabbitmq.ROUTING_KEY} transforms=x
          """)
  void theNextQuestionHasAnAnswerThatWorks(String theirs, String flags, String answer, String ours)
      throws IOException {
    assertThat(convert(theirs, flags).exits(1).err().replace("'", "")).contains(expand(answer));

    assertHas(convert(theirs, flags + " " + answer), ours);
  }

  @Test
  void asksForAUrlThatOnlyTheWorkerKnows() throws IOException {
    String theirs = "@camelSqsSource camel.source.url=${env:U}";

    assertThat(convert(theirs, "").exits(1).err()).contains("--set camel.source.url=URL");
    assertHas(convert(theirs, "--set camel.source.url=aws2-sqs:r"), "sqs.queues=r");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "true"})
  void asksForAConvertersOptionThatConnectIgnored(String answer) throws IOException {
    String option = "header.converter.schemas.enable=";
    String theirs = "@ibm " + option + "false";
    String flag = "--set header.converter=@json";

    assertThat(convert(theirs, flag).failure(1)).contains("--set " + option);
    assertHas(convert(theirs, flag + " --set " + option + answer), option + answer);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          @nordstromSource sqs.queue.url=http://q/1/real topics=real | '' | sqs.queues=http://q/1/trial kafka.topic=trial
          @nordstromSink sqs.queue.url=${file:/real:url} topics= topics.regex=real.* @group=real errors.deadletterqueue.topic.name=real | '' | sqs.queue=trial topics=trial @group=
          @confluentSqs sqs.url=http://q/1/real | --accept key | sqs.queues=http://q/1/trial kafka.topic=trial
          @confluentBus azure.servicebus.subscription=real | --accept value | servicebus.queues=trial kafka.topic=trial
          @confluentSource rabbitmq.queue=real* rabbitmq.queue.topic.map={"q":"real"} | '' | rabbitmq.queues=trial kafka.topic=trial
          @confluentSink rabbitmq.topic.queue.map={"a":"real"} | --set topics=real --set rabbitmq.exchange=real | rabbitmq.queue=trial topics=trial rabbitmq.routing.key=
          @cloud=RabbitMQSink topics=real rabbitmq.exchange=real | '' | rabbitmq.queue=trial @group=
          @fork rabbitmq.queue.topic.mapping=real:real @jsonValues | --set dead.letter.topic=real | rabbitmq.queues=trial kafka.topic=trial
          @jcustenborder kafka.topic=real.${envelope.routingKey} | --accept value | rabbitmq.queues=trial kafka.topic=trial
          @ibm rabbitmq.queue= kafka.topic= | '' | rabbitmq.queues=trial kafka.topic=trial
          @camelRabbitSource topics=real,real2 | --set rabbitmq.queues=real | rabbitmq.queues=trial kafka.topic=trial
          @camelSqsSource camel.source.url=aws2-sqs:arn:aws:sqs:eu-west-1:1:real | '' | sqs.queues=arn:aws:sqs:eu-west-1:1:trial
          @springSink @spring.exchangeName=real | --set @group=connect-n | rabbitmq.queue=trial @group=
          @nordstromSink | --set @group=real | @group=
          @nordstromSink | --set @group=trial | @group=trial
          @camelBusSink @bus.topicOrQueueName=real | '' | servicebus.entity=trial topics=trial
          """)
  void oneTrialCommandKeepsNoRealName(String theirs, String answers, String ours)
      throws IOException {
    Run trial = convert(theirs, answers + " @trial");

    assertHas(trial, ours);
    assertThat(trial.out()).doesNotContain("real");
  }

  @Test
  void aTrialSinkTakesAChosenGroupAsItsNoteSays() throws IOException {
    assertThat(convert("@nordstromSink", "@trial --set @group=mine").err())
        .contains("connect-trial", "--set topics=NAME");
    assertHas(
        convert("@nordstromSink", "--name trial --queue trial --set topics=u --set @group=mine"),
        "topics=u @group=mine sqs.queue=http://q/1/trial");
  }

  @ParameterizedTest
  @ValueSource(strings = {"@nordstromSource", "@fork rabbitmq.queue.topic.mapping=a:x,b:t"})
  void refusesATrialSourceOnTheRealTopic(String theirs) throws IOException {
    assertThat(convert(theirs, "--name trial --queue trial --topic t").failure(1))
        .contains("a topic of the old connector");
  }

  @ParameterizedTest
  @CsvSource({
    "@nordstromSink, topics= topics.regex=t.*, matches t.* to the real queue",
    "@nordstromSource, sqs.queue.url=${env:URL}, region and account",
    "@ibm rabbitmq.host=h, rabbitmq.host=, the broker is localhost"
  })
  void notesARiskOnlyWhereTheFileHasIt(String theirs, String risk, String note) throws IOException {
    assertThat(convert(theirs + " " + risk, "@trial").exits(0).err()).contains(note);
    assertThat(convert(theirs, "@trial").exits(0).err()).doesNotContain(note);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aTrialsFileHasNoOtherResource(int indent) throws IOException {
    String resources = (RESOURCE + "---\nkind: KafkaTopic").indent(indent).replace("  ---", "---");
    Path old = Files.writeString(folder.resolve("old.yaml"), resources);
    Path trial = folder.resolve("trial.yaml");

    InProcess.piped("init", "--from", old, "--name=try", "--queue=try", "--topic=try", "-o", trial)
        .exits(0);

    assertThat(Files.readString(trial))
        .contains("namespace: shop", "enabled: true")
        .doesNotContain("ConfigMap", "KafkaTopic");
    assertThat(InProcess.piped("check", trial, "--acls").exits(0).out())
        .contains("--topic try", "--group connect-try");
  }

  @Test
  void aRouterCannotSendATrialsRecordsToTheRealTopic() throws Exception {
    String theirs = "@ibm @smt.RegexRouter transforms.x.regex=.* transforms.x.replacement=real";

    assertThat(transformed(config(convert(theirs, "@trial")), "trial").topic()).isEqualTo("trial");
  }

  @ParameterizedTest
  @CsvSource({
    "@nordstromSource, in",
    "@nordstromSink, arn:aws:sqs:r:1:out",
    "@ibm, q",
    "@camelBusSink, Q"
  })
  void refusesATrialOnTheRealQueue(String theirs, String queue) throws IOException {
    assertThat(convert(theirs, "--name trial --topic trial --queue " + queue).failure(1))
        .contains("a queue of the old connector");
    assertThat(convert(theirs, "--name trial --topic trial --queue *").failure(2))
        .contains("one name");
  }

  @ParameterizedTest
  @ValueSource(strings = {"@nordstromSource", "@nordstromSink", "@camelBusSink"})
  void aSettingOfAnotherBrokerCanOnlyBeRemoved(String theirs) throws IOException {
    assertThat(convert(theirs, "--name trial --set rabbitmq.queues=trial").failure(2))
        .contains("rabbitmq.queues", "--queue");
    assertHas(convert(theirs + " rabbitmq.queues=q", "--set rabbitmq.queues="), "rabbitmq.queues=");
  }

  @ParameterizedTest
  @CsvSource({
    "@confluentSource, tenant, rabbitmq.tenant",
    "@confluentSource, rabbitmq.exchange, rabbitmq.exchange",
    "@confluentSource, rabbitmq.redelivered, rabbitmq.redeliver",
    "@confluentSource, mq_id, mq_id",
    "@camelSqsSource, sqs.message.id, CamelHeader.CamelAwsSqsMessageId",
    "@camelRabbitSource&autoDelete=false, rabbitmq.content.type, CamelHeader.CamelRabbitmqContentType"
  })
  void theFlagsOfANoteRestoreAHeadersName(String theirs, String header, String old)
      throws IOException {
    String note =
        convert(theirs, "")
            .err()
            .lines()
            .filter(line -> line.contains("headers.rename"))
            .findFirst()
            .orElseThrow();
    Map<String, String> config =
        config(convert(theirs, note.substring(note.indexOf("--set")).replace("'", "")));

    ConfigDef def = new ConfigDef();
    new ConfigSection(def, "Headers").add(HeaderRenames.SETTING);
    assertThat(
            new HeaderRenames(new AbstractConfig(def, config))
                .apply(List.of(new NativeHeader(header, "v"))))
        .map(NativeHeader::name)
        .containsExactly(old);
    assertThat(config)
        .containsEntry("headers.metadata", "true")
        .doesNotContainEntry("headers.exclude", "*");
    assertThat(note).contains("not verified");
  }

  @Test
  void aKubernetesSecretGoesIntoAPrivateFileButNotOntoTheScreen() throws IOException {
    String secret = "kind: Secret\nstringData:\n  any: hunter2\n";
    Path old =
        Files.writeString(
            folder.resolve("old.yaml"),
            secret + "---\n" + RESOURCE + "# was: hunter2\n---\n" + secret);
    Path converted = folder.resolve("new.yaml");

    assertThat(InProcess.run(true, Map.of(), "init", "--from", old).exits(0).toString())
        .startsWith("apiVersion")
        .contains("sqs.queue:", "enabled: true", "--output")
        .doesNotContain("hunter2");
    InProcess.run(
            true,
            Map.of(),
            "init",
            "--from",
            FileAccess.withMode(old, "rw-r--r--"),
            "-o",
            converted)
        .exits(0);
    assertThat(Files.readString(converted)).startsWith(secret).endsWith(secret);
    FileAccess.assertOwnerOnly(converted);
  }

  @ParameterizedTest
  @CsvSource({"rw-------, false", "rw-r-----, false", "rw-r--r--, true"})
  void aConvertedFileHasNoMoreReadersThanTheOldOne(String mode, boolean shared) throws IOException {
    Path converted = folder.resolve("new.json");

    InProcess.piped(
            "init", "--from", FileAccess.withMode(save("@nordstromSink"), mode), "-o", converted)
        .exits(0);

    if (shared && FileAccess.hasMode(converted)) {
      assertThat(Files.getPosixFilePermissions(converted))
          .isEqualTo(Files.getPosixFilePermissions(Files.createFile(folder.resolve("usual"))));
    } else {
      FileAccess.assertOwnerOnly(converted);
    }
  }

  @Test
  void aTrialSourceWritesToItsOwnTopicDespiteAMapping() throws IOException {
    String theirs = "@fork rabbitmq.queue.topic.mapping=a:x,b:y";
    String trial = "--name trial --set rabbitmq.queues=trial";

    assertHas(
        convert(theirs, trial + " --set kafka.topic=trial"),
        "rabbitmq.queues=trial kafka.topic=trial dead.letter.topic= transforms=");
    assertThat(convert(theirs, trial).failure(1)).contains("--set kafka.topic=");
  }

  @Test
  void droppingTheOldTransformsKeepsThoseOfTheConversion() throws IOException {
    assertThat(
            config(convert("@fork rabbitmq.queue.topic.mapping=a:x,b:y", "--set transforms="))
                .get("transforms"))
        .contains("formerRoute1");
  }

  @Test
  void kubectlsCopyOfTheOldConfigurationIsEmptied() throws IOException {
    String key = "kubectl.kubernetes.io/last-applied-configuration";
    String old =
        RESOURCE.replace(
            "  name: out\n",
            "  annotations:\n    " + key + ": |\n      {\"password\":\"hunter2\"}\n  name: out\n");

    assertThat(
            InProcess.piped("init", "--from", Files.writeString(folder.resolve("old.yaml"), old))
                .exits(0)
                .out())
        .contains(key + ": \"\"\n  name: out")
        .doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource({
    "value.converter.basic.auth.user.info, key:hunter2",
    "azure.servicebus.sas.key, hunter2",
    "camel.source.url, aws2-sqs://q?secretKey=hunter2"
  })
  void otherProjectsSecretsAreMasked(String key, String value) {
    Secrets secrets = new Secrets();
    secrets.addSettings(Map.of(key, value));

    assertThat(secrets.mask(value)).doesNotContain("hunter2");
  }

  @Test
  void acceptingOneDifferenceAcceptsNoOther() throws IOException {
    assertThat(convert("@confluentSqs value.converter=@text", "--accept key").failure(1))
        .contains("--accept value");
  }

  @Test
  void neverNamesAConnectorAfterItsFile() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("old.json"),
            """
            {"connector.class": "com.nordstrom.kafka.connect.sqs.SqsSinkConnector",
             "topics": "t", "sqs.queue.url": "u", "value.converter": "StringConverter"}\
            """);

    assertThat(InProcess.piped("init", "--from", file).failure(1)).contains("--name");
    Run named = InProcess.piped("init", "--from", file, "--name", "out");
    assertHas(named, "consumer.override.group.id=");
    assertThat(named.json().path("name").asString()).isEqualTo("out");
  }

  @Test
  void namesThePermissionsThatAreNew() throws IOException {
    assertThat(convert("@nordstromSource", "").err())
        .contains("GetQueueAttributes", "ChangeMessageVisibility");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          @nordstromSource value.converter= value.converter.schemas.enable=false | value | {"schema":{"type":"string","optional":false},"payload":"hello"}
          @nordstromSource @jsonValues | value | "hello"
          @nordstromSource @jsonValues @smt.HoistField$Value transforms.x.field=f | value | {"f":"hello"}
          @confluentSource @jsonValues | value | "aGVsbG8="
          @ibm key.converter= | key | {"schema":{"type":"string","optional":true},"payload":null}
          @jcustenborder @smt.ExtractField$Value transforms.x.field=body | key | Struct{messageId=7}
          @confluentSqs | key | Struct{QueueUrl=http://q/1/in,MessageId=8}
          """)
  void writesTheOldBytes(String theirs, String part, String bytes) throws Exception {
    Path worker =
        Files.writeString(
            folder.resolve("worker.properties"),
            expand("key.converter=@json\nvalue.converter=@json"));
    Map<String, String> config =
        config(
            InProcess.piped(
                "init", "--from", save(theirs), "--worker-config", worker, "--accept", "key"));

    SourceRecord record = transformed(config, "t");

    boolean key = part.equals("key");
    Converter converter = Utils.newInstance(config.get(part + ".converter"), Converter.class);
    converter.configure(Utils.entriesWithPrefix(config, part + ".converter."), key);
    assertThat(
            converter.fromConnectData(
                "t",
                key ? record.keySchema() : record.valueSchema(),
                key ? record.key() : record.value()))
        .asString(UTF_8)
        .isEqualTo(bytes);
  }

  @ParameterizedTest
  @CsvSource({"a,b", "b,a", "c:d.e,f", "c:d-e,t"})
  void eachQueueKeepsItsTopic(String queue, String topic) throws Exception {
    Map<String, String> config =
        config(
            convert(
                "@confluentSource rabbitmq.queue=a,b,c:d.e,c:d-e rabbitmq.queue.topic.map={\"a\":\"b\",\"b\":\"a\",\"c:d.e\":\"f\"}",
                ""));

    String first = TopicTemplate.legalized(config.get("kafka.topic").replace("${queue}", queue));
    assertThat(transformed(config, first).topic()).isEqualTo(topic);
  }

  @ParameterizedTest
  @CsvSource({"a,b", "b,$1"})
  void eachTopicKeepsItsQueue(String topic, String queue) throws Exception {
    Map<String, String> config =
        config(convert("@confluentSink rabbitmq.topic.queue.map={\"a\":\"b\",\"b\":\"$1\"}", ""));

    assertThat(config)
        .containsEntry("rabbitmq.queue", "${topic}")
        .doesNotContainKey("rabbitmq.exchange");
    assertThat(transformed(config, topic).topic()).isEqualTo(queue);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n"})
  void onlyClassAndConfigurationOfAResourceChange(String newline) throws IOException {
    String old = RESOURCE.replace("\n", newline);

    String converted =
        InProcess.piped("init", "--from", Files.writeString(folder.resolve("old.yaml"), old))
            .exits(0)
            .out();

    assertThat(converted)
        .startsWith(
            old.substring(0, old.indexOf("topics:"))
                .replace("nordstrom.kafka.connect", "babelqueue.connect.sink"))
        .contains("    sqs.queue: \"http://q/1/out\"" + newline)
        .doesNotContain("tasks.max", "sqs.queue.url")
        .endsWith("\"" + old.substring(old.indexOf(newline + "  state:")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          @confluentSqs sqs.url=http://q/1/in.fifo key.converter=ByteArrayConverter | --accept key | group | false
          @confluentSqs sqs.url=http://q/1/in.fifo @smt.ExtractField$Key transforms.x.field=MessageGroupId | '' | group | false
          @confluentSqs key.converter=ByteArrayConverter | --accept key | id | false
          @nordstromSource sqs.queue.url=http://q/1/in.fifo | '' | header:sqs.message.id | true
          @nordstromSource sqs.queue.url=http://q/1/in.fifo | --set kafka.key=group | group | false
          @camelSqsSource camel.source.url=aws2-sqs:q.fifo | '' | none | true
          """)
  void aFifoSourceGetsItsGroupAsKeyUnlessThatChangesTheOldKeys(
      String theirs, String flags, String key, boolean advises) throws IOException {
    Run run = convert(theirs, flags);

    assertHas(run, "kafka.key=" + key);
    assertThat(run.err().contains("--set kafka.key=group")).isEqualTo(advises);
  }

  @Test
  void camelsDefaultTopicIsNamed() throws IOException {
    Run run = convert("@camelSqsSource topics=", "");

    assertHas(run, "kafka.topic=test");
    assertThat(run.err()).contains("the topic is test");
    assertThat(convert("@camelSqsSource", "").err()).doesNotContain("the topic is test");
  }

  @Test
  void anEmptyNameInYamlIsNoName() throws IOException {
    Path file =
        Files.writeString(folder.resolve("old.yaml"), RESOURCE.replace("name: out", "name:"));

    assertThat(InProcess.piped("init", "--from", file).failure(1)).contains("--name");
    assertThat(InProcess.piped("init", "--from", file, "--name", "out").exits(0).out())
        .contains("name: \"out\"");
  }

  @Test
  void aYamlAliasIsNotTakenForItsName() throws IOException {
    String old =
        RESOURCE
            .replace("namespace: shop", "namespace: &n shop")
            .replace("topics: t", "topics: *n");

    assertThat(
            InProcess.piped("init", "--from", Files.writeString(folder.resolve("old.yaml"), old))
                .failure(1))
        .contains("anchor");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void aFileFromWindowsWithTrailingSpacesConvertsAlike(String charset) throws IOException {
    String theirs = "@nordstromSink sqs.queue.url=http://q/1/out.fifo";
    Path file =
        Files.writeString(
            folder.resolve("windows.txt"),
            "\uFEFF" + expand(theirs).replace(" ", " \r\n") + " ",
            Charset.forName(charset));

    assertThat(InProcess.piped("init", "--from", file).exits(0).json())
        .isEqualTo(convert(theirs, "").json());
  }

  @Test
  void aSourceThatCreatesTopicsKeepsItsDeadLetters() throws IOException {
    String creation =
        " topic.creation.default.partitions=1 topic.creation.default.replication.factor=3";

    assertThat(config(convert("@confluentSource" + creation, "").exits(0)))
        .containsEntry("topic.creation.dead.retention.ms", "-1");
  }

  @SuppressWarnings("unchecked") // Each transform takes any record.
  private static SourceRecord transformed(Map<String, String> config, String topic)
      throws ClassNotFoundException {
    SourceRecord record =
        new SourceRecord(null, null, topic, Schema.BYTES_SCHEMA, "hello".getBytes(UTF_8));
    record.headers().addString("mq_id", "7").addString("sqs.message.id", "8");
    for (String alias : config.get("transforms").split(",", -1)) {
      Map<String, String> options = Utils.entriesWithPrefix(config, "transforms." + alias + ".");
      try (Transformation<SourceRecord> transform =
          Utils.newInstance(options.get("type"), Transformation.class)) {
        transform.configure(options);
        record = transform.apply(record);
      }
    }
    return record;
  }

  /** An empty value stands for a setting that is not there. */
  private static void assertHas(Run run, String settings) {
    Map<String, String> config = config(run);
    for (String setting : expand(settings).split(" ", -1)) {
      String key = setting.substring(0, setting.indexOf('='));
      assertThat(key + "=" + config.getOrDefault(key, "")).isEqualTo(setting);
    }
    assertThat(run.err()).doesNotContain("hunter2");
  }

  private static Map<String, String> config(Run run) {
    Map<String, String> config = new LinkedHashMap<>();
    run.exits(0)
        .json()
        .path("config")
        .properties()
        .forEach(one -> config.put(one.getKey(), one.getValue().asString()));
    return config;
  }

  private Run convert(String settings, String flags) throws IOException {
    return InProcess.piped(
        Stream.concat(
                Stream.of("init", "--from", save(settings).toString()),
                Stream.of(expand(flags).split(" ", -1)).filter(word -> !word.isEmpty()))
            .toArray());
  }

  private Path save(String settings) throws IOException {
    return Files.writeString(folder.resolve("old.properties"), expand(settings).replace(' ', '\n'));
  }

  private static String expand(String text) {
    String expanded = text;
    for (String line : WORDS.lines().toList()) {
      String[] word = line.split(" ", 2);
      expanded = expanded.replace(word[0], word[1]);
    }
    return expanded;
  }
}
