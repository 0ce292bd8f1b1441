package com.babelqueue.connect.broker.pulsar.internal;

import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.pulsar.client.api.CryptoKeyReader;
import org.apache.pulsar.client.impl.crypto.MessageCryptoBc;
import org.apache.pulsar.common.api.proto.MessageMetadata;

/**
 * The client's decryption, extended to clear the encryption keys of a decrypted message. Otherwise
 * the client does not reveal whether a message was decrypted.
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
    // A payload that does not match its metadata stays encrypted, since the client would discard
    // it.
    boolean done =
        super.decrypt(metadata, payload, decrypted, keys)
            && EntryCheck.decodes(metadata.get(), decrypted);
    if (done) {
      metadata.get().clearEncryptionKeys();
    }
    return done;
  }
}
