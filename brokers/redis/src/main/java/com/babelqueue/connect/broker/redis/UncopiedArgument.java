package com.babelqueue.connect.broker.redis;

import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.args.Rawable;

/** Gives a command an array itself, where Jedis would copy it. The array is not to be changed. */
public final class UncopiedArgument implements Rawable {
  private final byte[] bytes;

  private UncopiedArgument(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Appends the arguments, and returns the command. */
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
