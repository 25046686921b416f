package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.w3c.dom.NodeList;

/**
 * A module with an {@code integration.xml} leaves its integration tests to that project. If the
 * project were missing from the build, or lacked a test engine, those tests would silently not run.
 */
final class IntegrationProjectsTest {
  private static final String DEPENDENCIES =
      "/project/dependencies/dependency[not(type='pom')]/artifactId";
  private static final String NOT_TRANSITIVE =
      "/project/dependencies/dependency[scope='test' or scope='provided' or optional='true']"
          + "/artifactId";

  private static Path root;
  private static Path parent;
  private static List<String> modules;

  @BeforeAll
  static void findModules() throws Exception {
    SourceTree tree = SourceTree.find();
    root = tree.root();
    parent = root.resolve("ops/integration/pom.xml");
    modules =
        tree.modules().stream()
            .map(SourceTree.Module::path)
            .filter(module -> Files.exists(root.resolve(module).resolve("integration.xml")))
            .toList();
    assertFalse(modules.isEmpty());
  }

  @Test
  void everyIntegrationProjectIsPartOfTheBuild() throws Exception {
    Set<String> expected = new TreeSet<>();
    modules.forEach(module -> expected.add("../../" + module + "/integration.xml"));
    assertEquals(expected, select(parent, "/project/modules/module"), "modules of " + parent);
  }

  @Test
  void everyIntegrationProjectHasTheTestClassPathOfItsModule() throws Exception {
    Set<String> inherited = select(parent, DEPENDENCIES);
    for (String module : modules) {
      Path pom = root.resolve(module).resolve("pom.xml");
      Set<String> expected = select(pom, "/project/artifactId | " + NOT_TRANSITIVE);
      expected.removeAll(inherited);
      Path project = pom.resolveSibling("integration.xml");
      assertEquals(expected, select(project, DEPENDENCIES), "dependencies of " + project);
    }
  }

  private static Set<String> select(Path xml, String path) throws Exception {
    var document = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(xml.toFile());
    var nodes =
        (NodeList)
            XPathFactory.newInstance().newXPath().evaluate(path, document, XPathConstants.NODESET);
    Set<String> texts = new TreeSet<>();
    for (int i = 0; i < nodes.getLength(); i++) {
      texts.add(nodes.item(i).getTextContent().trim());
    }
    return texts;
  }
}
