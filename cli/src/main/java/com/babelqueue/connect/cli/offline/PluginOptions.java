package com.babelqueue.connect.cli.offline;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

public final class PluginOptions {
  @Option(
      names = "--plugin-path",
      order = 40,
      paramLabel = "FOLDERS",
      description =
          "The folders with the unpacked plugins, as in a worker's plugin.path. Default: $BABELQUEUE_PLUGIN_PATH.")
  @Nullable String path;

  @Spec(Spec.Target.MIXEE)
  @Nullable CommandSpec command;

  public PluginPath open() {
    if (path == null || path.isBlank()) {
      throw new ParameterException(
          Objects.requireNonNull(command).commandLine(),
          "Name the folder with the unpacked plugins with --plugin-path");
    }
    return new PluginPath(path);
  }
}
