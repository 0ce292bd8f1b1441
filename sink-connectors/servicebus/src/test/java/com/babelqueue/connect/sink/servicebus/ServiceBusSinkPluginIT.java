package com.babelqueue.connect.sink.servicebus;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SinkPluginContract;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import org.junit.jupiter.api.Test;

/** Jar, example and secrets of the Azure Service Bus sink. */
class ServiceBusSinkPluginIT extends SinkPluginContract {
  ServiceBusSinkPluginIT() {
    super(
        19,
        "com/azure/identity/DefaultAzureCredentialBuilder.class",
        "com/microsoft/aad/msal4j/ManagedIdentityApplication.class",
        "com/azure/core/http/jdk/httpclient/JdkHttpClientProvider.class",
        "META-INF/services/com.azure.core.http.HttpClientProvider",
        "com/microsoft/azure/proton/transport/ws/impl/WebSocketImpl.class",
        "azure-messaging-servicebus.properties",
        "azure-identity.properties");
  }

  @Override
  protected TestBroker startBroker() {
    return ServiceBusTestBroker.on(ServiceBusEmulator.start());
  }

  @Test
  void messagesGetPropertiesAndTypedHeaders() throws Exception {
    assertThat(runExampleWithProperties().projection().toString())
        .contains("to=west", "reply_to=answers");
  }
}
