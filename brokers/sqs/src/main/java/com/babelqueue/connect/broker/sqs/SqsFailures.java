package com.babelqueue.connect.broker.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.broker.tls.TlsFault;
import java.net.HttpURLConnection;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.retry.RetryUtils;
import software.amazon.awssdk.services.sts.model.StsException;

/**
 * Classifies SQS and STS failures as outages or as misconfigurations of a named setting.
 *
 * <p>Throttling, 5xx responses and connection failures (except TLS faults) are outages. Most other
 * responses blame a setting, since a retry would be refused too. An unknown host is an outage,
 * because a DNS failure looks the same; its message names the keys that hold the address.
 *
 * <p>AWS echoes the signed headers, including the session token, when it refuses a signature. So
 * neither the text nor the exception of such a response is passed on. Thread-safe.
 */
public final class SqsFailures {
  private static final Set<String> MISSING_QUEUE =
      Set.of(
          "QueueDoesNotExist",
          "AWS.SimpleQueueService.NonExistentQueue",
          "AWS.SimpleQueueService.QueueDeletedRecently");

  /**
   * The error codes that affect only one queue, as when an encrypted queue is accessed without TLS.
   */
  private static final Set<String> UNFIT_QUEUE =
      Set.of(
          "InvalidAddress",
          "InvalidSecurity",
          "UnsupportedOperation",
          "AWS.SimpleQueueService.UnsupportedOperation");

  private static final Set<String> UNKNOWN_KEY =
      Set.of("InvalidClientTokenId", "UnrecognizedClientException", "InvalidAccessKeyId");
  private static final Set<String> BAD_SIGNATURE =
      Set.of(
          "SignatureDoesNotMatch",
          "IncompleteSignature",
          "IncompleteSignatureException",
          "InvalidSignatureException");
  private static final Set<String> BAD_TOKEN =
      Set.of("ExpiredToken", "ExpiredTokenException", "InvalidToken", "TokenRefreshRequired");
  private static final Set<String> DENIED =
      Set.of(
          "AccessDenied",
          "AccessDeniedException",
          "AWS.SimpleQueueService.AccessDenied",
          "OptInRequired",
          "MissingAuthenticationToken",
          "MissingAuthenticationTokenException");

  /** The 4xx codes that mean throttling, in addition to those that the SDK knows. */
  private static final Set<String> THROTTLED =
      Set.of("OverLimit", "RequestThrottled", "KmsThrottled", "KMS.ThrottlingException");

  /** The other error codes that are transient. */
  private static final Set<String> TRANSIENT = Set.of("RequestExpired", "RequestTimeTooSkewed");

  /** The error codes for invalid content in a call, which a retry does not fix. */
  private static final Set<String> CONTENT =
      Set.of(
          "BatchRequestTooLong",
          "AWS.SimpleQueueService.BatchRequestTooLong",
          "InvalidAttributeValue",
          "InvalidMessageContents",
          "InvalidParameterValue",
          "InvalidParameterValueException",
          "MessageTooLong",
          "MissingParameter");

  private static final String NO_CODE = "HTTP status ";

  private final SqsSettings settings;
  private final String queueSetting;

  /**
   * Creates the failure classifier for one connector.
   *
   * @param settings determine which credentials are in use, and so which key to blame
   * @param queueSetting the key that names the queues
   */
  public SqsFailures(SqsSettings settings, String queueSetting) {
    this.settings = settings;
    this.queueSetting = queueSetting;
  }

  /**
   * Classifies a failure.
   *
   * @param attempted the operation and its queue, as the subject of a sentence, such as {@code
   *     "receiving from queue orders"}
   * @param failure the SDK's exception
   */
  public BrokerException of(String attempted, SdkException failure) {
    AwsServiceException response = cause(failure, AwsServiceException.class);
    return response == null ? noResponse(attempted, failure) : judge(attempted, response);
  }

  /**
   * Returns the outage for a call that timed out. The message does not blame the endpoint, since
   * the queue lookup has already succeeded.
   *
   * @param limits the settings that would give the call more time
   */
  public static BrokerException timedOut(String attempted, String limits, SdkException failure) {
    return BrokerException.outage(
        attempted + " timed out; check the network and the worker's load, or raise " + limits,
        failure);
  }

  /** Whether the error code of a call or batch entry means throttling. */
  public static boolean isThrottling(String code) {
    return THROTTLED.contains(code) || RetryUtils.isThrottlingException(withCode(code));
  }

  /**
   * Whether the error code of a call or batch entry means throttling or a KMS key problem. Neither
   * is the message's fault, even if SQS sets SenderFault.
   */
  public static boolean isOfQueue(String code) {
    return isThrottling(code) || code.toLowerCase(Locale.ROOT).startsWith("kms");
  }

  private static AwsServiceException withCode(String code) {
    return AwsServiceException.builder()
        .awsErrorDetails(AwsErrorDetails.builder().errorCode(code).build())
        .build();
  }

  /**
   * Returns SQS's error code if the call was throttled.
   *
   * @return null for any other failure
   */
  public static @Nullable String throttling(SdkException failure) {
    return matchingCode(failure, SqsFailures::isThrottling);
  }

  public static boolean isMissingQueue(SdkException failure) {
    return matchingCode(failure, MISSING_QUEUE::contains) != null;
  }

  /**
   * Returns SQS's error code if it refused a call for the content of its messages.
   *
   * @return null for any other failure
   */
  public static @Nullable String contentFault(SdkException failure) {
    return matchingCode(failure, CONTENT::contains);
  }

  /** Whether SQS authenticated the caller but denied this operation. */
  public static boolean isDenied(SdkException failure) {
    return matchingCode(failure, DENIED::contains) != null;
  }

  /** Returns the error code of SQS's response if it matches; otherwise null. */
  private static @Nullable String matchingCode(SdkException failure, Predicate<String> codes) {
    AwsServiceException response = cause(failure, AwsServiceException.class);
    return response != null && codes.test(code(response)) ? code(response) : null;
  }

  private BrokerException noResponse(String attempted, SdkException failure) {
    if (cause(failure, UnknownHostException.class) != null) {
      return BrokerException.outage(
          attempted
              + " failed: the host name is unknown; check "
              + SqsSettings.ENDPOINT
              + " and "
              + SqsSettings.REGION,
          failure);
    }
    Optional<TlsFault> tls = TlsFault.in(failure);
    if (tls.isPresent()) {
      return BrokerException.misconfigured(
          SqsSettings.ENDPOINT.key(),
          attempted
              + " failed: "
              + tls.get().describe()
              + (tls.get().kind() == TlsFault.Kind.NO_TLS ? endpointAdvice() : ""),
          failure);
    }
    return BrokerException.outage(
        attempted + " failed: " + failure.getMessage() + endpointAdvice(), failure);
  }

  /**
   * Returns advice that names every configured endpoint, since the SDK does not say whether SQS or
   * STS failed.
   */
  private String endpointAdvice() {
    List<String> given = new ArrayList<>();
    settings.endpoint().ifPresent(url -> given.add(SqsSettings.ENDPOINT.key()));
    settings.stsEndpoint().ifPresent(url -> given.add(SqsSettings.STS_ENDPOINT.key()));
    return given.isEmpty() ? "" : "; check the scheme and port of " + String.join(" and ", given);
  }

  private BrokerException judge(String attempted, AwsServiceException response) {
    String code = code(response);
    String message = attempted + " failed: " + code;
    if (response.statusCode() == HttpURLConnection.HTTP_PROXY_AUTH) {
      message +=
          "; the worker's proxy refused the authentication, so check http.proxyUser and http.proxyPassword, or the user in HTTP_PROXY";
    }
    if (BAD_SIGNATURE.contains(code)) {
      settings.credentialMemory().forget();
      return BrokerException.misconfigured(
          credentialSetting(SqsSettings.SECRET_ACCESS_KEY.key()), message, null);
    }
    if (isTransient(code, response)) {
      return BrokerException.outage(message, response);
    }
    settings.credentialMemory().forget();
    if (BAD_TOKEN.contains(code)) {
      return settings.sessionToken().isPresent()
          ? BrokerException.misconfigured(SqsSettings.SESSION_TOKEN.key(), message, response)
          : BrokerException.outage(message, response);
    }
    if (MISSING_QUEUE.contains(code)) {
      return BrokerException.unusable(
          queueSetting,
          message
              + detail(response)
              + "; check the queue's name and region, and that the credentials have permission to use the queue",
          response);
    }
    String setting = settingAtFault(code, response);
    // Throttling was handled above, so isOfQueue means a KMS error here. An AccessDenied error
    // concerns KMS if it names an action such as kms:Decrypt.
    if (isOfQueue(code) || (DENIED.contains(code) && detail(response).contains(" kms:"))) {
      return BrokerException.unusable(
              setting,
              message
                  + detail(response)
                  + "; check that the queue's KMS key is enabled, and grant kms:Decrypt on the key, for a sink also kms:GenerateDataKey",
              response)
          .onlyWithMessages();
    }
    boolean ofQueue =
        UNFIT_QUEUE.contains(code)
            || (DENIED.contains(code) && !(response instanceof StsException));
    return ofQueue
        ? BrokerException.unusable(setting, message + detail(response), response)
        : BrokerException.misconfigured(setting, message + detail(response), response);
  }

  private static boolean isTransient(String code, AwsServiceException response) {
    return TRANSIENT.contains(code)
        || THROTTLED.contains(code)
        || RetryUtils.isThrottlingException(response)
        || response.statusCode() >= 500
        || response.statusCode() == 408;
  }

  private String settingAtFault(String code, AwsServiceException response) {

    if (UNKNOWN_KEY.contains(code)) {
      return credentialSetting(SqsSettings.ACCESS_KEY_ID.key());
    }
    if (response instanceof StsException) {
      return code.startsWith(NO_CODE) && settings.stsEndpoint().isPresent()
          ? SqsSettings.STS_ENDPOINT.key()
          : SqsSettings.ROLE_ARN.key();
    }
    if (DENIED.contains(code) || response.statusCode() == 401 || response.statusCode() == 403) {
      return settings.roleArn().isPresent()
          ? SqsSettings.ROLE_ARN.key()
          : SqsSettings.ACCESS_KEY_ID.key();
    }
    // SQS gives every error a code, so a response without a code is from another server.
    return code.startsWith(NO_CODE) ? SqsSettings.ENDPOINT.key() : queueSetting;
  }

  /**
   * Returns the given setting if static credentials are in use, otherwise {@code
   * sqs.access.key.id}.
   */
  private String credentialSetting(String key) {
    return settings.accessKeyId().isPresent() ? key : SqsSettings.ACCESS_KEY_ID.key();
  }

  private static String code(AwsServiceException response) {
    String code =
        response.awsErrorDetails() == null ? null : response.awsErrorDetails().errorCode();
    return code == null || code.isBlank() ? NO_CODE + response.statusCode() : code;
  }

  private static String detail(AwsServiceException response) {
    String text =
        response.awsErrorDetails() == null ? null : response.awsErrorDetails().errorMessage();
    return text == null || text.isBlank() ? "" : " (" + text.strip() + ")";
  }

  /** The first cause of the given type, the exception itself included; null when there is none. */
  private static <T extends Throwable> @Nullable T cause(Throwable from, Class<T> type) {
    return Causes.find(from, type).orElse(null);
  }
}
