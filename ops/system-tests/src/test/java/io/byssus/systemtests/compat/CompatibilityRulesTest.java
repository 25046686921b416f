package io.byssus.systemtests.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The comparison of two APIs reports incompatible changes and accepts compatible ones. */
final class CompatibilityRulesTest {
  /** A released type. */
  public interface Released {
    int size();

    default void clear() {}
  }

  /** A compatible successor: one method is added and one gets a default. */
  public interface Extended extends Released {
    @Override
    default int size() {
      return 0;
    }

    default void reset() {}
  }

  /** An incompatible successor: a return type changes and a default is removed. */
  public interface Changed {
    long size();

    void clear();
  }

  @Test
  void addedMembersAndSupertypesAreCompatible() {
    assertEquals(List.of(), api(Extended.class).breaksSince(api(Released.class)));
  }

  @Test
  void changedSignaturesAndNewAbstractMethodsAreReported() {
    assertEquals(
        List.of(
            "removed or changed: sdk T: can override public int size()",
            "removed or changed: sdk T: public int size()",
            "new requirement: sdk T: requires an implementation of public long size()",
            "new requirement: sdk T: requires an implementation of public void clear()"),
        api(Changed.class).breaksSince(api(Released.class)));
  }

  @Test
  void onlyNewSubjectsMayHaveNewRequirements() {
    PublicApi released = new PublicApi(List.of("command a: exists", "command a: requires --x"));
    PublicApi current =
        new PublicApi(
            List.of(
                "command a: exists",
                "command a: requires --y",
                "command b: exists",
                "command b: requires --z"));
    assertEquals(
        List.of("new requirement: command a: requires --y"), current.breaksSince(released));
  }

  /** The facts of a type, as if its name were {@code T}. */
  private static PublicApi api(Class<?> type) {
    PublicApi api = new PublicApi(List.of());
    SdkFacts.describe(type, api);
    return new PublicApi(
        api.lines().stream().map(line -> line.replace(type.getName() + ":", "T:")).toList());
  }
}
