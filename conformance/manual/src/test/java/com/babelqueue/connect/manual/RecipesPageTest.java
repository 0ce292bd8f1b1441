package com.babelqueue.connect.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class RecipesPageTest {
  private static final Pattern JSON = Pattern.compile("```json\\R(.*?)```", Pattern.DOTALL);

  /** {@code RecipesIT} runs the files. */
  @Test
  void showsOrLinksEachFileOfTheRecipes() throws IOException {
    Path root = Path.of(System.getProperty("babelqueue.root"));
    String page = Files.readString(root.resolve("docs/recipes.md"));
    List<String> files = new ArrayList<>();
    try (DirectoryStream<Path> recipes =
        Files.newDirectoryStream(root.resolve("config-examples/recipes"))) {
      for (Path recipe : recipes) {
        if (!page.contains("recipes/" + recipe.getFileName() + ")")) {
          files.add(Files.readString(recipe));
        }
      }
    }

    assertThat(JSON.matcher(page).results())
        .extracting(block -> block.group(1))
        .containsExactlyInAnyOrderElementsOf(files);
  }
}
