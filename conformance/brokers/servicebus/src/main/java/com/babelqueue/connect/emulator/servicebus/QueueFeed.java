package com.babelqueue.connect.emulator.servicebus;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
  private static final String ATOM =
      """
      <feed xmlns="http://www.w3.org/2005/Atom"><title type="text">Queues</title>%s%s</feed>""";
  private static final String NEXT =
      """
      <link rel="next" href="http://localhost/$Resources/queues?$skip=%d&amp;$top=%d"/>""";
  private static final String ENTRY =
      """
      <entry xmlns="http://www.w3.org/2005/Atom">
      <title type="text">%s</title><content type="application/xml">
        <%7$sDescription
            xmlns="http://schemas.microsoft.com/netservices/2010/10/servicebus/connect">
          <RequiresDuplicateDetection>%s</RequiresDuplicateDetection>
          <RequiresSession>%s</RequiresSession>
          <MaxDeliveryCount>%s</MaxDeliveryCount>
          <Status>Active</Status>
          <SizeInBytes>0</SizeInBytes>
          <MessageCount>%5$d</MessageCount>
          <CountDetails xmlns:c="http://schemas.microsoft.com/netservices/2011/06/servicebus">
            <c:ActiveMessageCount>%5$d</c:ActiveMessageCount>
            <c:DeadLetterMessageCount>%6$d</c:DeadLetterMessageCount>
            <c:ScheduledMessageCount>0</c:ScheduledMessageCount>
            <c:TransferMessageCount>0</c:TransferMessageCount>
            <c:TransferDeadLetterMessageCount>0</c:TransferDeadLetterMessageCount>
          </CountDetails>
        </%7$sDescription>
      </content></entry>""";

  private static final String TOPIC =
      """
      <entry xmlns="http://www.w3.org/2005/Atom">
      <title type="text">%s</title><content type="application/xml">
        <TopicDescription
            xmlns="http://schemas.microsoft.com/netservices/2010/10/servicebus/connect">
          <Status>Active</Status>
        </TopicDescription>
      </content></entry>""";

  private final HttpServer server;
  private final Namespace namespace;
  private final Function<Supplier<String>, String> onServerThread;

  /** A regular expression for the names of elements to leave out. Set by a test's thread. */
  volatile String omitted = "";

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
            : "<Error><Code>401</Code><Detail>Manage,EntityRead claims required</Detail></Error>";
    byte[] body = text.replaceAll("(?s)<(" + omitted + ")[ >].*?</\\1>", "").getBytes(UTF_8);
    try (call) {
      call.getResponseHeaders().set("Content-Type", "application/atom+xml;charset=utf-8");
      call.sendResponseHeaders(allowed ? 200 : 401, body.length);
      call.getResponseBody().write(body);
    }
  }

  private String handle(HttpExchange call, String request) {
    String name = call.getRequestURI().getPath().substring(1);
    if (name.equals("$Resources/queues")) {
      return feed(parameter(call, "$skip", 0), parameter(call, "$top", 100));
    }
    String[] parts = name.split("(?i)/subscriptions/?", -1);
    List<Entity> subscriptions = namespace.subscriptions(parts[0]);
    if (subscriptions != null && parts.length == 1) {
      return TOPIC.formatted(name);
    } else if (subscriptions != null) {
      String entries =
          subscriptions.stream()
              .filter(one -> parts[1].isEmpty() || one.path().equalsIgnoreCase(name))
              .map(one -> entry(one.path().replaceFirst(".*/", ""), one, "Subscription"))
              .collect(Collectors.joining());
      return parts[1].isEmpty() || entries.isEmpty() ? ATOM.formatted("", entries) : entries;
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
              Boolean.parseBoolean(element(request, "EnablePartitioning"))));
    } else if (call.getRequestMethod().equals("DELETE")) {
      namespace.deleteQueue(name);
    }
    Entity queue = namespace.queues().get(name);
    return queue == null ? ATOM.formatted("", "") : entry(name, queue, "Queue");
  }

  private static String element(String xml, String name) {
    Matcher element = Pattern.compile("[<:]" + name + "[^>]*>([^<]*)").matcher(xml);
    return element.find() ? element.group(1) : "";
  }

  private static String entry(String name, Entity queue, String kind) {
    return ENTRY.formatted(
        name,
        queue.options().duplicateDetection(),
        queue.options().sessions(),
        queue.options().maxDeliveryCount(),
        queue.readyCount() + queue.lockedCount(),
        queue.deadLetterCount(),
        kind);
  }

  private String feed(int skip, int top) {
    Map<String, Entity> all = namespace.queues();
    String entries =
        all.entrySet().stream()
            .skip(skip)
            .limit(top)
            .map(queue -> entry(queue.getKey(), queue.getValue(), "Queue"))
            .collect(Collectors.joining());
    String next = skip + top < all.size() ? NEXT.formatted(skip + top, top) : "";
    return ATOM.formatted(next, entries);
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
