package com.babelqueue.connect.quickstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SceneModuleTest {
  @TempDir private Path root;

  private void write(String file, String text) throws IOException {
    Path path = root.resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, text);
  }

  @Test
  void findsWhatTheBuildLeft() throws IOException {
    write("conformance/brokers/sqs/target/runtime.classpath", "a.jar\n");
    write("source-connectors/sqs/target/x-1-plugin.jar", "");
    write("source-connectors/sqs/target/x-1.jar", "");

    assertThat(new SceneModule(root, "sqs").classPath())
        .isEqualTo(
            root.resolve("conformance/brokers/sqs/target/classes") + File.pathSeparator + "a.jar");
    assertThat(SceneModule.plugin(root, "source-connectors/sqs"))
        .isEqualTo(root.resolve("source-connectors/sqs/target/x-1-plugin.jar"));
  }

  @Test
  void missingPluginJarIsNamed() {
    assertThatThrownBy(() -> SceneModule.plugin(root, "source-connectors/sqs"))
        .hasMessage("source-connectors/sqs has no plugin jar yet");
  }
}
