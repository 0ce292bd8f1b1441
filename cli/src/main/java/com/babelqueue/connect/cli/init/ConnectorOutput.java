package com.babelqueue.connect.cli.init;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.cli.console.Secrets;
import com.babelqueue.connect.cli.console.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes a connector to a new file or to standard output. A terminal shows no secrets. */
final class ConnectorOutput {
  /** Renders a configuration as a file's text. */
  interface Layout {
    String of(Map<String, String> config) throws IOException;
  }

  private final Terminal terminal;
  private final @Nullable Path output;

  ConnectorOutput(Terminal terminal, @Nullable Path output) {
    this.terminal = terminal;
    this.output = output;
  }

  /**
   * @param confidential whether to make the file readable only by its owner, even if no setting
   *     holds a secret
   */
  void write(Map<String, String> config, boolean confidential, Layout layout) throws IOException {
    terminal.secrets().addSettings(config);
    Map<String, String> masked = new LinkedHashMap<>();
    config.forEach((key, value) -> {
      // Masks each setting separately, since a password may also occur as an ordinary word in
      // another setting.
      Secrets own = new Secrets();
      own.addSettings(Map.of(key, value));
      masked.put(key, own.mask(value));
    });
    if (output != null) {
      boolean secret =
          !masked.equals(config)
              || config.keySet().stream().anyMatch(key -> Secrets.holdsHeaderValue(key, config));
      NewFile.write(output, layout.of(config), confidential || secret, terminal);
      terminal.note(List.of("Wrote " + output + ". Next: babelqueue-connect check " + output));
    } else if (!terminal.isInteractive()) {
      terminal.bytes(layout.of(config).getBytes(UTF_8));
    } else {
      layout.of(masked).lines().forEach(terminal::verbatim);
      if (!masked.equals(config)) {
        terminal.note("Secrets are hidden on a terminal. Write the file with --output.");
      }
    }
  }
}
