package io.byssus.mergequeue.spec;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.config.ConfigException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MergeQueueSpecTest {
  private static final String QUEUE =
      """
      apiVersion: byssus/v1
      kind: MergeQueue
      metadata: {name: shop}
      spec:
        repository: git@git.example.com:acme/shop.git
        checks:
          - {name: build, command: make, paths: [src/, Makefile]}
          - {name: ci}
      """;

  private static void read(String yaml) {
    Definitions.read(yaml);
  }

  @Test
  void whatIsNotSaidIsAsUsual() {
    assertEquals(
        new MergeQueueSpec(
            "git@git.example.com:acme/shop.git",
            "main",
            MergeQueueSpec.Method.MERGE,
            16,
            1,
            List.of(
                new QueueCheck("build", "make", Duration.ofHours(1), List.of("src/", "Makefile")),
                new QueueCheck("ci", "", Duration.ofHours(1), List.of()))),
        Definitions.read(QUEUE).get(0).spec());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/srv/git/shop.git",
        "https://github.com/acme/shop.git",
        "ssh://git@git.example.com:2222/acme/shop",
        "git@git.example.com:acme/shop.git"
      })
  void repositoriesAreAsGitTakesThem(String repository) {
    assertDoesNotThrow(() -> read(with("git@git.example.com:acme/shop.git", repository)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"test (3.11, ubuntu-latest)", "ci/circleci: build", "C++ / g++", "[lint]", "测试"})
  void aCheckCanHaveTheNameOfACiJob(String name) {
    String yaml = with("name: ci", "name: \"" + name + "\"");
    assertEquals(
        name, ((MergeQueueSpec) Definitions.read(yaml).get(0).spec()).checks().get(1).name());
  }

  @ParameterizedTest
  @ValueSource(strings = {"#1.1 ci", "it's", " ci", "ci ", "a\\nb"})
  void ambiguousCheckNamesAreRefused(String name) {
    assertThrows(ConfigException.class, () -> read(with("name: ci", "name: \"" + name + "\"")));
  }

  private static String with(String before, String after) {
    return QUEUE.replace(before, after);
  }

  @ParameterizedTest
  @CsvSource({
    "git@git.example.com:acme/shop.git, --upload-pack=true, repository",
    "git@git.example.com:acme/shop.git, ext::sh, repository",
    "src/, ../secrets, paths",
    "src/, src/*.c, paths",
    "src/, /etc, paths",
    "name: ci, name: build, checks"
  })
  void whatCannotWorkIsRefusedByName(String before, String after, String setting) {
    var refusal = assertThrows(ConfigException.class, () -> read(with(before, after)));
    assertEquals(1, refusal.problems().size(), refusal::getMessage);
    assertTrue(refusal.getMessage().contains(setting), refusal::getMessage);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-main", "a..b", "a b", "main.lock", "a~1", "feature/", "@{u}"})
  void namesThatGitWouldNotTakeForABranchAreRefused(String branch) {
    String yaml = with("  checks:", "  branch: '" + branch + "'\n  checks:");
    assertThrows(ConfigException.class, () -> read(yaml));
  }
}
