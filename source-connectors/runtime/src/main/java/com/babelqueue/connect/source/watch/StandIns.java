package com.babelqueue.connect.source.watch;

import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.source.Callers;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Lets a dead letter pass Kafka's field transforms, which fail on bytes and text. Such a transform
 * is shown a placeholder value that it accepts, and the transform's output is discarded. Stateless.
 */
public final class StandIns {
  private static final String STOCK = "org.apache.kafka.connect.transforms.";

  /**
   * The transforms that need a map as their placeholder value. All other transforms accept null,
   * and SetSchemaMetadata requires null.
   */
  private static final Set<String> NEED_A_MAP =
      Set.of("MaskField$Value", "HeaderFrom$Value", "ValueToKey");

  private StandIns() {}

  /**
   * The placeholder value for the calling transform; null if that transform gets the real dead
   * letter.
   */
  static @Nullable SchemaAndValue of(SourceRecord letter) {
    String name = stockCaller();
    if (name.equals("ExtractField$Key")) {
      return hasFields(letter.key()) ? null : SchemaAndValue.NULL;
    }
    // Key transforms expect the keys that ValueToKey makes, and would fail on a dead letter's
    // generated key.
    if (name.endsWith("$Key")
        && !name.equals("HoistField$Key")
        && !hasFields(letter.key())
        && mayHaveGeneratedKey(letter)) {
      return SchemaAndValue.NULL;
    }
    // HoistField takes bytes, and some converters need the Struct that it makes.
    if (!name.contains("Value") || name.equals("HoistField$Value") || hasFields(letter.value())) {
      return null;
    }
    return NEED_A_MAP.contains(name) ? new SchemaAndValue(null, Map.of()) : SchemaAndValue.NULL;
  }

  /** The simple name of the calling transform if it is Kafka's, otherwise empty. */
  public static String stockCaller() {
    String name = Callers.transform();
    return name.startsWith(STOCK) ? name.substring(STOCK.length()) : "";
  }

  private static boolean hasFields(@Nullable Object operand) {
    return operand instanceof Map || operand instanceof Struct;
  }

  private static boolean mayHaveGeneratedKey(SourceRecord letter) {
    return letter.headers().lastWithName(DeadLetterHeaders.ID) != null
        || letter.headers().lastWithName(DeadLetterHeaders.PART) != null;
  }
}
