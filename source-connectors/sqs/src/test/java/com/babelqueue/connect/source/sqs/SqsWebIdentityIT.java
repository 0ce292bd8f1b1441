package com.babelqueue.connect.source.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/**
 * A pod on EKS has a token in a file, and trades it for credentials at STS. The SDK finds the
 * classes for that by name, so this needs the plugin jar.
 */
@DisabledIfEnvironmentVariable(named = "AWS_ACCESS_KEY_ID", matches = ".+")
@SystemTest
class SqsWebIdentityIT {
  @Test
  void aSourceWithoutKeysLogsInWithThePodsToken(@TempDir Path folder) throws Exception {
    try (ConnectFixture<SqsTestBroker> fixture = ConnectFixture.start(SqsTestBroker.startMoto());
        TcpProxy sts = TcpProxy.to(fixture.broker().address())) {
      // The properties for the variables that EKS sets; no other place has credentials.
      Map<String, String> pod =
          Map.of(
              "aws.webIdentityTokenFile",
              Files.writeString(folder.resolve("token"), "a-token").toString(),
              "aws.roleArn",
              "arn:aws:iam::123456789012:role/bridge",
              "aws.region",
              SqsTestBroker.REGION,
              "aws.endpointUrlSts",
              "http://127.0.0.1:" + sts.port(),
              "aws.disableEc2Metadata",
              "true",
              "aws.configFile",
              folder.resolve("none").toString(),
              "aws.sharedCredentialsFile",
              folder.resolve("none").toString());
      fixture.broker().createQueue("orders");
      fixture.broker().send("orders", List.of(Envelopes.of(1)));
      Map<String, String> source =
          ConnectFixture.sourceSettings(fixture.broker(), "orders", "orders");
      source.keySet().removeAll(List.of("sqs.access.key.id", "sqs.secret.access.key"));
      pod.forEach(System::setProperty);
      try {
        fixture.rest().put("orders", source);

        assertThat(fixture.records("orders", 1).getFirst().value())
            .asString(UTF_8)
            .isEqualTo(Envelopes.of(1));
        assertThat(sts.posts()).isPositive();
        fixture.rest().delete("orders");
      } finally {
        pod.keySet().forEach(System::clearProperty);
      }
    }
  }
}
