package com.babelqueue.connect.broker.oauth;

import com.babelqueue.connect.broker.address.HttpAddress;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.config.Setting;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.types.Password;

/** The settings of an {@link OAuth2Login}, under a broker's prefix. Immutable. */
public final class OAuth2Settings {
  public final Setting<String> endpoint;

  public final Setting<String> clientId;

  final Setting<Password> clientSecret;
  final Setting<String> scope;
  final Setting<String> audience;

  /** The key of the broker's setting whose value {@code oauth2} turns these settings on. */
  final String login;

  /** Creates the settings under a prefix, which includes its trailing dot. */
  public OAuth2Settings(String prefix) {
    login = prefix + "login";
    endpoint =
        Setting.text(
                prefix + "oauth2.token.endpoint.url",
                null,
                ValueCheck.ofText("http or https URL", HttpAddress::parse))
            .medium("Token endpoint", "The URL of the identity provider's OAuth 2 token endpoint.");
    clientId =
        Setting.text(prefix + "oauth2.client.id")
            .medium("Client id", "The OAuth 2 client id (client credentials grant).");
    clientSecret =
        Setting.secret(prefix + "oauth2.client.secret")
            .medium("Client secret", "The OAuth 2 client secret.");
    scope =
        Setting.text(prefix + "oauth2.scope")
            .medium("Scope", "The OAuth 2 scopes to request, separated by spaces.");
    audience =
        Setting.text(prefix + "oauth2.audience")
            .medium(
                "Audience",
                "The OAuth 2 audience to request, if the identity provider requires one.");
  }

  public void define(ConfigDef def) {
    new ConfigSection(def, "OAuth 2")
        .addWith(Map.of(login, "oauth2"), endpoint, clientId, clientSecret, scope, audience);
  }
}
