package io.byssus.runtime.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class YamlGroupTest {
  private static final List<String> LOGIN = List.of("user", "tls");

  private static YamlGroup group(String yaml) {
    return YamlGroup.find(yaml, "spec", "db").orElseThrow();
  }

  @Test
  void theTextAroundAReplacedGroupStays() {
    String old =
        """
        # Orders \uD83D\uDE00
        spec:
          db:
            name: shop   # lost
            user: ada
            tls:
              file: ca
          # All of them.
          tables: [a.*]
        """;
    assertEquals(
        """
        # Orders \uD83D\uDE00
        spec:
          db: {name: "shop", user: "b\\"o: b"}
          # All of them.
          tables: [a.*]
        """,
        group(old).with(LOGIN, group("spec: {db: {name: other, user: 'b\"o: b'}}")));
  }

  @Test
  void aSettingWithoutAValueIsKept() {
    assertEquals(
        "spec: {db: {port: 1, tls: null}, n: 2}",
        group("spec: {db: {port: 1}, n: 2}").with(LOGIN, group("spec:\n  db:\n    tls:\n")));
  }

  @Test
  void anAliasOfAReplacedValueKeepsTheOldValue() {
    assertEquals(
        "{spec: {db: {user: \"bob\"}, tables: [\"ada\"]}}\n",
        group("spec:\n  db: {user: &u ada}\n  tables: [*u]\n")
            .with(LOGIN, group("spec: {db: {user: bob}}")));
  }

  @Test
  void settingsAreComparedWithoutTheirFormatting() {
    assertEquals(
        group("spec: {db: {tls: {file: 'ca'}, user: \"ada\", name: a}}").settings(LOGIN),
        group("spec:\n  db:\n    user: ada\n    tls:\n      file: ca\n").settings(LOGIN));
    assertEquals(Optional.empty(), YamlGroup.find("spec: {db: name}", "spec", "db"));
  }
}
