package com.babelqueue.connect.testbroker.artemis;

import com.babelqueue.connect.harness.HarnessException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.management.ManagementHelper;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;

/**
 * A broker plugin that rewrites management responses to those of Artemis 2.19. The broker routes a
 * response on the thread that took its request.
 */
final class OldManagement implements ActiveMQServerPlugin {
  private static final ThreadLocal<Message> REQUEST = new ThreadLocal<>();

  /** One more operation that the broker lacks; empty for none. */
  private final String lacking;

  OldManagement(String lacking) {
    this.lacking = lacking;
  }

  @Override
  public void beforeSend(
      ServerSession session, Transaction tx, Message message, boolean direct, boolean noCreation) {
    REQUEST.set(message);
  }

  @Override
  public void beforeMessageRoute(
      Message message, RoutingContext context, boolean direct, boolean rejectDuplicates) {
    if (ManagementHelper.isOperationResult(message)) {
      try {
        rewrite(REQUEST.get().toCore(), (CoreMessage) message);
      } catch (Exception e) {
        throw new HarnessException("cannot rewrite a management response", e);
      }
    }
  }

  private void rewrite(Message asked, CoreMessage response) throws Exception {
    String operation = asked.getStringProperty(ManagementHelper.HDR_OPERATION_NAME);
    if ("getAcceptorsAsJSON".equals(operation) || lacking.equals(operation)) {
      respond(response, false, "AMQ229069: no operation " + operation);
    } else if ("listQueues".equals(operation)) {
      if ("".equals(ManagementHelper.retrieveOperationParameters(asked)[0])) {
        respond(response, false, "Nothing to read");
      } else {
        respond(
            response,
            true,
            result(response).replaceAll(",\"(internalQueue|autoDelete)\":[^,}]*", ""));
      }
    } else if ("getAddressSettingsAsJSON".equals(operation)) {
      respond(response, true, result(response).replace("\"deadLetterAddress\"", "\"DLA\""));
    }
  }

  private static String result(CoreMessage response) throws Exception {
    return (String) ManagementHelper.getResult(response, String.class);
  }

  private static void respond(CoreMessage response, boolean succeeded, String result)
      throws Exception {
    response.getBodyBuffer().clear();
    ManagementHelper.storeResult(response, result);
    response.putBooleanProperty(ManagementHelper.HDR_OPERATION_SUCCEEDED, succeeded);
  }
}
