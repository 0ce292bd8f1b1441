package com.babelqueue.connect.broker.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueFacts.State;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.logging.ClientLogger;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;

class SqsClientsTest {
  /** ElasticMQ's limit of a message, and AWS's own before it became 1 MiB. */
  private static final int LIMIT = 256 * 1024;

  private static SqsTestBroker broker;

  @BeforeAll
  static void start() {
    broker = SqsTestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void aQueueIsFoundByNameArnAndUrlWithItsAttributes() throws BrokerException {
    try (SqsClients clients = open()) {
      broker.createQueue("found-dead");
      broker.createQueue("found", 7, "found-dead", 3);
      String url = broker.url("found");
      ResolvedQueue expected =
          new ResolvedQueue(
              "found",
              url,
              false,
              Duration.ofSeconds(7),
              3,
              LIMIT,
              false,
              false,
              Duration.ofDays(4));

      for (String reference :
          List.of("found", url, "arn:aws:sqs:" + SqsTestBroker.REGION + ":000000000000:found")) {
        assertThat(clients.queues().resolve(SqsQueue.parse(Settings.QUEUES, reference)))
            .isEqualTo(expected);
      }
      assertThat(clients.queues().resolve(SqsQueue.parse(Settings.QUEUES, "found-dead")).redrives())
          .isFalse();
    }
  }

  @Test
  void aFifoQueueTellsWhetherItDeduplicatesByContent() throws BrokerException {
    try (SqsClients clients = open()) {
      for (boolean byContent : new boolean[] {true, false}) {
        String name = "found-" + byContent + ".fifo";
        broker.createQueue(
            name,
            Map.of(QueueAttributeName.CONTENT_BASED_DEDUPLICATION, Boolean.toString(byContent)));

        ResolvedQueue queue = clients.queues().resolve(SqsQueue.parse(Settings.QUEUES, name));

        assertThat(queue.fifo()).isTrue();
        assertThat(queue.contentDeduplication()).isEqualTo(byContent);
      }
    }
  }

  @Test
  void aMissingQueueIsNoFailureWhereItNeedNotExist() throws BrokerException {
    try (SqsClients clients = open()) {
      assertThat(clients.queues().find(SqsQueue.parse(Settings.QUEUES, "nowhere"))).isEmpty();
      broker.createQueue("somewhere");
      assertThat(clients.queues().find(SqsQueue.parse(Settings.QUEUES, "somewhere"))).isPresent();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "200, '{\"QueueUrls\":[\"http://sqs/1/orders\"]}',",
    "400, '{\"__type\":\"com.amazonaws.sqs#AccessDeniedException\"}',",
    "200, '{}', MISSING"
  })
  void describesAQueueAsMissingOnlyIfTheListLacksIt(int status, String list, State expected)
      throws BrokerException {
    QueueSurvey survey = new QueueSurvey();
    try (ScriptedAws aws = ScriptedAws.accepting();
        SqsClients clients = open(aws.address())) {
      aws.next(2, 400, "{\"__type\":\"com.amazonaws.sqs#QueueDoesNotExist\"}", Map.of());
      aws.next(1, status, list, Map.of());

      clients.queues().describe(List.of("orders"), Settings.QUEUES, survey);
    }

    assertThat(survey.result().used().map(queue -> queue.state)).containsExactly(expected);
    assertThat(survey.result().unseen()).hasSize(expected == null ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource({
    "orders, 345600, ''",
    "orders, 600, TIME_TO_LIVE MessageRetentionPeriod=600",
    "orders.fifo, 1209600, GROUP_ORDER FifoQueue=true"
  })
  void describesTheAttributesWhoseEffectKafkaLacks(String name, int retention, String expected)
      throws BrokerException {
    QueueSurvey survey = new QueueSurvey();
    try (ScriptedAws aws = ScriptedAws.accepting();
        SqsClients clients = open(aws.address())) {
      aws.next(1, 200, "{\"QueueUrl\":\"http://sqs/1/" + name + "\"}", Map.of());
      aws.next(
          1, 200, "{\"Attributes\":{\"MessageRetentionPeriod\":\"" + retention + "\"}}", Map.of());

      clients.queues().describe(List.of(name), Settings.QUEUES, survey);
    }

    assertThat(
            survey
                .result()
                .used()
                .flatMap(QueueFacts::knownArguments)
                .map(argument -> argument.effect() + " " + argument.setting())
                .collect(Collectors.joining()))
        .isEqualTo(expected);
  }

  @Test
  void describesTheMessagesInFlight() throws BrokerException {
    broker.createQueue("busy");
    broker.send("busy", List.of("1", "2", "3"));
    broker.client().receiveMessage(request -> request.queueUrl(broker.url("busy")));
    QueueSurvey survey = new QueueSurvey();
    try (SqsClients clients = open()) {
      clients.queues().describe(List.of("busy"), Settings.QUEUES, survey);
    }

    assertThat(survey.result().json().at("/queues/0").toString())
        .contains("\"waiting\":2", "\"in_flight\":1");
  }

  @Test
  void sqsIsReachedWhetherOrNotQueuesMayBeListed() throws BrokerException {
    try (SqsClients clients = open()) {
      clients.reach();
    }
    try (ScriptedAws aws = ScriptedAws.refusing(400, "AccessDeniedException", "no");
        SqsClients clients = open(aws.address())) {
      clients.reach();
    }
    try (ScriptedAws aws = ScriptedAws.refusing(403, "InvalidClientTokenId", "no");
        SqsClients clients = open(aws.address())) {
      assertThat(catchThrowableOfType(BrokerException.class, clients::reach).setting())
          .isEqualTo(SqsSettings.ACCESS_KEY_ID.key());
    }
  }

  @Test
  void aRoleIsAssumedFromStaticKeysAndNoSecretIsLogged() throws BrokerException {
    try (ScriptedAws sts = ScriptedAws.assumingRole("CANARY-ROLE-SECRET", "CANARY-ROLE-TOKEN");
        ScriptedAws aws = ScriptedAws.refusing(400, "InvalidAddress", "no");
        LogCapture log = LogCapture.of("CANARY")) {
      try (SqsClients clients =
          SqsClients.open(
              Settings.of(
                  SqsSettings.ENDPOINT.key(), aws.address(),
                  SqsSettings.STS_ENDPOINT.key(), sts.address(),
                  SqsSettings.ACCESS_KEY_ID.key(), "AKID",
                  SqsSettings.SECRET_ACCESS_KEY.key(), "CANARY-SECRET",
                  SqsSettings.SESSION_TOKEN.key(), "CANARY-TOKEN",
                  SqsSettings.ROLE_ARN.key(), "arn:aws:iam::123456789012:role/bridge"),
              Settings.QUEUES,
              List.of())) {
        assertThatThrownBy(
                () -> clients.queues().resolve(SqsQueue.parse(Settings.QUEUES, "orders")))
            .isInstanceOf(BrokerException.class);
      }

      assertThat(sts.requests().getFirst().getFirst("Authorization"))
          .contains("Credential=AKID/")
          .contains("/us-east-1/sts/");
      assertThat(sts.requests().getFirst().getFirst("X-Amz-Security-Token"))
          .isEqualTo("CANARY-TOKEN");
      assertThat(aws.requests().getFirst().getFirst("Authorization"))
          .contains("Credential=ASIAROLE/");
      assertThat(aws.requests().getFirst().getFirst("X-Amz-Security-Token"))
          .isEqualTo("CANARY-ROLE-TOKEN");
      assertThat(log.events()).isPositive();
      assertThat(log.lines()).allMatch(SqsClientsTest::isSilencedInPlugins);
    }
  }

  @Test
  void theRegionIsTakenFromTheQueueWhereNoSettingTellsIt() throws BrokerException {
    try (ScriptedAws aws = ScriptedAws.refusing(400, "InvalidAddress", "no");
        SqsClients clients =
            SqsClients.open(
                Settings.of(
                    SqsSettings.ENDPOINT.key(), aws.address(),
                    SqsSettings.ACCESS_KEY_ID.key(), "AKID",
                    SqsSettings.SECRET_ACCESS_KEY.key(), "s"),
                Settings.QUEUES,
                List.of(SqsQueue.parse(Settings.QUEUES, "arn:aws:sqs:eu-north-1:1:orders")))) {
      assertThatThrownBy(() -> clients.queues().resolve(SqsQueue.parse(Settings.QUEUES, "orders")))
          .isInstanceOf(BrokerException.class);

      assertThat(aws.requests().getFirst().getFirst("Authorization")).contains("/eu-north-1/sqs/");
    }
  }

  /** Files and metadata service are turned away; what the environment gives cannot be. */
  @Test
  @DisabledIfEnvironmentVariable(named = "AWS_REGION", matches = ".+")
  @DisabledIfEnvironmentVariable(named = "AWS_ACCESS_KEY_ID", matches = ".+")
  void whatNobodyHandsOutNowIsAnOutageThatNamesTheKey(@TempDir Path none) {
    Map<String, String> nowhere =
        Map.of(
            "aws.disableEc2Metadata", "true",
            "aws.configFile", none.resolve("config").toString(),
            "aws.sharedCredentialsFile", none.resolve("credentials").toString());
    nowhere.forEach(System::setProperty);
    try {
      assertThat(
              opening(
                  SqsSettings.ACCESS_KEY_ID.key(),
                  "AKID",
                  SqsSettings.SECRET_ACCESS_KEY.key(),
                  "s"))
          .hasMessageContaining(SqsSettings.REGION.key())
          .matches(BrokerException::isRetriable);
      assertThat(opening(SqsSettings.REGION.key(), "eu-west-1"))
          .hasMessageContaining(SqsSettings.ACCESS_KEY_ID.key())
          .matches(BrokerException::isRetriable);
    } finally {
      nowhere.keySet().forEach(System::clearProperty);
    }
  }

  private static BrokerException opening(String... pairs) {
    return catchThrowableOfType(
        BrokerException.class,
        () -> SqsClients.open(Settings.of(pairs), Settings.QUEUES, List.of()).close());
  }

  @Test
  void credentialsThatHoldAreKeptOverAReconnectUntilAwsRefusesThem() throws BrokerException {
    try (ScriptedAws aws = ScriptedAws.refusing(403, "AccessDenied", "no")) {
      SqsSettings settings = assumingARoleOnce(aws);

      try (SqsClients clients = SqsClients.open(settings, Settings.QUEUES, List.of())) {
        assertThatThrownBy(
                () -> clients.queues().resolve(SqsQueue.parse(Settings.QUEUES, "orders")))
            .hasMessageContaining("AccessDenied");
      }
      assertThatThrownBy(() -> SqsClients.open(settings, Settings.QUEUES, List.of()))
          .isInstanceOfSatisfying(
              BrokerException.class, failure -> assertThat(failure.isRetriable()).isTrue());
    }
  }

  /** Settings with which a connection was made; since then STS is away. */
  private static SqsSettings assumingARoleOnce(ScriptedAws aws) throws BrokerException {
    try (ScriptedAws sts = ScriptedAws.assumingRole("s", "t")) {
      SqsSettings settings =
          Settings.of(
              SqsSettings.ENDPOINT.key(), aws.address(),
              SqsSettings.STS_ENDPOINT.key(), sts.address(),
              SqsSettings.ACCESS_KEY_ID.key(), "AKID",
              SqsSettings.SECRET_ACCESS_KEY.key(), "s",
              SqsSettings.ROLE_ARN.key(), "arn:aws:iam::123456789012:role/bridge");
      SqsClients.open(settings, Settings.QUEUES, List.of()).close();
      return settings;
    }
  }

  @Test
  void theServerOfAQueuesUrlIsAskedUnlessASettingNamesAnother() throws BrokerException {
    try (ScriptedAws aws = ScriptedAws.refusing(400, "InvalidAddress", "no");
        ScriptedAws other = ScriptedAws.refusing(400, "InvalidAddress", "no")) {
      SqsQueue queue = SqsQueue.parse(Settings.QUEUES, aws.address() + "/000000000000/orders");
      for (String endpoint : new String[] {null, other.address()}) {
        SqsSettings settings =
            Settings.of(
                SqsSettings.ENDPOINT.key(), endpoint,
                SqsSettings.ACCESS_KEY_ID.key(), "AKID",
                SqsSettings.SECRET_ACCESS_KEY.key(), "s");
        try (SqsClients clients = SqsClients.open(settings, Settings.QUEUES, List.of(queue))) {
          assertThat(clients.reach(queue)).isTrue();
          assertThatThrownBy(() -> clients.queues().resolve(queue))
              .hasMessageContaining("InvalidAddress");
        }
        assertThat(aws.requests()).hasSize(1);
      }
      assertThat(other.requests()).hasSize(1);
    }
  }

  /** The SDK reads these properties as it reads AWS_USE_DUALSTACK_ENDPOINT and its sibling. */
  @ParameterizedTest
  @ValueSource(strings = {"aws.useDualstackEndpoint", "aws.useFipsEndpoint"})
  void aHostThatIsGivenIsUsedWhateverKindOfEndpointTheWorkerPrefers(String preference)
      throws BrokerException {
    broker.createQueue("hosted");
    SqsQueue queue =
        SqsQueue.parse(
            Settings.QUEUES, SqsTestBroker.endpoint(broker.address()) + "/000000000000/hosted");
    System.setProperty(preference, "true");
    try (ScriptedAws sts = ScriptedAws.assumingRole("s", "t");
        SqsClients clients =
            SqsClients.open(
                Settings.of(
                    SqsSettings.STS_ENDPOINT.key(), sts.address(),
                    SqsSettings.ACCESS_KEY_ID.key(), "AKID",
                    SqsSettings.SECRET_ACCESS_KEY.key(), "s",
                    SqsSettings.ROLE_ARN.key(), "arn:aws:iam::123456789012:role/bridge"),
                Settings.QUEUES,
                List.of(queue))) {
      assertThat(clients.queues().resolve(queue).name()).isEqualTo("hosted");
    } finally {
      System.clearProperty(preference);
    }
  }

  @Test
  void aQueueOfAnotherRegionOrServerIsOutOfReach() throws BrokerException {
    try (SqsClients clients = open()) {
      for (String elsewhere :
          List.of("arn:aws:sqs:eu-west-1:1:orders", "https://sqs.eu-west-1.amazonaws.com/1/q")) {
        assertThat(clients.reach(SqsQueue.parse(Settings.QUEUES, elsewhere))).isFalse();
      }
      assertThat(clients.reach(SqsQueue.parse(Settings.QUEUES, "orders"))).isTrue();
    }
  }

  @Test
  void noBodyIsLoggedAtAnyLevel() throws BrokerException {
    try (LogCapture log = LogCapture.of("CANARY-BODY");
        SqsClients clients = open()) {
      broker.createQueue("logged");
      String url = broker.url("logged");
      clients.sqs().sendMessage(r -> r.queueUrl(url).messageBody("CANARY-BODY"));
      assertThat(clients.sqs().receiveMessage(r -> r.queueUrl(url)).messages()).hasSize(1);

      assertThat(log.events()).isPositive();
      assertThat(log.lines()).allMatch(SqsClientsTest::isSilencedInPlugins);
    }
  }

  /**
   * Whether a captured line's logger is off in the plugin jars, where clients log through {@link
   * ClientLogger}. {@code noSecretIsInAnyLogLine} tests the jars themselves.
   */
  private static boolean isSilencedInPlugins(String line) {
    String loggerName = line.split(" ", 3)[1];
    return !ClientLogger.getLogger(loggerName).isDebugEnabled();
  }

  private static SqsClients open() throws BrokerException {
    return open(SqsTestBroker.endpoint(broker.address()));
  }

  private static SqsClients open(String endpoint) throws BrokerException {
    return SqsClients.open(
        Settings.of(
            SqsSettings.ENDPOINT.key(), endpoint,
            SqsSettings.ACCESS_KEY_ID.key(), "AKID",
            SqsSettings.SECRET_ACCESS_KEY.key(), "s"),
        Settings.QUEUES,
        List.of());
  }
}
