package io.byssus.systemtests.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.systemtests.ReleasedBuild;
import io.byssus.systemtests.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * This build offers everything that the releases made public. Additions need no change here.
 *
 * <p>The lists are generated and never edited. To record those of a new release, add a slow test
 * for it, run this command and commit the two files that it writes:
 *
 * <pre>
 * mvn package -Dtest.selected=slow -pl ops/system-tests -am -Dtest=PublicApiTest \
 *     -Dsurefire.failIfNoSpecifiedTests=false -Dbyssus.record=COMMIT
 * </pre>
 */
final class PublicApiTest {
  private static final Set<String> AREAS =
      Set.of(
          "sdk",
          "command",
          "exit-code",
          "error",
          "config",
          "definition",
          "connect",
          "spark",
          "metric");

  @Test
  void nothingThatWasReleasedIsRemovedOrChanged() throws Exception {
    PublicApi current = PublicApi.of(Build.current());
    assertFalse(PublicApi.releases().isEmpty(), PublicApi.LISTS + " is empty");
    for (String commit : PublicApi.releases()) {
      List<String> breaks = current.breaksSince(PublicApi.recorded(commit));
      assertTrue(
          breaks.isEmpty(),
          () ->
              "This build is incompatible with release %s. Restore these items:%n%s%n"
                  .formatted(commit, String.join("\n", breaks)));
    }
  }

  @Test
  void everyListCoversEveryArea() throws Exception {
    for (String commit : PublicApi.releases()) {
      assertEquals(
          AREAS,
          PublicApi.recorded(commit).subjects().stream()
              .map(subject -> subject.substring(0, subject.indexOf(' ')))
              .collect(Collectors.toSet()),
          commit);
    }
  }

  @Test
  void everyListIsComparedWithItsReleasedBuild() throws Exception {
    assertEquals(
        Set.of("262c6f7", "7d6f1294", "67ff5257"),
        Set.copyOf(PublicApi.releases()),
        "each release needs a list, and a slow test in this class");
  }

  @Test
  @Tag("slow")
  void theListsOfRelease2EqualWhatItsBuildOffers() throws Exception {
    assertListsEqualBuild("262c6f7");
  }

  @Test
  @Tag("slow")
  void theListsOfRelease3EqualWhatItsBuildOffers() throws Exception {
    assertListsEqualBuild("7d6f1294");
  }

  @Test
  @Tag("slow")
  void theListsOfRelease4EqualWhatItsBuildOffers() throws Exception {
    assertListsEqualBuild("67ff5257");
  }

  private static void assertListsEqualBuild(String commit) throws Exception {
    PublicApi released = PublicApi.of(Build.released(commit));
    if (commit.equals(System.getProperty("byssus.record"))) {
      released.recordAs(commit);
      Files.write(recordedProtocol(commit), releasedProtocol(commit));
    }
    assertIterableEquals(released.lines(), PublicApi.recorded(commit).lines(), commit);
    assertIterableEquals(
        releasedProtocol(commit), Files.readAllLines(recordedProtocol(commit)), commit);
  }

  /** The release's own {@code ProtocolTest} holds this file equal to its descriptors. */
  private static List<String> releasedProtocol(String commit) throws Exception {
    return Files.readAllLines(
        ReleasedBuild.root(commit).resolve("proto/src/test/resources/protocol.txt"));
  }

  private static Path recordedProtocol(String commit) throws Exception {
    return SourceTree.find().root().resolve("proto/src/test/resources/protocol-" + commit + ".txt");
  }
}
