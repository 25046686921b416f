package io.byssus.cli.imports;

import io.byssus.client.admin.ConflictRule;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/** Makes records of rows. */
final class RecordMapping {
  /** What a record has as commands print it; no other field of one is passed over in silence. */
  private static final Columns RECORD =
      new Columns(
          List.of(
              "partition_key",
              "sort_key",
              "value",
              "version",
              "expires",
              "base64",
              "shard",
              "position",
              "age_ms",
              "result_age_ms",
              "result_condition"));

  private final Columns columns;
  private final Optional<ConflictRule> rule;

  /** Columns that the user names and no row had yet: the first JSON object need not have all. */
  private final Set<String> unseen;

  /** Whether rows are records as commands print them. */
  private final boolean exported;

  private final Template partitionKey;
  private final Optional<Template> sortKey;
  private final boolean sortKeyMayLack;

  /** Empty: a JSON object of the fields that are named, or of all. */
  private final Optional<Template> value;

  private final List<String> valueFields;
  private final Optional<Template> version;
  private final Optional<Template> expires;

  /** Whether a record without an expiry had none when it was exported. */
  private final boolean expiryOfExport;

  /** The only fields that rows may have, where the value is not all of them; else empty. */
  private final Optional<Columns> known;

  /**
   * Finds the columns that the options leave open.
   *
   * @param rule of the namespace; empty: not known
   * @throws ByssusException where it is not clear which they are
   */
  RecordMapping(ColumnOptions options, Columns columns, Optional<ConflictRule> rule) {
    this.columns = columns;
    this.rule = rule;
    this.unseen = new TreeSet<>(options.named());
    unseen.removeIf(name -> columns.has(name) || columns.has(JsonRow.plain(name)));
    this.exported = columns.has("partition_key");
    this.partitionKey = options.partitionKey().map(this::found).orElseGet(this::key);
    this.sortKey = options.sortKey().map(this::found).or(() -> ofRecord("sort_key"));
    this.sortKeyMayLack = options.sortKey().isEmpty();
    this.valueFields = options.valueFields().stream().map(this::found).toList();
    boolean chosen = options.value().isPresent() || !valueFields.isEmpty();
    this.known = chosen ? Optional.empty() : known(options);
    this.value =
        known.isPresent()
            ? Optional.of(Template.ofField(found("value")))
            : options.value().map(this::found);
    this.version = options.version().map(this::found).or(this::version);
    this.expires = options.expires().map(this::found).or(() -> ofRecord("expires"));
    this.expiryOfExport = exported && options.expires().isEmpty();
    checkVersion(options);
  }

  /** The column value is the value as it is where the others are parts of a record. */
  private Optional<Columns> known(ColumnOptions options) {
    if (exported && columns.has("value")) {
      return Optional.of(RECORD);
    }
    if (exported && columns.names().stream().allMatch(RECORD::has)) {
      throw invalid("there is no column named value; choose one with --value from " + columns);
    }
    boolean pair = columns.names().size() == 2 && columns.has("value") && options.named().isEmpty();
    return pair ? Optional.of(columns) : Optional.empty();
  }

  private Optional<Template> version() {
    boolean asked = exported || isUnder(ConflictRule.VERSION) && columns.has("version");
    return asked ? Optional.of(Template.ofField(found("version"))) : Optional.empty();
  }

  private void checkVersion(ColumnOptions options) {
    if (isUnder(ConflictRule.VERSION) && options.version().isEmpty() && !columns.has("version")) {
      throw invalid(
          "the namespace has the conflict rule 'version', so each record needs a version:"
              + " choose its column with --version from "
              + columns);
    }
    if (isUnder(ConflictRule.LOG_ORDER) && options.version().isPresent()) {
      throw invalid(
          "the namespace has the conflict rule 'log-order', so the log assigns versions:"
              + " remove --version");
    }
  }

  private boolean isUnder(ConflictRule asked) {
    return rule.isPresent() && rule.get() == asked;
  }

  private static ByssusException invalid(String message) {
    return new ByssusException(ErrorCode.INVALID_REQUEST, message);
  }

  /** As the input spells it; JSON objects may have fields that the first of them lacks. */
  private String found(String name) {
    return columns.find(name).orElse(name);
  }

  private Template found(Template template) {
    return template.renamed(this::found);
  }

  private Optional<Template> ofRecord(String name) {
    return exported ? Optional.of(Template.ofField(found(name))) : Optional.empty();
  }

  private Template key() {
    List<String> keys =
        columns.has("partition_key")
            ? List.of("partition_key")
            : ColumnOptions.KEYS.stream().filter(columns::has).toList();
    if (keys.size() == 1) {
      return Template.ofField(found(keys.get(0)));
    }
    throw invalid(
        "cannot identify the partition key; choose its column with --partition-key"
            + " from "
            + columns);
  }

  /**
   * Makes a record of a row.
   *
   * @throws BadRowException where it is none, or past a limit
   */
  ImportedRecord record(Row row) throws BadRowException {
    checkFields(row);
    if (!unseen.isEmpty()) {
      row.fields().forEach(unseen::remove);
    }
    byte[] partition = partitionKey.of(row);
    byte[] sort =
        sortKey.isEmpty() || sortKeyMayLack && !sortKey.get().isIn(row)
            ? new byte[0]
            : sortKey.get().of(row);
    byte[] content =
        value.isPresent()
            ? value.get().of(row)
            : valueFields.isEmpty() ? row.object() : row.object(valueFields);
    if (partition.length == 0) {
      throw new BadRowException(
          row.line(),
          "the partition key, " + partitionKey + ", is empty; it must have 1 byte or more");
    }
    checkSize(row, "the key", partition.length + sort.length, Limits.MAX_KEY_BYTES);
    checkSize(row, "the value", content.length, Limits.MAX_VALUE_BYTES);
    Optional<Instant> end = expires(row);
    String given = text(version, row);
    // An export names no expiry where a record has none, whatever the namespace's default.
    boolean unending = expiryOfExport && end.isEmpty() && !given.isEmpty();
    return new ImportedRecord(
        row.line(), partition, sort, content, version(given, row), end, unending);
  }

  Set<String> unseen() {
    return unseen;
  }

  private void checkFields(Row row) throws BadRowException {
    if (known.isEmpty()) {
      return;
    }
    for (String field : row.fields()) {
      if (!field.isEmpty() && !known.get().has(field)) {
        throw new BadRowException(
            row.line(),
            field
                + " is not a record field (key, value, version or expiry). Use '--value value' to"
                + " ignore this column, or '--value value,"
                + field
                + "' to store both columns as a JSON object");
      }
    }
  }

  private static void checkSize(Row row, String what, int bytes, int limit) throws BadRowException {
    if (bytes > limit) {
      throw new BadRowException(
          row.line(), what + " has " + bytes + " bytes; the limit is " + limit);
    }
  }

  private OptionalLong version(String text, Row row) throws BadRowException {
    if (isUnder(ConflictRule.LOG_ORDER) || rule.isEmpty() && text.isEmpty()) {
      return OptionalLong.empty();
    }
    try {
      long number = Long.parseUnsignedLong(text);
      if (number != 0) {
        return OptionalLong.of(number);
      }
    } catch (NumberFormatException e) {
      // Refused below.
    }
    throw new BadRowException(
        row.line(),
        "the version is '"
            + text
            + "'; it must be a whole number from 1 to "
            + Long.toUnsignedString(-1));
  }

  private Optional<Instant> expires(Row row) throws BadRowException {
    String text = text(expires, row);
    if (text.isEmpty()) {
      return Optional.empty();
    }
    try {
      Instant moment = OffsetDateTime.parse(text).toInstant();
      if (moment.toEpochMilli() > 0) {
        return Optional.of(moment);
      }
    } catch (DateTimeException | ArithmeticException e) {
      // Refused below.
    }
    throw new BadRowException(
        row.line(),
        "the expiry is '"
            + text
            + "'; it must be a timestamp after 1970, as in 2026-11-22T10:00:00Z");
  }

  /** The text of a part that a row may lack. */
  private static String text(Optional<Template> part, Row row) throws BadRowException {
    return part.isPresent() && part.get().isIn(row)
        ? new String(part.get().of(row), StandardCharsets.UTF_8)
        : "";
  }
}
