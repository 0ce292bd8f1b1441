package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.ProtocolProbe;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;

/**
 * Finds out whether anything takes connections at a broker's address. That comes first where a
 * client fills the log with each attempt that fails, some of it at ERROR, while the runtime tells
 * an outage once. Stateless.
 */
public final class PortCheck {
  private static final Duration LIMIT = Duration.ofSeconds(2);

  private PortCheck() {}

  /**
   * Connects to one address after the other until one lets it, and hangs up. Takes two seconds for
   * each at most.
   *
   * @param setting the key that holds them
   * @param addresses with none there is nothing to find out
   * @throws BrokerException an outage, when each of them refuses or is silent; whatever else is
   *     wrong is left to the client to meet
   */
  public static void check(String setting, List<InetSocketAddress> addresses)
      throws BrokerException {
    firstOpen(setting, addresses);
  }

  /** The same, and returns the index of the first address that neither refuses nor is silent. */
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
          "nothing takes connections at the address in "
              + setting
              + " ("
              + refusal.getClass().getSimpleName()
              + ")",
          refusal);
    }
    return 0;
  }
}
