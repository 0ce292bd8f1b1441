package com.babelqueue.connect.broker.pulsar.internal;

import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.pulsar.client.api.CryptoKeyReader;
import org.apache.pulsar.client.impl.crypto.MessageCryptoBc;
import org.apache.pulsar.common.api.proto.MessageMetadata;

/**
 * The client's decryption, extended to remove the encryption keys from a decrypted message's
 * metadata. Otherwise decrypted and still encrypted messages would look alike.
 */
public final class Decryption extends MessageCryptoBc {
  public Decryption() {
    super("source", false);
  }

  @Override
  public boolean decrypt(
      Supplier<MessageMetadata> metadata,
      ByteBuffer payload,
      ByteBuffer decrypted,
      CryptoKeyReader keys) {
    // Treat an undecodable payload as still encrypted; otherwise the client would discard it.
    boolean done =
        super.decrypt(metadata, payload, decrypted, keys)
            && EntryCheck.decodes(metadata.get(), decrypted);
    if (done) {
      metadata.get().clearEncryptionKeys();
    }
    return done;
  }
}
