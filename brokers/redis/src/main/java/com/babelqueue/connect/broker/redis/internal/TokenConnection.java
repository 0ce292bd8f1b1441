package com.babelqueue.connect.broker.redis.internal;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.JedisSocketFactory;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.PushConsumerChain;
import redis.clients.jedis.util.RedisInputStream;

/**
 * A connection that re-authenticates with each new token, since managed services close a connection
 * whose token has expired. It re-authenticates only when no reply is outstanding, so AUTH never
 * lands inside a transaction, which is pipelined whole. Used by one thread at a time.
 */
public final class TokenConnection extends BoundedConnection {
  /** Supplies the latest token; null while the superclass's constructor authenticates. */
  private final @Nullable Supplier<String> tokens;

  private final @Nullable String user;
  private String token;
  private int outstanding;

  /** Whether the last command was ASKING, which applies only to the next command. */
  private boolean asking;

  public TokenConnection(
      JedisSocketFactory sockets, JedisClientConfig login, Supplier<String> tokens) {
    super(sockets, login);
    this.tokens = tokens;
    this.user = login.getUser();
    this.token = login.getPassword();
  }

  @Override
  public void sendCommand(CommandArguments command) {
    if (tokens != null && outstanding == 0 && !asking) {
      logIn(tokens.get());
    }
    write(command);
  }

  private void logIn(String latest) {
    if (!latest.equals(token)) {
      token = latest;
      CommandArguments auth = new CommandArguments(Command.AUTH);
      write(user == null ? auth.add(token) : auth.add(user).add(token));
      getOne();
    }
  }

  private void write(CommandArguments command) {
    super.sendCommand(command);
    outstanding++;
    asking = Command.ASKING.equals(command.getCommand());
  }

  @Override
  protected @Nullable Object protocolRead(RedisInputStream in, PushConsumerChain pushes) {
    outstanding--;
    return super.protocolRead(in, pushes);
  }
}
