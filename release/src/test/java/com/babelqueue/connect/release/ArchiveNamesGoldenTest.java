package com.babelqueue.connect.release;

import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.contract.ShippedBrokers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The names under which release 1.0.0 is downloaded, and which its folders in plugin.path have. */
class ArchiveNamesGoldenTest {
  @Test
  void areUnchanged() {
    List<String> modules = new ArrayList<>(List.of("smt", "sink-connectors/reinject"));
    for (String broker : ShippedBrokers.names()) {
      modules.addAll(List.of("source-connectors/" + broker, "sink-connectors/" + broker));
    }
    Path unused = Path.of("");

    for (String module : modules) {
      Plugin plugin = new Plugin(unused, Path.of(module), unused, "", "<version>");
      GoldenFile.of("archive-names").assertUnchanged(module, plugin.archive());
    }
  }
}
