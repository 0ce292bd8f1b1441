package com.babelqueue.connect.cli.console;

import java.util.List;
import java.util.stream.Collectors;

/** Writes commands that users copy into a shell. Stateless. */
public final class ShellWords {
  private ShellWords() {}

  /** Joins the arguments, and quotes those that a POSIX shell would change. */
  public static String quoted(List<String> arguments) {
    return arguments.stream()
        .map(word -> word.matches("[\\w.:=@/-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" "));
  }
}
