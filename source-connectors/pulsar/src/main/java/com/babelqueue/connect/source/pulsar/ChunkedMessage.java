package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.pulsar.internal.EntryNote;
import com.babelqueue.connect.source.Delivery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.pulsar.client.api.MessageId;
import org.jspecify.annotations.Nullable;

/** The chunks of one message that have arrived so far. Guarded by the receiver's lock. */
final class ChunkedMessage {

  /** See {@link AckHandle#source}. */
  final String source;

  private final int count;
  private final long declaredSize;
  private final DeliveryReader reader;
  private final NavigableMap<Integer, Chunk> chunks = new TreeMap<>();

  /** The size of all chunks, whether in memory or not. */
  private long bytes;

  private boolean inMemory = true;

  /** The latest chunk's arrival time on {@link ChunkAssembler}'s clock. */
  long progressAt;

  /**
   * @param note the chunking metadata of any of the message's chunks
   */
  ChunkedMessage(String source, EntryNote note, DeliveryReader reader) {
    this.source = source;
    this.count = note.chunkCount();
    this.declaredSize = Math.max(note.joinedSize(), note.uncompressedSize());
    this.reader = reader;
  }

  /**
   * Adds a chunk. Chunks may repeat and arrive in any order.
   *
   * @return chunks that turn out to belong to an abandoned message: a producer that restarts under
   *     its old name reuses chunk UUIDs
   */
  List<Delivery> add(int index, Taken taken) {
    MessageId id = taken.message().getMessageId();
    Chunk known = chunks.get(index);
    if (known != null && (known.ids.contains(id) || known.mayEqual(taken))) {
      if (!known.ids.contains(id)) {
        known.ids.add(id);
      }
      return List.of();
    }
    if (known != null && known.isStoredAfter(id)) {
      return List.of(reader.loneChunk(taken, List.of(id)));
    }
    List<Delivery> abandoned = new ArrayList<>();
    for (int later : List.copyOf(chunks.tailMap(index, true).keySet())) {
      Chunk other = Objects.requireNonNull(chunks.get(later));
      if (!other.isStoredAfter(id)) {
        chunks.remove(later);
        bytes -= other.size;
        if (other.taken != null) {
          abandoned.add(reader.loneChunk(other.taken, other.ids));
        }
      }
    }
    Chunk chunk = new Chunk(taken);
    chunks.put(index, chunk);
    bytes += chunk.size;
    if (!inMemory) {
      chunk.taken = null;
    } else if (isTooLarge()) {
      evict();
    }
    return abandoned;
  }

  List<MessageId> ids() {
    return chunks.values().stream().flatMap(chunk -> chunk.ids.stream()).toList();
  }

  boolean isComplete() {
    return chunks.size() == count;
  }

  boolean isTooLarge() {
    return reader.isTooLarge(size());
  }

  private long size() {
    return Math.max(declaredSize, bytes);
  }

  boolean isInMemory() {
    return inMemory;
  }

  long bytesInMemory() {
    return inMemory ? bytes : 0;
  }

  /**
   * Frees the chunks' payloads, and stops keeping those of later chunks; the broker still has them.
   */
  void evict() {
    inMemory = false;
    chunks.values().forEach(chunk -> chunk.taken = null);
  }

  /**
   * Joins the chunks into a delivery. The message must be complete, and either in memory or
   * oversized.
   *
   * @param arrived the chunk that completed it
   */
  Delivery whole(Taken arrived) {
    List<MessageId> ids = ids();
    MessageId first = chunks.firstEntry().getValue().ids.get(0);
    MessageId last = chunks.lastEntry().getValue().ids.get(0);
    if (!inMemory) {
      return reader.tooLarge(arrived, AckHandle.ofChunks(arrived, first, last, ids), size());
    }
    List<Taken> parts =
        chunks.values().stream().map(chunk -> Objects.requireNonNull(chunk.taken)).toList();
    return reader.joined(parts, AckHandle.ofChunks(arrived, first, last, ids));
  }

  /**
   * Returns each chunk as a separate delivery, for a message in memory that will never complete.
   */
  List<Delivery> parts() {
    return chunks.values().stream()
        .map(chunk -> reader.loneChunk(Objects.requireNonNull(chunk.taken), chunk.ids))
        .toList();
  }

  /** One chunk, which a producer may have sent more than once. */
  private static final class Chunk {
    final List<MessageId> ids = new ArrayList<>(1);
    final int size;

    /** The received chunk; null once evicted. */
    @Nullable Taken taken;

    Chunk(Taken taken) {
      this.taken = taken;
      this.size = taken.message().size();
      ids.add(taken.message().getMessageId());
    }

    boolean mayEqual(Taken other) {
      return taken == null || Arrays.equals(taken.payload(), other.payload());
    }

    boolean isStoredAfter(MessageId id) {
      return Collections.max(ids).compareTo(id) > 0;
    }
  }
}
