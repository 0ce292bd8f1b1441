package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.address.ProtocolProbe;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;

/**
 * Checks that a broker's address accepts connections. Some clients log each failed connection
 * attempt, even at ERROR. Running this check before starting such a client lets the connector log
 * the outage only once. Stateless.
 */
public final class PortCheck {
  private static final Duration LIMIT = Duration.ofSeconds(2);

  private PortCheck() {}

  /**
   * Tries the addresses in turn until one accepts a connection, and closes that connection. Waits
   * up to two seconds per address, or longer if its host has more than four IP addresses.
   *
   * @param setting the key that holds the addresses
   * @param addresses an empty list passes
   * @throws BrokerException an outage, if all refuse or time out; other failures are left to the
   *     client
   */
  public static void check(String setting, List<InetSocketAddress> addresses)
      throws BrokerException {
    firstOpen(setting, addresses);
  }

  /**
   * Like {@link #check}, and returns the index of the first address that neither refuses nor times
   * out.
   */
  public static int firstOpen(String setting, List<InetSocketAddress> addresses)
      throws BrokerException {
    IOException refusal = null;
    for (InetSocketAddress address : addresses) {
      try {
        ProtocolProbe.connect(address, LIMIT).close();
        return addresses.indexOf(address);
      } catch (ConnectException | NoRouteToHostException | SocketTimeoutException e) {
        refusal = e;
      } catch (IOException e) {
        return addresses.indexOf(address);
      }
    }
    if (refusal != null) {
      throw BrokerException.outage(
          "cannot connect to the address in "
              + setting
              + " ("
              + refusal.getClass().getSimpleName()
              + "); check the host, port and firewall",
          refusal);
    }
    return 0;
  }
}
