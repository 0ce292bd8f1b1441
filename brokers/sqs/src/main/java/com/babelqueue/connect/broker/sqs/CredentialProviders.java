package com.babelqueue.connect.broker.sqs;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleCredentialsProvider;

/** Creates the AWS credentials providers from the settings. Stateless. */
final class CredentialProviders {
  private CredentialProviders() {}

  /** Returns a provider of the configured access key, or else the default chain. */
  static AwsCredentialsProvider base(SqsSettings settings) {
    if (settings.accessKeyId().isEmpty()) {
      return DefaultCredentialsProvider.builder().build();
    }
    String id = settings.accessKeyId().get();
    String secret = settings.secretAccessKey().orElse("");
    return StaticCredentialsProvider.create(
        settings.sessionToken().isPresent()
            ? AwsSessionCredentials.create(id, secret, settings.sessionToken().get())
            : AwsBasicCredentials.create(id, secret));
  }

  static AwsCredentialsProvider ofRole(SqsSettings settings, StsClient sts) {
    return StsAssumeRoleCredentialsProvider.builder()
        .stsClient(sts)
        .refreshRequest(request ->
            request
                .roleArn(settings.roleArn().orElseThrow())
                .roleSessionName(settings.roleSessionName())
                .durationSeconds(settings.roleSeconds())
                .externalId(settings.roleExternalId().orElse(null)))
        .build();
  }
}
