package com.babelqueue.connect.source.pulsar;

import static org.assertj.core.api.Assertions.assertThatCode;

import com.babelqueue.connect.harness.PluginJar;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.Security;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.runtime.isolation.PluginClassLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two copies of Pulsar's client in one worker, as with the source and the sink. */
class TwoPluginsIT {
  @Test
  void bothCanUseAnEcKey(@TempDir Path folder) throws Exception {
    // The client of other tests may have registered its provider; it no longer needs that.
    Security.removeProvider("BC");
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    String encoded =
        Base64.getMimeEncoder()
            .encodeToString(generator.generateKeyPair().getPublic().getEncoded());
    Path key =
        Files.writeString(
            folder.resolve("key.pem"),
            "-----BEGIN PUBLIC KEY-----\n" + encoded + "\n-----END PUBLIC KEY-----\n");
    URL jar = PluginJar.underTest().toUri().toURL();
    ClassLoader worker = TwoPluginsIT.class.getClassLoader();

    try (PluginClassLoader first = new PluginClassLoader(jar, new URL[] {jar}, worker);
        PluginClassLoader second = new PluginClassLoader(jar, new URL[] {jar}, worker)) {
      encryptDataKey(first, key);

      assertThatCode(() -> encryptDataKey(second, key)).doesNotThrowAnyException();
    }
  }

  private static void encryptDataKey(ClassLoader plugin, Path key) throws Exception {
    String name = "pulsar.encryption.keys";
    AbstractConfig config =
        new AbstractConfig(
            new ConfigDef().define(name, ConfigDef.Type.LIST, ConfigDef.Importance.LOW, ""),
            Map.of(name, "orders=" + key));
    Class<?> keyFiles = plugin.loadClass("com.babelqueue.connect.broker.pulsar.EncryptionKeys");
    Object keys =
        keyFiles.getConstructors()[0].newInstance(config, keyFiles.getField("PUBLIC").get(null));
    keyFiles.getMethod("load").invoke(keys);

    Class<?> crypto = plugin.loadClass("org.apache.pulsar.client.impl.crypto.MessageCryptoBc");
    Class<?> reader = plugin.loadClass("org.apache.pulsar.client.api.CryptoKeyReader");
    crypto
        .getMethod("addPublicKeyCipher", Set.class, reader)
        .invoke(
            crypto.getConstructor(String.class, boolean.class).newInstance("test", true),
            Set.of("orders"),
            keys);
  }
}
