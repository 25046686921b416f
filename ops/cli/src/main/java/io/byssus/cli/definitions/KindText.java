package io.byssus.cli.definitions;

import io.byssus.definitions.yaml.DefinitionKinds;
import java.util.Iterator;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Kinds of definitions as people type them: {@code ChangeSource}, {@code sinks}, {@code cs}. */
final class KindText implements ITypeConverter<String> {
  static final String HELP =
      "The kind, such as ChangeSource. Case-insensitive; short forms such as sinks and cs also"
          + " work.";

  @Override
  public String convert(String text) {
    return DefinitionKinds.meant(text)
        .orElseThrow(
            () ->
                new TypeConversionException(
                    "'"
                        + text
                        + "' is not a definition kind; the kinds are "
                        + String.join(", ", DefinitionKinds.byName().keySet())
                        + " (use 'byssus kv' to read and write records)"));
  }

  /** All of them, for the shell to complete. */
  static final class Names implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return DefinitionKinds.byName().keySet().iterator();
    }
  }
}
