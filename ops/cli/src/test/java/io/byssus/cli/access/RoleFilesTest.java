package io.byssus.cli.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.cli.core.DefinitionFiles;
import io.byssus.client.access.AccessLevel;
import io.byssus.client.access.Role;
import io.byssus.model.AccessNames;
import io.byssus.model.ApiTokens;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.ConfigProblem;
import io.byssus.testkit.RandomRuns;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RoleFilesTest {
  private static final String ROLES =
      """
      # Équipe shop
      apiVersion: byssus/v1
      kind: Role
      metadata: {name: shop}
      spec:
        members: [token:shop-app, group:shop]
        read: [ChangeSource/shop, topic/clicks]
        write: [namespace/cart-*]
        manage: [View/shop-*, namespace/shop-*]
      ---
      apiVersion: byssus/v1
      kind: Role
      metadata:
        name: ops
      spec:
        members:
          - cert:ana
        describe:
          - cluster
      """;

  private static List<String> problems(String yaml) {
    return assertThrows(ConfigException.class, () -> RoleFiles.read(yaml)).problems().stream()
        .map(ConfigProblem::toString)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsFilesAsWindowsEditorsSaveThem(String charset) throws IOException {
    byte[] file = ("\uFEFF" + ROLES.replace("\n", "\r\n")).getBytes(charset);

    assertEquals(
        List.of(
            Role.of("shop", "token:shop-app", "group:shop")
                .granting(AccessLevel.READ, "ChangeSource/shop", "topic/clicks")
                .granting(AccessLevel.WRITE, "namespace/cart-*")
                .granting(AccessLevel.MANAGE, "View/shop-*", "namespace/shop-*"),
            Role.of("ops", "cert:ana").granting(AccessLevel.DESCRIBE, "cluster")),
        RoleFiles.read(new DefinitionFiles(List.of("-")).read(new ByteArrayInputStream(file))));
  }

  @Test
  void reportsAllProblemsWithSuggestions() {
    String yaml =
        ROLES
            .replace("token:shop-app", "shop-app")
            .replace("ChangeSource/", "changesources/")
            .replace("topic/", "topics/")
            .replace("namespace/cart-*", "namespace/*-cart")
            .replace("View/", "Veiw/")
            .replace("name: ops", "name: shop")
            .replace("describe:", "descibe:");

    assertEquals(
        List.of(
            "line 6: spec.members: \"shop-app\" must be cert:NAME, token:NAME, oidc:SUBJECT or"
                + " group:NAME",
            "line 7: spec.read: \"changesources/shop\" has an unknown type; did you mean"
                + " ChangeSource?",
            "line 7: spec.read: \"topics/clicks\" has an unknown type; did you mean topic?",
            "line 8: spec.write: \"namespace/*-cart\" may contain * only at its end",
            "line 9: spec.manage: \"Veiw/shop-*\" has an unknown type; did you mean View?",
            "line 14: metadata.name: the role shop is declared more than once",
            "line 18: unknown setting spec.descibe; did you mean describe?"),
        problems(yaml));
  }

  @Test
  void refusesDefinitionsAndEmptyFiles() {
    assertEquals(
        List.of("line 2: kind: must be Role; apply definitions with 'byssus apply'"),
        problems("apiVersion: byssus/v1\nkind: View\nmetadata: {name: a}\nspec: {source: b}"));
    assertEquals(List.of("line 1: contains no role"), problems("# none\n"));
  }

  @Test
  void doesNotPrintATokenThatWasPastedAsAMember() {
    String token = ApiTokens.generate(new SecureRandom());
    String problem = problems(ROLES.replace("shop-app", token)).get(0);

    assertTrue(problem.contains("the token's name"), problem);
    assertFalse(problem.contains(token.substring(24, 34)), problem);
  }

  @Test
  @Tag("random")
  void aCorruptedFileGivesValidRolesOrProblemsWithLines() {
    List<String> pieces =
        List.of(
            "", "\n", "\r", "\t", " ", ": ", "- ", "[", "}", "*", "&a ", "*a", "!!x ", "\"",
            "---\n", "~", "/", "%s", "\0", "\ud83d");
    RandomRuns.of("role files", 7, 300)
        .run(
            seed -> {
              RandomGenerator random = seed.random();
              for (int i = 0; i < 100; i++) {
                StringBuilder yaml = new StringBuilder(ROLES);
                for (int edits = random.nextInt(1, 4); edits > 0; edits--) {
                  int at = random.nextInt(yaml.length());
                  yaml.replace(
                      at, at + random.nextInt(8), pieces.get(random.nextInt(pieces.size())));
                }
                check(yaml.toString());
              }
            });
  }

  private static void check(String yaml) {
    try {
      for (Role role : RoleFiles.read(yaml)) {
        assertEquals(Optional.empty(), AccessNames.nameProblem(role.name()), yaml);
        role.grants()
            .forEach(
                grant ->
                    assertEquals(
                        Optional.empty(), AccessNames.resourceProblem(grant.resource()), yaml));
      }
    } catch (ConfigException e) {
      assertTrue(e.problems().stream().allMatch(problem -> problem.line() > 0), e.getMessage());
    }
  }
}
