package com.babelqueue.connect.sink.servicebus;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateFactory;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.time.Instant;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stands in for Microsoft Entra and a machine's identity endpoint, with tokens that the emulator
 * takes. Any thread.
 */
final class TokenEndpoint {
  static final String FEDERATED_TOKEN = "dummy-federated-token";
  static final String ASSIGNED_IDENTITY = "assigned-identity";

  /** Clients cache no token with less than five minutes left, so each connection asks again. */
  private static final int LIFE_SECONDS = 280;

  /** The client secret that is valid now. */
  volatile String secret = "dummy-first-secret";

  private final PublicKey registered;

  record Reply(int status, String json) {}

  TokenEndpoint(Path certificate) throws IOException, GeneralSecurityException {
    try (InputStream in = Files.newInputStream(certificate)) {
      registered = CertificateFactory.getInstance("X.509").generateCertificate(in).getPublicKey();
    }
  }

  Reply ofApplication(String form) throws GeneralSecurityException {
    if (field(form, "client_id").equals("stranger")) {
      return refusal(400, "unauthorized_client", "AADSTS700016: no such application");
    }
    String assertion = field(form, "client_assertion");
    if (field(form, "client_secret").equals(secret)
        || assertion.equals(FEDERATED_TOKEN)
        || isSigned(assertion)) {
      return token();
    }
    return refusal(
        401,
        "invalid_client",
        assertion.isEmpty() ? "AADSTS7000215: wrong secret" : "AADSTS700027: wrong assertion");
  }

  Reply ofMachine(String request) {
    return field(request, "client_id").equals(ASSIGNED_IDENTITY)
        ? token()
        : refusal(400, "invalid_request", "Identity not found");
  }

  private boolean isSigned(String jwt) throws GeneralSecurityException {
    String[] parts = jwt.split("\\.", -1);
    if (parts.length != 3) {
      return false;
    }
    Signature signature = Signature.getInstance("SHA256withRSA");
    if (new String(Base64.getUrlDecoder().decode(parts[0]), UTF_8).contains("PS256")) {
      signature = Signature.getInstance("RSASSA-PSS");
      signature.setParameter(
          new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
    }
    signature.initVerify(registered);
    signature.update((parts[0] + "." + parts[1]).getBytes(UTF_8));
    try {
      return signature.verify(Base64.getUrlDecoder().decode(parts[2]));
    } catch (SignatureException e) {
      return false;
    }
  }

  private static Reply token() {
    long end = Instant.now().getEpochSecond() + LIFE_SECONDS;
    return new Reply(
        200,
        "{\"token_type\":\"Bearer\",\"access_token\":\"skn=%s&se=%d\",\"expires_in\":%d,\"expires_on\":\"%d\"}"
            .formatted(ServiceBusEmulator.KEY_NAME, end, LIFE_SECONDS, end));
  }

  private static Reply refusal(int status, String error, String description) {
    return new Reply(
        status, "{\"error\":\"%s\",\"error_description\":\"%s\"}".formatted(error, description));
  }

  private static String field(String form, String name) {
    Matcher field = Pattern.compile("\\b" + name + "=([^& ]*)").matcher(form);
    return field.find() ? field.group(1) : "";
  }
}
