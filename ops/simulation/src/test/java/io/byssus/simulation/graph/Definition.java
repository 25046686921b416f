package io.byssus.simulation.graph;

import java.util.List;
import java.util.Random;

/**
 * A definition as YAML and as SQL. Both have placeholders for {@link Settings}.
 *
 * @param edges a description of each input and its use, for the report
 * @param sql returns the columns pk, sk, t, item, n, expires and doc; {@code <NAME>} is the table
 *     of another definition
 */
record Definition(Input output, List<Input> inputs, List<String> edges, String spec, String sql) {
  /** What a change of a definition alters. */
  record Settings(int min, int spanHours, int keepHours, int limit, int partitions) {
    static Settings random(Random random) {
      return new Settings(
          random.nextInt(3),
          1 + random.nextInt(4),
          // Longer than any event is late, and than a session's gap.
          Sources.MAX_LATE_HOURS + 2 + random.nextInt(6),
          1 + random.nextInt(4),
          1 + random.nextInt(3));
    }

    String fill(String text) {
      return text.replace("$MIN", "" + min)
          .replace("$SPAN", "" + spanHours * GraphRun.HOUR)
          .replace("$KEEP", "" + keepHours * GraphRun.HOUR)
          .replace("$LIMIT", "" + limit);
    }
  }

  String name() {
    return output.name();
  }

  String yaml(Settings settings) {
    return "{apiVersion: byssus/v1, kind: %s, metadata: {name: %s}, spec: {%s, partitions: %d}}"
        .formatted(output.kind().text, name(), settings.fill(spec), settings.partitions());
  }
}
