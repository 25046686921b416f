package io.byssus.definitions.yaml;

import io.byssus.definitions.DefinitionKind;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Level;
import io.byssus.runtime.config.Section;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The {@code placement} block. It stands beside the spec, so a change causes no rebuild.
 *
 * @param labels what a replayer must have to run the definition
 * @param stayAwake whether the definition keeps running while it has no input
 */
public record PlacementSettings(Map<String, String> labels, boolean stayAwake) {
  /** The block's key. */
  public static final String KEY = "placement";

  /** The settings of a definition without the block. */
  public static final PlacementSettings DEFAULT = new PlacementSettings(Map.of(), false);

  private static final int MAX_LABELS = 16;

  public PlacementSettings {
    labels = Map.copyOf(labels);
  }

  /** The settings of a document that has been checked. */
  public static PlacementSettings of(String yaml, DefinitionKind<?> kind) {
    return Definitions.readBlock(yaml, KEY, document -> read(document, kind));
  }

  /** The permissions that the definition's author needs for these settings. */
  public List<Permission> needs() {
    return new TreeMap<>(labels)
        .entrySet().stream()
            .map(label -> label.getKey() + "=" + label.getValue())
            .map(label -> new Permission(Level.WRITE, "replayer", label))
            .toList();
  }

  static PlacementSettings read(Section document, DefinitionKind<?> kind) {
    if (kind.runsInConnect()) {
      if (!document.isDescribing() && document.hasKey(KEY)) {
        document.skip(KEY);
        document.problem(
            KEY,
            "is not available for a %s, because Kafka Connect runs it on any replayer that is not reserved; remove the block"
                .formatted(kind.name()));
      }
      return DEFAULT;
    }
    return document.optionalSection(KEY, PlacementSettings::readBlock).orElse(DEFAULT);
  }

  private static PlacementSettings readBlock(Section block) {
    block.about("where the definition runs, and whether it sleeps; a change causes no rebuild");
    Map<String, String> labels =
        block
            .properties("labels")
            .about("only replayers with all of these labels run the definition")
            .orElse(Map.of());
    if (labels.size() > MAX_LABELS) {
      block.problem(
          "labels", "has %d labels; the limit is %d".formatted(labels.size(), MAX_LABELS));
    }
    return new PlacementSettings(
        labels,
        block
            .flag("stayAwake")
            .about("whether the definition keeps running while it has no input")
            .orElse(false));
  }
}
