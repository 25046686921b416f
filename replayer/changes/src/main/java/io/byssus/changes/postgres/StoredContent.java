package io.byssus.changes.postgres;

import io.byssus.changes.postgres.TableContent.Fingerprint;
import java.util.Optional;
import java.util.TreeMap;

/** What is stored of a table beside its version, to classify DDL that runs during a stop. */
record StoredContent(String text) {
  /** Precedes {@link TableDefinition#origin}, which is missing before format 6. */
  private static final String ORIGIN = ",origin ";

  static StoredContent of(TableDefinition table) {
    return new StoredContent(
        prefix(table.version(), table)
            + table.content().fingerprint().text()
            + ORIGIN
            + table.origin());
  }

  private static String prefix(Object version, TableDefinition table) {
    return version + "/" + Catalog.version(new TreeMap<>(table.partitions()).toString()) + "/";
  }

  /** Empty if it was stored with another version, or if the table has other partitions now. */
  Optional<Fingerprint> fingerprint(Object version, TableDefinition now) {
    String prefix = prefix(version, now);
    return text.startsWith(prefix)
        ? Optional.of(Fingerprint.parse(text.substring(prefix.length())))
        : Optional.empty();
  }

  Optional<String> origin() {
    int at = text.indexOf(ORIGIN);
    return at < 0 ? Optional.empty() : Optional.of(text.substring(at + ORIGIN.length()));
  }
}
