package com.babelqueue.connect.emulator.servicebus;

import java.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.UnsignedLong;
import org.apache.qpid.proton.amqp.messaging.Accepted;
import org.apache.qpid.proton.amqp.messaging.Rejected;
import org.apache.qpid.proton.amqp.transport.DeliveryState;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.apache.qpid.proton.engine.BaseHandler;
import org.apache.qpid.proton.engine.Connection;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.engine.EndpointState;
import org.apache.qpid.proton.engine.Event;
import org.apache.qpid.proton.engine.Link;
import org.apache.qpid.proton.engine.Receiver;
import org.apache.qpid.proton.engine.Sender;
import org.apache.qpid.proton.engine.Session;
import org.apache.qpid.proton.message.Message;

/**
 * Answers what clients do on the wire: connections, links, transfers, credit and dispositions.
 * Owned by the server's thread.
 */
final class LinkHandler extends BaseHandler {
  private static final String TOKEN_NODE = "$cbs";
  private static final int SENDER_CREDIT = 1_000;
  private static final Symbol MAX_BATCH_SIZE =
      Symbol.valueOf("com.microsoft:max-message-batch-size");
  private static final long WATCH_MILLIS = 100;

  private final Namespace namespace;
  private final SessionWaits sessionWaits;
  private final Admission admission;
  private final ReplyLinks replies = new ReplyLinks();
  private final TokenNode tokens = new TokenNode(replies);
  private final ManagementNode management = new ManagementNode(replies);
  private final Set<Connection> connections = new HashSet<>();
  private final Map<Sender, Attached> receivers = new HashMap<>();

  private final Set<String> unansweredAttaches = new HashSet<>();
  private final OpenLinks links;
  private final Quota quota;
  private final Quota noQuota;
  private final Clock clock;

  /** Idle time goes by the given clock, and tokens by real time. */
  private long watchedAt;

  private long watchedAtNanos = System.nanoTime();
  private int connectionsOpened;
  private int detached;
  private boolean locksOutliveConnections;

  LinkHandler(Namespace namespace, Clock clock) {
    this.clock = clock;
    this.links = new OpenLinks(clock);
    this.quota = new Quota(namespace.tier().creditsPerSecond(), clock);
    this.noQuota = new Quota(Integer.MAX_VALUE, clock);
    this.namespace = namespace;
    this.sessionWaits = new SessionWaits(clock);
    this.admission = new Admission(namespace);
  }

  Admission admission() {
    return admission;
  }

  int connectionCount() {
    return connections.size();
  }

  int connectionsOpened() {
    return connectionsOpened;
  }

  int detached() {
    return detached;
  }

  int throttled() {
    return quota.throttled();
  }

  void ignoreNextToken(String path) {
    tokens.unanswered.add(path);
  }

  void ignoreNextAttach(String path) {
    unansweredAttaches.add(path);
  }

  void keepLocksOfLostConnections() {
    locksOutliveConnections = true;
  }

  void tick() {
    noQuota.replenish();
    if (quota.replenish()) {
      namespace.entities().forEach(Entity::pump);
    }
    namespace.entities().forEach(Entity::tick);
    sessionWaits.tick();
    if (Math.abs(clock.millis() - watchedAt) >= WATCH_MILLIS
        || System.nanoTime() - watchedAtNanos >= WATCH_MILLIS * 1_000_000) {
      watchedAt = clock.millis();
      watchedAtNanos = System.nanoTime();
      links.watched().forEach(this::watch);
    }
  }

  private void watch(Link link) {
    if (link.getLocalState() != EndpointState.ACTIVE) {
      return;
    }
    if (!isAllowed(link)) {
      forceDetach(link, Refusal.TOKEN_NOT_RENEWED);
    } else if (links.isIdle(link)) {
      forceDetach(link, Refusal.IDLE);
    }
  }

  private void forceDetach(Link link, Refusal refusal) {
    detached++;
    link.setCondition(refusal.at(address(link)));
    link.close();
    forget(link, true);
  }

  int endSessionWaits(String condition) {
    return sessionWaits.end(condition);
  }

  void dropConnections() {
    for (Connection connection : List.copyOf(connections)) {
      drop(
          connection,
          new ErrorCondition(Symbol.valueOf("amqp:connection:forced"), "dropped by the test"));
    }
  }

  private void drop(Connection connection, ErrorCondition error) {
    connection.setCondition(error);
    connection.close();
    forget(connection, true);
  }

  @Override
  public void onConnectionRemoteOpen(Event event) {
    Connection connection = event.getConnection();
    connections.add(connection);
    connectionsOpened++;
    Sockets.sendAtOnce(event.getReactor());
    connection.setContainer("servicebus-emulator");
    connection.open();
  }

  @Override
  public void onConnectionRemoteClose(Event event) {
    event.getConnection().close();
    forget(event.getConnection(), false);
  }

  @Override
  public void onTransportClosed(Event event) {
    if (event.getConnection() != null) {
      forget(event.getConnection(), true);
    }
  }

  /** A connection that was reset is never closed, and would go on getting messages. */
  @Override
  public void onTransportError(Event event) {
    onTransportClosed(event);
  }

  private void forget(Connection connection, boolean lost) {
    connections.remove(connection);
    replies.remove(connection);
    tokens.remove(connection);
    links.of(connection).forEach(link -> forget(link, lost && !locksOutliveConnections));
    links.remove(connection);
  }

  private void forget(Link link, boolean lost) {
    links.remove(link);
    Attached attached = link instanceof Sender sender ? receivers.remove(sender) : null;
    if (attached == null) {
      return;
    }
    sessionWaits.remove(attached.receiver().link());
    if (lost) {
      attached.entity().lose(attached.receiver());
    } else {
      attached.entity().detach(attached.receiver());
    }
  }

  @Override
  public void onSessionRemoteOpen(Event event) {
    event.getSession().open();
    if (!links.add(event.getSession())) {
      drop(event.getConnection(), Refusal.TOO_MANY_HANDLES.at("", OpenLinks.MAX_SESSIONS - 1));
    }
  }

  @Override
  public void onSessionRemoteClose(Event event) {
    end(event.getSession(), false);
  }

  private void end(Session session, boolean lost) {
    session.close();
    links.of(session).forEach(link -> forget(link, lost));
    links.remove(session);
  }

  @Override
  public void onLinkRemoteOpen(Event event) {
    Link link = event.getLink();
    String address = address(link);
    if (unansweredAttaches.remove(address)) {
      return;
    }
    if (!links.add(link)) {
      // Azure ends the AMQP session with all its links: azure-sdk-for-java issue 32211.
      link.getSession().setCondition(Refusal.TOO_MANY_HANDLES.at(address, OpenLinks.MAX_LINKS - 1));
      end(link.getSession(), true);
      return;
    }
    link.setSource(link.getRemoteSource());
    link.setTarget(link.getRemoteTarget());
    link.setSenderSettleMode(link.getRemoteSenderSettleMode());
    link.setReceiverSettleMode(link.getRemoteReceiverSettleMode());
    link.setMaxMessageSize(UnsignedLong.valueOf(namespace.maxMessageBytes(address)));
    if (isNode(address)) {
      openNode(link);
    } else if (!isAllowed(link)) {
      refuse(link, Refusal.NO_CLAIM.at(address, claim(link)));
    } else if (link instanceof Receiver receiver) {
      openFromClient(receiver, address);
    } else {
      openToClient((Sender) link, address);
    }
  }

  private boolean isAllowed(Link link) {
    return tokens.allows(link.getSession().getConnection(), address(link), claim(link));
  }

  private static String claim(Link link) {
    return link instanceof Receiver ? TokenNode.SEND : TokenNode.LISTEN;
  }

  private Quota quota(Link link) {
    return tokens.isFixture(link.getSession().getConnection(), address(link)) ? noQuota : quota;
  }

  private void openNode(Link link) {
    link.open();
    if (link instanceof Receiver requests) {
      requests.flow(SENDER_CREDIT);
    } else {
      replies.add((Sender) link);
    }
  }

  private void openFromClient(Receiver link, String address) {
    if (namespace.takesMessages(address)) {
      link.setProperties(Map.of(MAX_BATCH_SIZE, (long) namespace.tier().batchBytes()));
      link.open();
      link.flow(SENDER_CREDIT);
      links.watch(link);
    } else {
      refuse(link, Refusal.NOT_FOUND.at(address, address));
    }
  }

  private void openToClient(Sender link, String address) {
    Entity entity = namespace.entity(address);
    boolean session = SessionWaits.asksForSession(link);
    if (entity == null) {
      refuse(link, Refusal.NOT_FOUND.at(address, address));
    } else if (entity.isDisabled()) {
      refuse(link, Refusal.DISABLED.at(address));
    } else if (entity.options().sessions() != session) {
      refuse(
          link, (session ? Refusal.SESSIONS_NOT_SUPPORTED : Refusal.SESSIONS_REQUIRED).at(address));
    } else {
      ReceiverLink receiver = new ReceiverLink(link, quota(link));
      receivers.put(link, new Attached(entity, receiver));
      links.watch(link);
      if (session) {
        sessionWaits.add(entity, link, receiver);
      } else {
        link.open();
        entity.attach(receiver);
      }
    }
  }

  private static void refuse(Link link, ErrorCondition error) {
    link.setSource(null);
    link.setTarget(null);
    link.open();
    link.setCondition(error);
    link.close();
  }

  private boolean isNode(String address) {
    return address.equals(TOKEN_NODE) || namespace.managed(address) != null;
  }

  @Override
  public void onLinkRemoteClose(Event event) {
    if (event.getLink() instanceof Sender sender) {
      replies.remove(sender);
    }
    forget(event.getLink(), false);
    event.getLink().close();
  }

  @Override
  public void onLinkFlow(Event event) {
    if (event.getLink() instanceof Sender sender && receivers.containsKey(sender)) {
      links.used(sender);
      receivers.get(sender).entity().pump();
      if (sender.getDrain()) {
        sender.drained();
      }
    }
  }

  @Override
  public void onDelivery(Event event) {
    Delivery delivery = event.getDelivery();
    links.used(delivery.getLink());
    if (delivery.getLink() instanceof Sender sender) {
      settled(sender, delivery);
    } else if (!delivery.isPartial()
        && delivery.isReadable()
        // After a forced close the client sends again; to take both would make duplicates.
        && event.getConnection().getLocalState() == EndpointState.ACTIVE
        && delivery.getLink().getLocalState() == EndpointState.ACTIVE) {
      arrived((Receiver) delivery.getLink(), delivery);
    }
  }

  private void arrived(Receiver link, Delivery delivery) {
    byte[] transfer = new byte[delivery.pending()];
    link.recv(transfer, 0, transfer.length);
    link.advance();
    String address = address(link);
    Connection connection = link.getSession().getConnection();
    Entity managed = namespace.managed(address);
    ErrorCondition refusal = null;
    if (address.equals(TOKEN_NODE)) {
      tokens.handle(connection, request(address, transfer));
    } else if (managed != null) {
      manage(link, managed, request(address, transfer));
    } else if (Namespace.isManagement(address)) {
      replies.fail(
          connection,
          request(address, transfer),
          ReplyLinks.NOT_FOUND,
          Refusal.NOT_FOUND.at(address, address));
    } else if (quota(link).throttles()) {
      refusal = Refusal.THROTTLED.at(address);
    } else {
      List<byte[]> messages = MessageCodec.unpack(delivery.getMessageFormat(), transfer);
      refusal = admission.admit(address, transfer, messages);
      if (refusal == null) {
        quota(link).spend(messages.size());
        messages.forEach(message -> namespace.send(address, message));
      }
    }
    delivery.disposition(refusal == null ? Accepted.getInstance() : rejected(refusal));
    delivery.settle();
    link.flow(1);
  }

  private void manage(Receiver link, Entity entity, Message request) {
    Connection connection = link.getSession().getConnection();
    if (tokens.allows(connection, address(link), TokenNode.LISTEN)) {
      links.used(
          connection, request.getApplicationProperties().getValue().get("associated-link-name"));
      management.handle(entity, quota(link), connection, request);
    } else {
      replies.fail(
          connection,
          request,
          ReplyLinks.UNAUTHORIZED,
          Refusal.NO_CLAIM.at(entity.path(), TokenNode.LISTEN));
    }
  }

  /** A request without a reply address, as the Python SDK sends it, is answered at the node. */
  private static Message request(String node, byte[] transfer) {
    Message request = MessageCodec.decode(transfer);
    if (request.getReplyTo() == null) {
      request.setReplyTo(node);
    }
    return request;
  }

  private static Rejected rejected(ErrorCondition error) {
    Rejected rejected = new Rejected();
    rejected.setError(error);
    return rejected;
  }

  private void settled(Sender link, Delivery delivery) {
    Attached attached = receivers.get(link);
    DeliveryState state = delivery.getRemoteState();
    boolean givenUp = delivery.getLocalState() instanceof Rejected && delivery.remotelySettled();
    if (attached == null || state == null || delivery.isSettled() || givenUp) {
      return;
    }
    if (attached.entity().isThrottled() || quota(link).throttles()) {
      // Not settled, so that the client may say it again.
      delivery.disposition(rejected(Refusal.THROTTLED.at(address(link))));
      return;
    }
    UUID token = attached.entity().tokenOf((BrokeredMessage) delivery.getContext(), delivery);
    if (token == null) {
      delivery.disposition(rejected(Refusal.MESSAGE_LOCK_LOST.at(address(link))));
    } else {
      attached.entity().settle(token, Outcome.of(state));
      delivery.disposition(state);
    }
    delivery.settle();
  }

  private static String address(Link link) {
    String address =
        link instanceof Receiver
            ? link.getRemoteTarget() == null ? null : link.getRemoteTarget().getAddress()
            : link.getRemoteSource() == null ? null : link.getRemoteSource().getAddress();
    return address == null ? "" : Namespace.path(address);
  }

  private record Attached(Entity entity, ReceiverLink receiver) {}
}
