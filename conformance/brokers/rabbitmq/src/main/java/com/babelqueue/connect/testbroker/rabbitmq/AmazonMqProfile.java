package com.babelqueue.connect.testbroker.rabbitmq;

import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;

/**
 * The shared RabbitMQ under the rules of Amazon MQ for RabbitMQ 4.2 on an mq.m7g.medium, until it
 * is closed. Each rule names its page of the Amazon MQ Developer Guide. One test thread.
 */
public final class AmazonMqProfile extends RabbitMqTestBroker {
  /** "Default resource limits". */
  public static final int MESSAGE_BYTES = 524_288;

  /** "Default resource limits", and "Configurable values" for the last three. */
  private static final String SETTINGS =
      """
      [{consumer_max_per_channel, 10}, {channel_max_per_node, 500}, {connection_max, 100},
       {heartbeat, 60}, {consumer_timeout, 1800000},
       {quorum_relaxed_checks_on_redeclaration, true}]\
      """;

  /** "Amazon MQ for RabbitMQ brokers" has TLS only, and "RabbitMQ 4" the default queue type. */
  private static final String APPLY =
      """
      rabbit:await_startup(),
      Settings = %s,
      persistent_term:put(before_profile, {persistent_term:get(max_message_size),
        [{Key, application:get_env(rabbit, Key)} || {Key, _} <- Settings]}),
      [application:set_env(rabbit, Key, Value) || {Key, Value} <- Settings],
      persistent_term:put(max_message_size, %d),
      ok = rabbit_vhost:update_metadata(<<"/">>, #{default_queue_type => <<"quorum">>}, <<"test">>),
      {ok, _} = application:ensure_all_started(ssl),
      ok = rabbit_networking:start_ssl_listener(
        {"127.0.0.1", %d}, [{certfile, "%s"}, {keyfile, "%s"}], 2)\
      """;

  private static final String LIFT =
      """
      rabbit_networking:stop_tcp_listener({"127.0.0.1", %d}),
      {Size, Settings} = persistent_term:get(before_profile),
      [application:set_env(rabbit, Key, Value) || {Key, {ok, Value}} <- Settings],
      [application:unset_env(rabbit, Key) || {Key, undefined} <- Settings],
      persistent_term:put(max_message_size, Size),
      ok = rabbit_vhost:update_metadata(<<"/">>, #{default_queue_type => <<"classic">>}, <<"test">>)\
      """;

  private AmazonMqProfile(RabbitMqServer server) {
    super(server);
  }

  /** Applies the rules; aborts the tests without a RabbitMQ 4 that is administered here. */
  public static AmazonMqProfile start() {
    RabbitMqTestBroker shared = SharedRabbitMq.get();
    Assumptions.assumeTrue(
        shared.server.shell().isPresent() && !shared.isVersion3(), RabbitMqInstallation.missing());
    TempDirectory directory = TempDirectory.create("amazon-mq");
    TlsMaterial tls = TlsMaterial.create(directory, TlsListener.FOR_ALL);
    int port = FreePorts.next();
    shared.evaluate(
        APPLY.formatted(SETTINGS, MESSAGE_BYTES, port, tls.certificatePem(), tls.privateKeyPem()));
    return new AmazonMqProfile(
        shared.server.as(
            "Amazon MQ",
            Optional.of(tls.endpoint(port)),
            () -> {
              shared.evaluate(LIFT.formatted(port));
              directory.close();
            }));
  }

  /** "Resource Limit Configuration": the owner may change it. It holds for new channels. */
  public void limitConsumersPerChannel(int consumers) {
    evaluate("application:set_env(rabbit, consumer_max_per_channel, %d)".formatted(consumers));
  }

  /** "Maintaining an Amazon MQ broker": a node ends its connections, and the endpoint stays. */
  public void maintain() {
    evaluate(
        """
        [catch rabbit_networking:close_connection(Pid, "Node was put into maintenance mode")
          || Pid <- rabbit_networking:local_connections(),
             (catch rabbit_reader:info(Pid, [ssl])) == [{ssl, true}]],
        ok\
        """);
  }
}
