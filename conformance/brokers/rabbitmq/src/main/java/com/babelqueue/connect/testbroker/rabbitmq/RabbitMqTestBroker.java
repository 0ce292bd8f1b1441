package com.babelqueue.connect.testbroker.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.OddMessage;
import com.babelqueue.connect.harness.OrdinaryClient;
import com.babelqueue.connect.harness.RecordText;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TlsEndpoint;
import com.babelqueue.connect.harness.TlsListener;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Assumptions;

/**
 * RabbitMQ and its Java client. A queue is a quorum queue with the server's defaults (on RabbitMQ 4
 * a delivery limit of 20 and no dead-letter exchange), and bound to a fanout exchange of its name,
 * so that it also gets what is published there with any routing key. One test thread.
 *
 * <p>The server is chosen as {@link BrokerChoice} says. One that is given by {@link
 * #ADDRESS_PROPERTY} is left alone, but for queues and exchanges of the tests' own.
 */
public class RabbitMqTestBroker implements TestBroker {
  /** System property with a server that runs: {@code amqp://user:password@host:port/vhost}. */
  public static final String ADDRESS_PROPERTY = "babelqueue.rabbitmq.address";

  private static final String PRODUCT = "RabbitMQ";
  private static final long CONFIRM_MS = Duration.ofMinutes(3).toMillis();
  private static final long PAUSE_MS = 10;
  private static final Duration COUNT_TIMEOUT = Duration.ofMillis(250);
  private static final int COUNT_ATTEMPTS = 240;

  final RabbitMqServer server;
  Connection connection;

  /** A refusal, such as that of a queue that is missing, closes it. */
  private Channel channel;

  RabbitMqTestBroker(RabbitMqServer server) {
    this.server = server;
    BrokerChoice.announce(name(), describe());
    try {
      connection = RabbitMqServer.connect(server.uri());
    } catch (Exception e) {
      server.stop().run();
      throw new IllegalStateException("no connection to " + describe(), e);
    }
  }

  /**
   * Starts, or finds, a broker that speaks RabbitMQ's protocol. An embedded one, where there is
   * nothing else, is enough for a demonstration: it refuses, counts and reports in ways of its own.
   */
  public static RabbitMqTestBroker start() {
    return new RabbitMqTestBroker(RabbitMqServer.start(TlsListener.NONE, EmbeddedQpid::start));
  }

  /** Starts the embedded broker, whatever else there is. */
  public static RabbitMqTestBroker startStandIn() {
    BrokerChoice.assumeBrokers();
    return new RabbitMqTestBroker(EmbeddedQpid.start());
  }

  /** Starts, or finds, RabbitMQ itself; aborts the tests where there is none. */
  public static RabbitMqTestBroker startRabbitMq() {
    return startRabbitMq(TlsListener.NONE);
  }

  /** The same with a TLS listener, which only a server that is started here has. */
  public static RabbitMqTestBroker startRabbitMq(TlsListener tls) {
    return new RabbitMqTestBroker(rabbitMq(tls));
  }

  /** Starts the operating system's older RabbitMQ; aborts the tests where there is none. */
  public static RabbitMqTestBroker startSystemPackage() {
    Optional<RabbitMqInstallation> installed = RabbitMqInstallation.ofSystem();
    Assumptions.assumeTrue(installed.isPresent(), "the system has no rabbitmq-server");
    return new RabbitMqTestBroker(RabbitMqProcess.start(installed.orElseThrow(), TlsListener.NONE));
  }

  static RabbitMqServer rabbitMq(TlsListener tls) {
    RabbitMqServer server =
        RabbitMqServer.start(tls, () -> Assumptions.abort(RabbitMqInstallation.missing()));
    if (!server.description().startsWith(PRODUCT)) {
      server.stop().run();
      Assumptions.abort("needs RabbitMQ, not " + server.description());
    }
    return server;
  }

  /** Whether it is RabbitMQ itself, and no other broker that speaks its protocol. */
  public boolean isRabbitMq() {
    return describe().startsWith(PRODUCT);
  }

  /** A quorum queue puts what is requeued a second time behind what still waits from the first. */
  public static boolean mayBeDisplaced(ConsumerRecord<byte[], byte[]> record) {
    String requeues = RecordText.header(record, "x-delivery-count");
    return requeues != null && Integer.parseInt(requeues) >= 2;
  }

  /** Whether it is RabbitMQ 3, whose defaults differ from those of the current version. */
  public boolean isVersion3() {
    return describe().startsWith(PRODUCT + " 3.");
  }

  @Override
  public String name() {
    return "rabbitmq";
  }

  @Override
  public String describe() {
    return server.description();
  }

  /** Its TLS listener where it has one. */
  @Override
  public InetSocketAddress address() {
    int port = tls().map(TlsEndpoint::port).orElse(server.uri().getPort());
    return InetSocketAddress.createUnresolved(server.uri().getHost(), port);
  }

  /** The TLS listener; empty unless the server was started with one. */
  public Optional<TlsEndpoint> tls() {
    return server.tls();
  }

  @Override
  public Map<String, String> connection(InetSocketAddress at) {
    Map<String, String> settings = new HashMap<>();
    settings.put("rabbitmq.uri", uri(server.uri().getRawUserInfo(), at));
    tls()
        .ifPresent(tls -> {
          settings.put("rabbitmq.ssl.truststore.location", tls.trustStore().toString());
          settings.put("rabbitmq.ssl.truststore.password", tls.trustStorePassword());
        });
    return settings;
  }

  private String uri(String userInfo, InetSocketAddress at) {
    return (tls().isPresent() ? "amqps://" : "amqp://")
        + userInfo
        + ("@" + at.getHostString() + ":" + at.getPort())
        + server.uri().getRawPath();
  }

  @Override
  public List<Map<String, String>> logins(InetSocketAddress at) {
    addUser("me", CANARY, ".*", ".*", ".*");
    return List.of(
        Map.of("rabbitmq.uri", uri("me:" + CANARY, at)),
        Map.of("rabbitmq.uri", uri("me:" + CANARY + "-WRONG", at)),
        Map.of("rabbitmq.uri", "amqp://me:" + CANARY + "@no host"),
        Map.of("rabbitmq.uri", uri("me:" + CANARY, at), "rabbitmq.password", CANARY + "-WRONG"));
  }

  @Override
  public Administrator administrator() {
    return new RabbitMqAdministrator(this);
  }

  /**
   * Adds a user who may do what these three expressions allow, as {@code rabbitmqctl
   * set_permissions} takes them.
   */
  public void addUser(String name, String password, String configure, String write, String read) {
    evaluate(
        """
        catch rabbit_auth_backend_internal:add_user(<<"%1$s">>, <<"%2$s">>, <<"test">>),
        rabbit_auth_backend_internal:set_permissions(
          <<"%1$s">>, <<"/">>, <<"%3$s">>, <<"%4$s">>, <<"%5$s">>, <<"test">>)\
        """
            .formatted(name, password, quoted(configure), quoted(write), quoted(read)));
  }

  /** Has the server close a connection that opens more than so many of this user's channels. */
  public void limitChannels(String user, int channels) {
    evaluate(
        """
        ok = rabbit_auth_backend_internal:set_user_limits(<<"%s">>,
          #{<<"max-channels">> => %d}, <<"test">>)\
        """
            .formatted(user, channels));
  }

  private static String quoted(String expression) {
    return expression.replace("\\", "\\\\");
  }

  /**
   * Has the server be short of memory, so that it reads nothing from publishers, or not any more.
   */
  public void setMemoryAlarm(boolean on) {
    String alarm = "{resource_limit, memory, node()}";
    String change = on ? "set_alarm({" + alarm + ", []})" : "clear_alarm(" + alarm + ")";
    // The change is asynchronous. The query behind it returns once every connection is notified.
    evaluate("rabbit_alarm:" + change + ", rabbit_alarm:get_alarms(), ok");
  }

  /** Makes a queue reject publishes beyond this length, by a policy, which can be changed later. */
  public void limitLength(String queue, int messages) {
    // The query returns once the queue has handled the asynchronous change.
    evaluate(
        """
        ok = rabbit_policy:set(<<"/">>, <<"%1$s">>, <<"^%1$s$">>,
          [{<<"max-length">>, %2$d}, {<<"overflow">>, <<"reject-publish">>}],
          0, <<"queues">>, <<"test">>),
        {ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"%1$s">>)),
        rabbit_amqqueue:stat(Q), ok\
        """
            .formatted(queue, messages));
  }

  /** Sets a policy, named after its pattern, for the queues that are declared from now on. */
  public void setPolicy(String pattern, int priority, String json) {
    evaluate(
        """
        ok = rabbit_policy:parse_set(<<"/">>, <<"%1$s">>, <<"%1$s">>, <<"%2$s">>, "%3$s",
          <<"queues">>, <<"test">>)\
        """
            .formatted(quoted(pattern), json.replace("\"", "\\\""), priority));
  }

  /** Changes {@code queue_types.classic.enabled}, which applies to new queues. */
  public void allowClassicQueues(boolean allowed) {
    evaluate("application:set_env(rabbit, classic_queues_enabled, %b)".formatted(allowed));
  }

  /** Has the server load its management plugin; returns where that listens. */
  public String startManagement() {
    int port = FreePorts.next();
    evaluate(
        """
        rabbit:await_startup(),
        application:set_env(rabbitmq_management, tcp_config,
          [{port, %d}, {ip, "127.0.0.1"}], [{persistent, true}])\
        """
            .formatted(port));
    new RabbitMqAdministrator(this).enable("rabbitmq_management");
    return "http://127.0.0.1:" + port;
  }

  /** Has quorum queues that are declared from now on retry a refused dead letter after 200 ms. */
  public void retryDeadLettersQuickly() {
    evaluate("application:set_env(rabbit, dead_letter_worker_publisher_confirm_timeout, 200)");
  }

  /** Evaluates an Erlang expression in the server. */
  String evaluate(String expression) {
    Optional<UnaryOperator<String>> shell = server.shell();
    Assumptions.assumeTrue(shell.isPresent(), RabbitMqInstallation.missing());
    return shell.orElseThrow().apply(expression);
  }

  @Override
  public Map<String, String> source(String queues, InetSocketAddress at) {
    return connector("source.rabbitmq.RabbitMqSourceConnector", "rabbitmq.queues", queues, at);
  }

  @Override
  public Map<String, String> sink(String queue, InetSocketAddress at) {
    return connector("sink.rabbitmq.RabbitMqSinkConnector", "rabbitmq.queue", queue, at);
  }

  /** An open channel with confirms. */
  public Channel channel() throws IOException {
    if (channel == null || !channel.isOpen()) {
      channel = connection.createChannel();
      channel.confirmSelect();
    }
    return channel;
  }

  @Override
  public void createQueue(String name) throws IOException {
    createQueue(name, isRabbitMq() ? Map.of("x-queue-type", "quorum") : Map.of());
  }

  /** The same with exactly these arguments: a classic queue, unless they name another type. */
  public void createQueue(String name, Map<String, Object> arguments) throws IOException {
    try {
      channel().queueDelete(name);
    } catch (IOException e) {
      // Qpid Broker-J deletes none that is not there.
    }
    channel().queueDeclare(name, true, false, false, arguments);
    channel().exchangeDeclare(name, "fanout", true);
    channel().queueBind(name, name, "");
  }

  @Override
  public void send(String queue, List<String> bodies) throws Exception {
    for (String body : bodies) {
      channel()
          .basicPublish(
              "", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, body.getBytes(UTF_8));
    }
    awaitConfirms();
  }

  @Override
  public void send(String queue, NativeMessage message) throws Exception {
    publish(queue, AmqpProperties.of(message), message.body());
  }

  @Override
  public Optional<OrdinaryClient> ordinary() {
    return Optional.of(new RabbitMqOrdinaryClient(this));
  }

  @Override
  public Map<String, OddMessage> oddMessages() {
    return RabbitMqOddMessages.of(this);
  }

  /**
   * Publishes one message.
   *
   * @param properties null for none
   */
  public void publish(String queue, BasicProperties properties, byte[] body) throws Exception {
    channel().basicPublish("", queue, properties, body);
    awaitConfirms();
  }

  /**
   * Publishes one message over AMQP 1.0, with the client that comes with RabbitMQ 4.
   *
   * @param sections the message as it is on the wire, in hexadecimal digits
   */
  public void publishAmqp10(String queue, String sections) {
    Assumptions.assumeFalse(isVersion3(), "RabbitMQ 3 needs a plugin for AMQP 1.0");
    // In a process of its own, whose mailbox has nothing of earlier calls.
    evaluate(
        """
        {_, Done} = spawn_monitor(fun() ->
          {ok, _} = application:ensure_all_started(amqp10_client),
          {ok, C} = amqp10_client:open_connection(#{address => "127.0.0.1", port => %d,
            container_id => <<"test">>, sasl => {plain, <<"guest">>, <<"guest">>}}),
          {ok, S} = amqp10_client:begin_session(C),
          {ok, L} = amqp10_client:attach_sender_link(S, <<"test">>, <<"/queues/%s">>, unsettled),
          receive {amqp10_event, {link, L, credited}} -> ok after 60000 -> exit(no_credit) end,
          ok = amqp10_client:send_msg(L, amqp10_raw_msg:new(false, 1, binary:decode_hex(<<"%s">>))),
          receive {amqp10_disposition, {accepted, _}} -> ok after 60000 -> exit(not_accepted) end,
          amqp10_client:close_connection(C)
        end),
        normal = receive {'DOWN', Done, _, _, Why} -> Why end\
        """
            .formatted(server.uri().getPort(), queue, sections.replace(" ", "")));
  }

  void awaitConfirms() throws IOException, InterruptedException, TimeoutException {
    channel().waitForConfirmsOrDie(CONFIRM_MS);
  }

  @Override
  public List<NativeMessage> take(String queue, int count, Duration limit) throws Exception {
    return receive(queue, count, limit).stream().map(AmqpProperties::message).toList();
  }

  /** The same as the client has it. */
  public List<GetResponse> receive(String queue, int count, Duration limit) throws Exception {
    List<GetResponse> received = new ArrayList<>();
    long end = System.nanoTime() + limit.toNanos();
    while (received.size() < count && System.nanoTime() - end < 0) {
      GetResponse next = channel().basicGet(queue, true);
      if (next == null) {
        TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
      } else {
        received.add(next);
      }
    }
    return received;
  }

  @Override
  public long ready(String queue) throws IOException {
    // RabbitMQ reports 0 for a quorum queue that does not respond in time.
    for (int left = COUNT_ATTEMPTS; left > 0; left--) {
      long begin = System.nanoTime();
      long count = channel().messageCount(queue);
      if (count > 0 || System.nanoTime() - begin < COUNT_TIMEOUT.toNanos()) {
        return count;
      }
    }
    throw new IOException("queue " + queue + " does not report its number of messages");
  }

  /** Stops a quorum queue's process for a while, and returns at once. */
  public void freezeQueue(String queue, Duration time) {
    evaluate(
        """
        {ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"%s">>)),
        {Name, _} = amqqueue:get_pid(Q),
        ok = sys:suspend(Name),
        {ok, _} = timer:apply_after(%d, sys, resume, [Name]), ok\
        """
            .formatted(queue, time.toMillis()));
  }

  /** AMQP's own count includes a cancelled consumer that still holds messages; this does not. */
  public boolean hasConsumer(String queue) {
    return !evaluate(
            """
            {ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"%s">>)),
            length(rabbit_amqqueue:consumers(Q))\
            """
                .formatted(queue))
        .equals("0");
  }

  /** Only a server that is administered here tells what consumers hold. */
  @Override
  public long unsettled(String queue) throws IOException {
    long ready = ready(queue);
    Optional<UnaryOperator<String>> shell = server.shell();
    if (ready > 0 || shell.isEmpty()) {
      return ready;
    }
    // What a quorum queue reports as its info is up to five seconds old.
    return Long.parseLong(
        shell
            .get()
            .apply(
                """
                {ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"%s">>)),
                case amqqueue:get_type(Q) of
                  rabbit_quorum_queue ->
                    element(2, ra:consistent_query(
                      amqqueue:get_pid(Q), fun rabbit_fifo:query_messages_total/1, 60000));
                  _ -> proplists:get_value(messages, rabbit_amqqueue:info(Q, [messages]))
                end\
                """
                    .formatted(queue)));
  }

  @Override
  public void close() {
    connection.abort();
    server.stop().run();
  }

  @Override
  public boolean breakQueue(String name) throws Exception {
    channel().queueDelete(name);
    return true;
  }
}
