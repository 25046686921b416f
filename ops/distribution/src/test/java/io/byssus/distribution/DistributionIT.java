package io.byssus.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The folder that is packed as the distribution. */
@Tag("integration")
class DistributionIT {
  private static final Pattern LINK = Pattern.compile("]\\(([^):#]+)[^):]*\\)");
  private static final Pattern IMPORT = Pattern.compile("import \"(byssus/[^\"]+)\"");

  private final Path folder = folder();

  private static Path folder() {
    try (Stream<Path> built = Files.list(Path.of("target"))) {
      List<Path> folders =
          built
              .filter(path -> path.getFileName().toString().startsWith("byssus-"))
              .filter(Files::isDirectory)
              .toList();
      assertEquals(1, folders.size(), folders::toString);
      return folders.get(0);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void holdsTheCommandSamplesForEachRoleAndTheApi() {
    assertTrue(Files.isExecutable(folder.resolve("byssus")));
    for (String file :
        List.of(
            "LICENSE",
            "README.md",
            "docs/operations/deploy.md",
            "deploy/control-plane.yaml",
            "deploy/server.yaml",
            "deploy/dispatcher.yaml",
            "deploy/replayer.yaml",
            "deploy/Dockerfile",
            "deploy/chart/templates/_pod.tpl",
            "deploy/chart/alerts/store.yaml",
            "proto/byssus/kv/v1/kv.proto",
            "proto/byssus/admin/v1/admin.proto",
            "proto/byssus/error/v1/error.proto")) {
      assertTrue(Files.isRegularFile(folder.resolve(file)), file);
    }
  }

  @Test
  void everyLinkAndEveryImportLeadsToAFileInIt() throws IOException {
    List<String> broken = new ArrayList<>();
    List<Path> files;
    try (Stream<Path> all = Files.walk(folder)) {
      files = all.filter(Files::isRegularFile).toList();
    }
    int followed = 0;
    for (Path file : files) {
      boolean page = file.toString().endsWith(".md");
      if (page || file.toString().endsWith(".proto")) {
        Path from = page ? file.getParent() : folder.resolve("proto");
        Matcher found = (page ? LINK : IMPORT).matcher(Files.readString(file));
        while (found.find()) {
          followed++;
          if (!Files.exists(from.resolve(found.group(1)))) {
            broken.add(file + ": " + found.group(1));
          }
        }
      }
    }
    assertEquals(List.of(), broken);
    assertFalse(followed < 5, "only " + followed + " were found");
  }
}
