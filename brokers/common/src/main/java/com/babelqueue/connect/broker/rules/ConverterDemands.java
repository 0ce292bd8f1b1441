package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Converters;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.TransformChain;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Demands the options of a source's value converter whose defaults change data. Stateless. */
public final class ConverterDemands {
  private static final String VALUE = Keys.VALUE_CONVERTER;
  private static final String DECIMAL_FORMAT = VALUE + ".decimal.format";
  private static final String OPTIONAL_FIELDS = VALUE + ".optional.for.nullables";

  /** The converters' own defaults for the demanded options. */
  public static final Map<String, String> DEFAULTS =
      Map.of(DECIMAL_FORMAT, "BASE64", OPTIONAL_FIELDS, "false");

  private ConverterDemands() {}

  static List<Demand> of(ConnectorSettings source) {
    List<Demand> missing = new ArrayList<>();
    if (lacksDecimalFormat(source) && source.transforms().makesDecimals()) {
      missing.add(
          demand(
              DECIMAL_FORMAT,
              "ParseJson's schema has decimals, and JsonConverter writes no schema. NUMERIC writes them as numbers."
                  + " BASE64 writes text such as \"B8Y=\" for 19.90, without the scale",
              "NUMERIC"));
    }
    // Other projects' converters of this name do not have these options.
    if (source.text(VALUE).matches("(io\\.confluent\\.connect\\.protobuf\\.)?Protobuf(Converter)?")
        && source.transforms().changesBody()
        && !source.has(OPTIONAL_FIELDS)
        && !source.has(VALUE + ".wrapper.for.nullables")) {
      missing.add(
          demand(
              OPTIONAL_FIELDS,
              "true keeps nulls, and marks their fields as optional in the registered schema."
                  + " false writes null as 0 or an empty string, also in the unused branches of a union",
              "true"));
    }
    return missing;
  }

  private static Demand demand(String setting, String choices, String offer) {
    return Demand.inValidation(
            setting,
            choices + ". A source that has run without the setting used " + DEFAULTS.get(setting))
        .offering(offer);
  }

  /**
   * Warns of decimals in Base64 where nothing can be demanded: in another project's source, or
   * beside a schema file that this machine lacks.
   */
  static Optional<Finding> decimalsWarning(ConnectorSettings source) {
    TransformChain chain = source.transforms();
    if (!lacksDecimalFormat(source)
        || !(chain.makesDecimals() ? !source.isOurs() : chain.mayMakeDecimals())) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.warning(
            DECIMAL_FORMAT,
            "JsonConverter writes ParseJson's decimals in Base64, such as \"B8Y=\" for 19.90",
            "set " + DECIMAL_FORMAT + "=NUMERIC"));
  }

  /**
   * Whether decimals would be Base64, which a consumer cannot recognize or scale without a schema.
   */
  private static boolean lacksDecimalFormat(ConnectorSettings source) {
    return Converters.isOne(source.text(VALUE), "JsonConverter")
        && source.is(VALUE + ".schemas.enable", "false")
        && !source.has(DECIMAL_FORMAT);
  }
}
