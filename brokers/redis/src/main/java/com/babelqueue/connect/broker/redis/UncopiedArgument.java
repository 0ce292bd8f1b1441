package com.babelqueue.connect.broker.redis;

import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.args.Rawable;

/**
 * A command argument that wraps an array, which Jedis would otherwise copy. Do not modify the
 * array.
 */
public final class UncopiedArgument implements Rawable {
  private final byte[] bytes;

  private UncopiedArgument(byte[] bytes) {
    this.bytes = bytes;
  }

  public static CommandArguments addAll(CommandArguments command, Iterable<byte[]> arguments) {
    for (byte[] argument : arguments) {
      command.add(new UncopiedArgument(argument));
    }
    return command;
  }

  @Override
  public byte[] getRaw() {
    return bytes;
  }
}
