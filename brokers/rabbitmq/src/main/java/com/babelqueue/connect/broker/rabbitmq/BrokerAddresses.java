package com.babelqueue.connect.broker.rabbitmq;

import com.babelqueue.connect.broker.address.AddressList;
import com.rabbitmq.client.Address;

/**
 * Parses a list of {@code host} or {@code host:port} entries, with IPv6 addresses in brackets.
 * Stateless.
 */
final class BrokerAddresses extends AddressList<Address> {

  BrokerAddresses() {
    super("amqp");
  }

  @Override
  protected Address read(String entry) {
    Address address = Address.parseAddress(entry);
    check(address.getHost(), address.getPort());
    return address;
  }

  @Override
  protected String uriSetting(String setting) {
    return RabbitMqSettings.URI.key();
  }
}
