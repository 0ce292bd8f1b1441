package com.babelqueue.connect.broker.address;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * Parses and checks a setting that lists servers as {@code host:port}. A subclass splits each
 * entry, since clients differ in whether they need a port, or brackets around an IPv6 address.
 * Stateless.
 *
 * @param <A> the client's address type
 */
public abstract class AddressList<A> implements ConfigDef.Validator {
  private static final int MAX_PORT = 65_535;

  private final String scheme;

  /**
   * Creates a validator.
   *
   * @param scheme the scheme of the broker's URIs, which users put into the list by mistake
   */
  protected AddressList(String scheme) {
    this.scheme = scheme;
  }

  /**
   * Parses one entry, and passes its host and port to {@link #check}.
   *
   * @throws RuntimeException if the entry is malformed
   */
  protected abstract A read(String entry);

  /** Returns the key of the setting that takes a URI instead of this list. */
  protected abstract String uriSetting(String setting);

  /** Rejects a blank host, and a port that is zero or too high. A negative port means none. */
  protected static void check(String host, int port) {
    if (host.isBlank() || port == 0 || port > MAX_PORT) {
      throw new IllegalArgumentException("the host is blank or the port is out of range");
    }
  }

  /**
   * Parses a list.
   *
   * @throws ConfigException naming the setting, and the malformed entry unless that entry may hold
   *     a password
   */
  public final List<A> parse(String setting, List<?> entries) {
    return entries.stream().map(entry -> parseOne(setting, String.valueOf(entry).strip())).toList();
  }

  private A parseOne(String setting, String entry) {
    // A client may log an entry that it cannot parse, and the text before an @ may be a password.
    if (entry.contains("@") || entry.contains("/")) {
      throw new ConfigException(
          setting
              + " takes host:port only; an address with "
              + scheme
              + ":// goes into "
              + uriSetting(setting));
    }
    try {
      return read(entry);
    } catch (RuntimeException e) {
      throw new ConfigException(setting, entry, "must be host:port");
    }
  }

  @Override
  public final void ensureValid(String name, Object value) {
    if (value instanceof List<?> entries) {
      parse(name, entries);
    }
  }

  @Override
  public final String toString() {
    return "a list of host:port";
  }
}
