package com.babelqueue.connect.quickstart;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Which modules of the repository need which, tests apart. Maven's own {@code --also-make} counts
 * what tests need, which would be half of the repository for any connector.
 */
final class ModuleGraph {
  private final Map<String, Element> poms = new HashMap<>();
  private final Map<String, String> folders = new HashMap<>();

  /** Reads the POMs of all modules of the repository. */
  ModuleGraph(Path root) {
    addModules(root, read(root), "");
  }

  private void addModules(Path root, Element aggregator, String prefix) {
    NodeList modules = aggregator.getElementsByTagName("module");
    for (int i = 0; i < modules.getLength(); i++) {
      Path path = Path.of(prefix, modules.item(i).getTextContent().strip());
      String folder = path.normalize().toString().replace('\\', '/');
      Element pom = read(root.resolve(folder));
      poms.put(folder, pom);
      folders.put(text(pom, "artifactId"), folder);
      addModules(root, pom, folder);
    }
  }

  /** Returns modules, given by their folders, and all that they need when they run. */
  Collection<String> withDependencies(List<String> wanted) {
    Set<String> needed = new LinkedHashSet<>();
    Deque<String> open = new ArrayDeque<>(wanted);
    while (!open.isEmpty()) {
      String folder = open.remove();
      if (needed.add(folder)) {
        children(poms.get(folder), "dependencies")
            .flatMap(dependencies -> children(dependencies, "dependency"))
            .filter(dependency -> !text(dependency, "scope").equals("test"))
            .flatMap(found -> Optional.ofNullable(folders.get(text(found, "artifactId"))).stream())
            .forEach(open::add);
      }
    }
    return needed;
  }

  private static Element read(Path folder) {
    try {
      Document pom =
          DocumentBuilderFactory.newInstance()
              .newDocumentBuilder()
              .parse(folder.resolve("pom.xml").toFile());
      return pom.getDocumentElement();
    } catch (IOException | SAXException | ParserConfigurationException e) {
      throw new QuickstartException("the POM in " + folder + " cannot be read", e);
    }
  }

  private static Stream<Element> children(Node parent, String name) {
    NodeList nodes = parent.getChildNodes();
    return IntStream.range(0, nodes.getLength())
        .mapToObj(nodes::item)
        .filter(node -> node.getNodeName().equals(name))
        .map(Element.class::cast);
  }

  private static String text(Element parent, String name) {
    return children(parent, name).findFirst().map(Node::getTextContent).orElse("").strip();
  }
}
