package com.babelqueue.connect.broker.message;

import com.babelqueue.connect.envelope.JsonScalars;
import com.babelqueue.connect.envelope.MemberPath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a value is in a JSON body, written {@code body.customer.id} in keys and templates.
 * Immutable; for any thread.
 */
public final class BodyPath {

  /** Begins a path. */
  public static final String VARIABLE = "body.";

  private final String text;
  private final MemberPath path;

  private BodyPath(String text) {
    this.text = text;
    this.path = MemberPath.of(text);
  }

  /** Reads a path that begins with {@link #VARIABLE}. */
  public static BodyPath of(String path) {
    return new BodyPath(path.substring(VARIABLE.length()));
  }

  /** What stands between the dots of the path. */
  public List<String> steps() {
    return MemberPath.steps(text);
  }

  /** Null when the body is no JSON, or has no string, number or boolean there. */
  public @Nullable String textIn(byte[] body) {
    return JsonScalars.at(body, path);
  }
}
