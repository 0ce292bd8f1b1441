package com.babelqueue.connect.testbroker.rabbitmq;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Sets permissions: a right is a permission's name and an expression, or a tag. One test thread.
 */
record RabbitMqAdministrator(RabbitMqTestBroker broker) implements Administrator {
  private static final String NOTHING = "^$";
  private static final String TAG = "tag ";

  @Override
  public String section() {
    return "RabbitMQ";
  }

  @Override
  public String createQueue(String name) throws IOException {
    String rejected = name + ".rejected";
    broker.createQueue(rejected);
    broker.createQueue(
        name,
        Map.of(
            "x-queue-type",
            "quorum",
            "x-dead-letter-exchange",
            "",
            "x-dead-letter-routing-key",
            rejected));
    return rejected;
  }

  @Override
  public Map<String, String> keepsRejected() {
    return Map.of("rabbitmq.dead.letters.by.policy", "true");
  }

  @Override
  public Map<String, String> login(List<String> rights) {
    String user = "user-" + System.nanoTime();
    broker.addUser(
        user,
        "limited",
        expression(rights, "configure"),
        expression(rights, "write"),
        expression(rights, "read"));
    rights.stream()
        .filter(right -> right.startsWith(TAG))
        .forEach(right ->
            broker.evaluate(
                "rabbit_auth_backend_internal:set_tags(<<\"%s\">>, [%s], <<\"test\">>)"
                    .formatted(user, right.substring(TAG.length()))));
    return Map.of(userSetting(), user, "rabbitmq.password", "limited");
  }

  /** Has the server load one plugin more. */
  void enable(String plugin) {
    broker.evaluate(
        """
        {ok, File} = application:get_env(rabbit, enabled_plugins_file),
        {ok, [Enabled]} = file:consult(File),
        ok = file:write_file(File, io_lib:format("~p.", [[%s | Enabled]])),
        {ok, _, _} = rabbit_plugins:ensure(File)\
        """
            .formatted(plugin));
  }

  private static String expression(List<String> rights, String permission) {
    String given =
        rights.stream()
            .filter(right -> right.startsWith(permission + " "))
            .map(right -> right.substring(permission.length() + 1))
            .collect(Collectors.joining("|"));
    return given.isEmpty() ? NOTHING : given;
  }

  @Override
  public boolean revoke(Map<String, String> login) {
    broker.evaluate(
        """
        ok = rabbit_auth_backend_internal:delete_user(<<"%1$s">>, <<"test">>),
        rabbit_networking:close_all_user_connections(<<"%1$s">>, "revoked"), ok\
        """
            .formatted(login.get(userSetting())));
    return true;
  }

  @Override
  public String userSetting() {
    return "rabbitmq.username";
  }

  @Override
  public boolean restart(String queue) throws Exception {
    if (broker.server.shell().isEmpty()) {
      return false;
    }
    broker.connection.abort();
    broker.evaluate("rabbit:stop(), rabbit:start()");

    broker.connection = RabbitMqServer.connect(broker.server.uri());
    // A stream comes up later, and what is published to it until then is confirmed and dropped.
    Await.until(
        "queue " + queue + " is up",
        Duration.ofMinutes(1),
        () -> broker.channel().messageCount(queue) >= 0);
    return true;
  }

  @Override
  public Optional<Crash> crash() {
    RabbitMqProcess process = broker.server.process();
    if (process == null) {
      return Optional.empty();
    }
    return Optional.of((losesWrites, meanwhile) -> {
      broker.connection.abort();
      // It would lose a quorum queue that was created in the last seconds, and never serve it.
      broker.evaluate("[dets:sync(Table) || Table <- dets:all()], ok");
      process.kill();
      try {
        meanwhile.run();
      } finally {
        process.launch();
        process.answering(Optional.empty(), () -> {});
        broker.connection = RabbitMqServer.connect(broker.server.uri());
      }
    });
  }

  /** A memory alarm, which blocks whoever publishes. */
  @Override
  public Optional<AutoCloseable> throttle(String queue) {
    if (broker.server.shell().isEmpty()) {
      return Optional.empty();
    }
    broker.setMemoryAlarm(true);
    return Optional.of(() -> broker.setMemoryAlarm(false));
  }
}
