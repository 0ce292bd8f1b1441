package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.contract.SourcePluginContract;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;

/** Jar, example and secrets of the Azure Service Bus source. */
class ServiceBusSourcePluginIT extends SourcePluginContract {
  ServiceBusSourcePluginIT() {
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
}
