package com.babelqueue.connect.emulator.servicebus;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The part of Service Bus's management over HTTP that connectors and tests need: the Atom feed of
 * queues in pages, and reading, creating and deleting one, and reading topics with their
 * subscriptions, for keys that may do everything. Any thread.
 */
final class QueueFeed implements AutoCloseable {
  private final HttpServer server;
  private final Namespace namespace;
  private final Function<Supplier<String>, String> onServerThread;

  /** A regular expression for the names of elements to leave out. Set by a test's thread. */
  volatile String omitted = "";

  /** Maps a queue to the queue that the feed names as the target of its expired messages. */
  final Map<String, String> expiryTargets = new ConcurrentHashMap<>();

  /**
   * @param onServerThread runs what uses the namespace
   */
  QueueFeed(Namespace namespace, Function<Supplier<String>, String> onServerThread)
      throws IOException {
    this.namespace = namespace;
    this.onServerThread = onServerThread;
    this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  int port() {
    return server.getAddress().getPort();
  }

  private void answer(HttpExchange call) throws IOException {
    boolean allowed = TokenNode.mayManage(call.getRequestHeaders().getFirst("Authorization"));
    String request = new String(call.getRequestBody().readAllBytes(), UTF_8);
    String text =
        allowed
            ? onServerThread.apply(() -> handle(call, request))
            : AtomDocuments.error(401, "Manage,EntityRead claims required");
    byte[] body = text.replaceAll("(?s)<(" + omitted + ")[ >].*?</\\1>", "").getBytes(UTF_8);
    int status = text.startsWith("<Error>") ? Integer.parseInt(element(text, "Code")) : 200;
    try (call) {
      String type = status == 200 ? "application/atom+xml" : "application/xml";
      call.getResponseHeaders().set("Content-Type", type + ";charset=utf-8");
      call.sendResponseHeaders(status, body.length);
      call.getResponseBody().write(body);
    }
  }

  private String handle(HttpExchange call, String request) {
    String name = call.getRequestURI().getPath().substring(1);
    if (name.equals("$Resources/queues")) {
      return page(call, "Queues", namespace.queues().values(), this::listed);
    }
    String[] parts = name.split("(?i)/subscriptions/?", -1);
    List<Entity> subscriptions = namespace.subscriptions(parts[0]);
    if (subscriptions != null && parts.length == 1) {
      return AtomDocuments.topic(name, subscriptions.size());
    } else if (subscriptions != null && parts[1].isEmpty()) {
      return page(call, "Subscriptions", subscriptions, AtomDocuments::subscription);
    } else if (subscriptions != null) {
      Entity subscription = namespace.entity(name);
      return subscription == null
          ? AtomDocuments.error(404, "No entity " + name)
          : AtomDocuments.subscription(subscription);
    }
    if (call.getRequestMethod().equals("PUT")) {
      namespace.createQueue(
          name,
          new EntityOptions(
              Duration.parse(element(request, "LockDuration")),
              Integer.parseInt(element(request, "MaxDeliveryCount")),
              Boolean.parseBoolean(element(request, "RequiresSession")),
              EntityOptions.standard().maxMessageBytes(),
              Boolean.parseBoolean(element(request, "RequiresDuplicateDetection")),
              Boolean.parseBoolean(element(request, "EnablePartitioning")),
              null));
    } else if (call.getRequestMethod().equals("DELETE")) {
      namespace.deleteQueue(name);
    }
    Entity queue = namespace.queues().get(name);
    return queue == null ? AtomDocuments.noEntity() : AtomDocuments.queue(queue);
  }

  private String listed(Entity queue) {
    String target = expiryTargets.get(queue.path());
    String entry = AtomDocuments.queue(queue);
    return target == null
        ? entry
        : entry.replace(
            "false</DeadLetteringOnMessageExpiration>",
            "true</DeadLetteringOnMessageExpiration><ForwardDeadLetteredMessagesTo>sb://emulator/%s</ForwardDeadLetteredMessagesTo>"
                .formatted(target));
  }

  private static String element(String xml, String name) {
    Matcher element = Pattern.compile("[<:]" + name + "[^>]*>([^<]*)").matcher(xml);
    return element.find() ? element.group(1) : "";
  }

  private static String page(
      HttpExchange call, String title, Collection<Entity> all, Function<Entity, String> entry) {
    int skip = parameter(call, "$skip", 0);
    int top = parameter(call, "$top", 100);
    return AtomDocuments.feed(
        title,
        call.getRequestURI().getPath().substring(1),
        skip + top < all.size() ? "$skip=%d&amp;$top=%d".formatted(skip + top, top) : null,
        all.stream().skip(skip).limit(top).map(entry).collect(Collectors.joining()));
  }

  private static int parameter(HttpExchange call, String name, int otherwise) {
    for (String pair : call.getRequestURI().getQuery().split("&", -1)) {
      if (pair.startsWith(name + "=")) {
        return Integer.parseInt(pair.substring(name.length() + 1));
      }
    }
    return otherwise;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
