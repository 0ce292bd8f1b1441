package com.babelqueue.connect.broker.servicebus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.azure.core.amqp.exception.AmqpErrorCondition;
import com.azure.core.amqp.exception.AmqpException;
import com.azure.core.amqp.exception.SessionErrorContext;
import com.azure.core.credential.TokenRequestContext;
import com.azure.core.exception.ClientAuthenticationException;
import com.azure.core.http.HttpHeaders;
import com.azure.core.http.HttpPipelineBuilder;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.identity.ClientSecretCredential;
import com.azure.identity.ClientSecretCredentialBuilder;
import com.azure.identity.CredentialUnavailableException;
import com.azure.messaging.servicebus.ServiceBusErrorSource;
import com.azure.messaging.servicebus.ServiceBusException;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.servicebus.ServiceBusFailures.Undelivered;
import com.microsoft.aad.msal4j.MsalServiceException;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

class ServiceBusFailuresTest {
  private static final String ENTITIES = "the.entities";
  private static final String SESSIONS = "the.sessions";

  private final ServiceBusFailures failures =
      failures(
          Map.of(
              ServiceBusSettings.CONNECTION_STRING.key(),
              "Endpoint=sb://h/;SharedAccessKeyName=n;SharedAccessKey=k"));

  static Stream<Arguments> misconfigurations() {
    return Stream.of(
        Arguments.of(
            amqp(AmqpErrorCondition.UNAUTHORIZED_ACCESS, false),
            ServiceBusSettings.CONNECTION_STRING.key()),
        Arguments.of(amqp(AmqpErrorCondition.NOT_FOUND, false), ENTITIES),
        Arguments.of(new UnsupportedOperationException("sessions are required"), SESSIONS),
        Arguments.of(new UnsupportedOperationException("auto-forwarding enabled"), ENTITIES),
        Arguments.of(
            new ClientAuthenticationException("refused", null, entra(401)),
            ServiceBusSettings.CONNECTION_STRING.key()),
        Arguments.of(
            new IOException(new CertificateException("unknown")),
            ServiceBusSettings.CONNECTION_STRING.key()));
  }

  @ParameterizedTest
  @MethodSource("misconfigurations")
  void whatAPersonHasToCureNamesTheKey(Throwable failure, String setting) {
    BrokerException judged = failures.of("receiving from orders", wrapped(failure));

    assertThat(judged.isRetriable()).isFalse();
    assertThat(judged.setting()).isEqualTo(setting);
    assertThat(judged).hasMessageContaining("receiving from orders");
  }

  @ParameterizedTest
  @EnumSource(
      value = AmqpErrorCondition.class,
      names = {
        "SERVER_BUSY_ERROR",
        "TIMEOUT_ERROR",
        "PROTON_IO",
        "CONNECTION_FORCED",
        "LINK_DETACH_FORCED",
        "RESOURCE_LIMIT_EXCEEDED",
        "ENTITY_DISABLED_ERROR",
        "INTERNAL_ERROR",
        "SESSION_CANNOT_BE_LOCKED"
      })
  void whatPassesByItselfIsAnOutage(AmqpErrorCondition condition) {
    assertThat(failures.of("receiving", wrapped(amqp(condition, true))).isRetriable()).isTrue();
  }

  @Test
  void otherFailuresAreOutages() {
    assertThat(failures.of("receiving", new TimeoutException()).isRetriable()).isTrue();
    assertThat(failures.of("receiving", new IllegalStateException("closed")).isRetriable())
        .isTrue();
    assertThat(failures.of("x", amqp(AmqpErrorCondition.NOT_FOUND, true)).isRetriable()).isTrue();
    assertThat(failures.of("receiving", wrapped(new UnknownHostException("h"))))
        .hasMessageContaining("host name is unknown")
        .hasMessageContaining(ServiceBusSettings.CONNECTION_STRING.key());
  }

  /** The machine's own service for managed identities is silent, or Entra has too much to do. */
  @Test
  void credentialsThatNobodyHandsOutNowAreAnOutage() {
    assertThat(failures.of("receiving", new CredentialUnavailableException("x")).isRetriable())
        .isTrue();
    for (Throwable cause : List.of(new TimeoutException(), entra(429), entra(503))) {
      assertThat(
              failures
                  .of("receiving", new ClientAuthenticationException("x", null, cause))
                  .isRetriable())
          .as("%s", cause)
          .isTrue();
    }
  }

  /** An answer of Microsoft Entra. */
  private static MsalServiceException entra(int status) {
    return new MsalServiceException("no", "invalid_client") {
      private static final long serialVersionUID = 1L;

      @Override
      public Integer statusCode() {
        return status;
      }
    };
  }

  /** Most of the time it has run out. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "servicebus.namespace",
        "servicebus.client.secret",
        "servicebus.client.certificate.location"
      })
  void whatProvesTheLoginIsToBlameWhereItIsASetting(String key) {
    Map<String, String> props = new HashMap<>(Map.of(key, "x"));
    props.put(ServiceBusSettings.NAMESPACE.key(), "h");

    assertThat(
            failures(props)
                .of("receiving", new ClientAuthenticationException("none", null, entra(400)))
                .setting())
        .isEqualTo(key);
  }

  @ParameterizedTest
  @EnumSource(
      value = AmqpErrorCondition.class,
      names = {"MESSAGE_LOCK_LOST", "MESSAGE_NOT_FOUND", "SESSION_LOCK_LOST"})
  void aLostLockIsTheMessagesOwn(AmqpErrorCondition condition) {
    assertThat(ServiceBusFailures.ofMessage(wrapped(amqp(condition, false))))
        .contains(condition.name());
  }

  @Test
  void anythingElseIsNot() {
    assertThat(ServiceBusFailures.ofMessage(wrapped(amqp(AmqpErrorCondition.PROTON_IO, true))))
        .isEmpty();
    assertThat(ServiceBusFailures.ofMessage(new TimeoutException())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "LINK_PAYLOAD_SIZE_EXCEEDED, TOO_LARGE",
    "ARGUMENT_ERROR, INVALID",
    "ARGUMENT_OUT_OF_RANGE_ERROR, INVALID",
    "RESOURCE_LIMIT_EXCEEDED, FULL",
    "ENTITY_DISABLED_ERROR, DISABLED",
    "NOT_FOUND, NO_ENTITY",
    "SERVER_BUSY_ERROR, BUSY",
    "TIMEOUT_ERROR, LOST",
    "LINK_DETACH_FORCED, LOST",
    "OPERATION_CANCELLED, LOST",
    "UNAUTHORIZED_ACCESS, LOST"
  })
  void anAnswerToASendSaysWhatBecameOfIt(AmqpErrorCondition condition, Undelivered expected) {
    assertThat(ServiceBusFailures.undelivered(wrapped(amqp(condition, false)))).isEqualTo(expected);
  }

  @Test
  void whatIsNoAnswerSaysNothingAboutAMessage() {
    assertThat(ServiceBusFailures.undelivered(wrapped(new UnsupportedOperationException("no"))))
        .isEqualTo(Undelivered.NOT_ALLOWED);
    assertThat(ServiceBusFailures.undelivered(wrapped(new IllegalArgumentException("no text"))))
        .isEqualTo(Undelivered.INVALID);
    assertThat(ServiceBusFailures.undelivered(wrapped(amqp(AmqpErrorCondition.NOT_FOUND, true))))
        .isEqualTo(Undelivered.UNAVAILABLE);
    assertThat(ServiceBusFailures.undelivered(wrapped(new AmqpException(false, "no", null))))
        .isEqualTo(Undelivered.LOST);
    assertThat(ServiceBusFailures.undelivered(new IllegalStateException("closed")))
        .isEqualTo(Undelivered.LOST);
  }

  /** Azure's texts end with the entity's name. */
  @Test
  void aWordInTheNameOfAQueueDecidesNothing() {
    String tracking = " TrackingId:1, SystemTracker:shop:Queue:claims-SessionId";
    Throwable forwards = new UnsupportedOperationException("auto-forwarding enabled." + tracking);
    Throwable badKey =
        new AmqpException(
            false,
            AmqpErrorCondition.UNAUTHORIZED_ACCESS,
            "InvalidSignature." + tracking,
            new SessionErrorContext("shop", "$cbs"));

    assertThat(failures.of("reading sessions", forwards).setting()).isEqualTo(ENTITIES);
    assertThat(ServiceBusFailures.namesMissingSession(forwards)).isFalse();
    assertThat(failures.of("reading claims", badKey).isOfPlace()).isFalse();
  }

  @Test
  void theLinkThatFailedDecidesWhateverTheWording() {
    Throwable refused =
        new AmqpException(
            false,
            AmqpErrorCondition.UNAUTHORIZED_ACCESS,
            "no",
            new SessionErrorContext("shop", "orders"));

    assertThat(ServiceBusFailures.undelivered(refused)).isEqualTo(Undelivered.FORBIDDEN);
    assertThat(failures.ofReceiver("receiving", new UnsupportedOperationException("no")).setting())
        .isEqualTo(SESSIONS);
  }

  /** As reported in azure-sdk-for-python issues 738 and 21955. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "The SessionId was not set on a message | true",
        "distinct SessionId, PartitionKey, or MessageId  is not supported | false"
      })
  void whereNoProbeCanTellTheWordingSaysThatASessionIsMissing(String text, boolean missing) {
    assertThat(
            ServiceBusFailures.namesMissingSession(
                wrapped(new UnsupportedOperationException(text))))
        .isEqualTo(missing);
  }

  private static AmqpException amqp(AmqpErrorCondition condition, boolean passing) {
    return new AmqpException(passing, condition, "said " + condition, null);
  }

  private static Throwable wrapped(Throwable failure) {
    return new IllegalStateException(
        new ServiceBusException(failure, ServiceBusErrorSource.RECEIVE));
  }

  private static ServiceBusFailures failures(Map<String, String> props) {
    return new ServiceBusFailures(
        new ServiceBusSettings(
            new AbstractConfig(ServiceBusSettings.define(new ConfigDef()), props)),
        ENTITIES,
        SESSIONS);
  }

  /** The real credential, whose HTTP client is answered here and opens no connection. */
  @ParameterizedTest
  @CsvSource({"401,false", "429,true"})
  void judgesWhatTheCredentialOfAClientSecretThrows(int status, boolean retriable) {
    ClientSecretCredential credential =
        new ClientSecretCredentialBuilder()
            .tenantId("tenant")
            .clientId("client-" + status)
            .clientSecret("old")
            .authorityHost("https://localhost:1")
            .disableInstanceDiscovery()
            .pipeline(
                new HttpPipelineBuilder()
                    .httpClient(request -> Mono.just(new Refusal(request, status)))
                    .build())
            .build();
    assertThatThrownBy(() ->
            credential
                .getToken(new TokenRequestContext().addScopes("scope/.default"))
                .block(Duration.ofMinutes(1)))
        .satisfies(thrown ->
            assertThat(failures.of("receiving", thrown).isRetriable()).isEqualTo(retriable));
  }

  private static final class Refusal extends HttpResponse {
    private static final String BODY =
        "{\"error\":\"invalid_client\",\"error_description\":\"AADSTS7000215\"}";
    private final int status;

    Refusal(HttpRequest request, int status) {
      super(request);
      this.status = status;
    }

    @Override
    public int getStatusCode() {
      return status;
    }

    @Override
    @SuppressWarnings("deprecation")
    public String getHeaderValue(String name) {
      return null;
    }

    @Override
    public HttpHeaders getHeaders() {
      return new HttpHeaders();
    }

    @Override
    public Flux<ByteBuffer> getBody() {
      return getBodyAsByteArray().map(ByteBuffer::wrap).flux();
    }

    @Override
    public Mono<byte[]> getBodyAsByteArray() {
      return Mono.just(BODY.getBytes(UTF_8));
    }

    @Override
    public Mono<String> getBodyAsString() {
      return Mono.just(BODY);
    }

    @Override
    public Mono<String> getBodyAsString(Charset charset) {
      return getBodyAsString();
    }
  }
}
