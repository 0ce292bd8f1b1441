package com.babelqueue.connect.allbrokers;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.harness.PluginJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The built command line, in a folder outside the checkout with plugins as their archives unpack.
 */
public final class OfflineCommand {
  public static final ObjectMapper JSON = new ObjectMapper();

  private final Path folder;

  public record Result(int exit, String out, String err) {
    public JsonNode json() throws IOException {
      return JSON.readTree(out);
    }

    public Result exits(int expected) {
      assertThat(exit).as("exit code of %s", this).isEqualTo(expected);
      return this;
    }
  }

  public OfflineCommand(Path folder) {
    this.folder = folder;
  }

  /** Puts the plugin of a module, such as {@code source-connectors/sqs}, below a folder. */
  public Path install(String plugins, String module) throws IOException {
    Path jar = PluginJar.of(module);
    Path lib =
        Files.createDirectories(
            folder.resolve(plugins).resolve(module.replace('/', '-')).resolve("lib"));
    return Files.copy(jar, lib.resolve(jar.getFileName()));
  }

  public void write(String file, String text) throws IOException {
    Files.writeString(folder.resolve(file), text);
  }

  /** Takes the arguments separated by spaces. */
  public Result run(String arguments) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-jar",
                System.getProperty("babelqueue.root") + "/cli/target/babelqueue-connect.jar"));
    command.addAll(List.of(arguments.split(" ", -1)));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectOutput(folder.resolve("out").toFile())
            .redirectError(folder.resolve("err").toFile());
    builder.environment().put("BABELQUEUE_PLUGIN_PATH", "plugins");
    Process process = builder.start();
    try {
      assertThat(process.waitFor(Stage.LIMIT.toSeconds(), TimeUnit.SECONDS))
          .as("%s ends", arguments)
          .isTrue();
    } finally {
      process.destroyForcibly();
    }
    return new Result(
        process.exitValue(),
        Files.readString(folder.resolve("out")),
        Files.readString(folder.resolve("err")));
  }
}
