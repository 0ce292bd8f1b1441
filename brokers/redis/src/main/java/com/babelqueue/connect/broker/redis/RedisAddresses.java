package com.babelqueue.connect.broker.redis;

import com.babelqueue.connect.broker.address.AddressList;
import redis.clients.jedis.HostAndPort;

/** Parses a list of {@code host:port} entries, with IPv6 addresses in brackets. Stateless. */
final class RedisAddresses extends AddressList<HostAndPort> {

  RedisAddresses() {
    super("redis");
  }

  @Override
  protected HostAndPort read(String entry) {
    int colon = entry.lastIndexOf(':');
    String host = withoutBrackets(entry.substring(0, Math.max(0, colon)));
    int port = Integer.parseInt(entry.substring(colon + 1));
    // Map a negative port to zero, so that it is rejected instead of meaning the default port.
    check(host, Math.max(0, port));
    return new HostAndPort(host, port);
  }

  @Override
  protected String uriSetting(String setting) {
    return setting.replace("host.and.ports", "uri");
  }

  private static String withoutBrackets(String host) {
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }
}
