package io.byssus.sinks.webhook;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.byssus.definitions.DefinitionName;
import io.byssus.engine.tracking.TrackedChange;
import io.byssus.engine.tracking.TrackerFormat;
import io.byssus.engine.tracking.TrackerFormat.Encoded;
import io.byssus.engine.tracking.TrackerStep;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.ExpressionTree;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.ValueType;
import io.byssus.model.Limits;
import io.byssus.sinks.delivery.Change;
import io.byssus.tables.TableKind.Trait;
import io.byssus.tables.TableRecord;
import io.byssus.tables.types.AbsentColumns;
import io.byssus.tables.types.FieldUses;
import io.byssus.tables.types.TableType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Computes a row's body, and encodes the changes of bodies. A deletion is a tombstone. Any other
 * value is a letter for its type, an {@code s} for a snapshot or else a hyphen, and the body.
 */
final class WebhookFormat implements TrackerFormat {
  private static final String TYPE_CODES = "cudlx";
  private static final List<Change.Type> TYPES =
      List.of(
          Change.Type.CREATED,
          Change.Type.UPDATED,
          Change.Type.DELETED,
          Change.Type.TOO_LARGE,
          Change.Type.UNREADABLE);

  private final DefinitionName input;
  private final Map<String, Object> expressions;
  private final Supplier<Optional<TableType>> types;
  private volatile Optional<TableType> type = Optional.empty();
  private volatile Optional<ExpressionTree> template = Optional.empty();
  private volatile Optional<AbsentColumns> absent = Optional.empty();
  private final Set<String> named;

  /** The default body of a member omits {@code until}, which every renewal changes. */
  private final boolean dropsUntil;

  private volatile String problem = "";

  /**
   * Compiles the expressions.
   *
   * @param named see {@link #namedColumns}
   * @param types waits for the generation's plan, and returns the type of the rows if it has one
   */
  WebhookFormat(
      DefinitionName input,
      Map<String, Object> body,
      Set<String> named,
      Supplier<Optional<TableType>> types) {
    this.expressions = body;
    this.named = named;
    this.input = input;
    this.dropsUntil = Trait.MEMBERS.holdsFor(input);
    this.types = types;
  }

  @Override
  public void prepare() {
    Optional<TableType> planned = types.get();
    if (!expressions.isEmpty()) {
      type =
          planned.map(
              table ->
                  new TableType(
                      (ValueType.Row) withoutIntegers(table.row()), table.key(), table.mutable()));
      template = Optional.of(new ExpressionTree(expressions, this::compile));
      absent =
          template.map(
              all -> new AbsentColumns(input, type, FieldUses.of(all.uses(WebhookSpec.ROW))));
    }
  }

  /**
   * Receivers rely on calculations with a BIGINT giving a decimal string, as those without types
   * do.
   */
  private static ValueType withoutIntegers(ValueType type) {
    if (type instanceof ValueType.Row row) {
      return new ValueType.Row(
          Maps.transformValues(row.fields(), WebhookFormat::withoutIntegers), row.ofTable());
    } else if (type instanceof ValueType.ListOf) {
      return new ValueType.ListOf(withoutIntegers(type.item()));
    }
    return type.equals(ValueType.INTEGER) ? ValueType.UNKNOWN : type;
  }

  private CelExpression compile(String text) {
    var expression = new CelExpression(text, List.of(WebhookSpec.ROW));
    return type.map(known -> expression.overColumns(false, Map.of(WebhookSpec.ROW, known.row())))
        .orElseGet(() -> expression.overUntypedColumns(false));
  }

  @Override
  public Set<String> namedColumns() {
    return named;
  }

  /** The last failure of an expression; empty if there was none. */
  String problem() {
    return problem;
  }

  @Override
  public Optional<ByteString> output(TableRecord row, byte[] key, byte[] value) {
    ByteString body =
        body(
            row instanceof TableRecord.TooLarge large
                ? TableRecord.TooLarge.marker(large.bytes())
                : ((TableRecord.Written) row).row());
    return Optional.of(
        body.size() > Limits.MAX_VALUE_BYTES
            ? ByteString.copyFromUtf8(
                "the body has " + body.size() + " bytes; the limit is " + Limits.MAX_VALUE_BYTES)
            : body);
  }

  private ByteString body(ByteString row) {
    if (template.isEmpty() && !dropsUntil) {
      return row;
    }
    byte[] json = row.toByteArray();
    Map<String, Object> fields =
        type.isPresent() ? type.get().read(json) : JsonValues.readObject(json);
    if (template.isEmpty()) {
      fields.remove("until");
    }
    absent.ifPresent(columns -> columns.mark(fields));
    Object body =
        template
            .map(all -> all.evaluate(Map.of(WebhookSpec.ROW, fields), why -> problem = why))
            .orElse(fields);
    return ByteString.copyFrom(JsonValues.write(body));
  }

  @Override
  public Encoded changed(TrackedChange change) {
    byte[] key = change.key().toByteArray();
    if (change.after().isEmpty()) {
      return new Encoded(key, null);
    }
    ByteString body = change.after().get();
    Change.Type type = change.before().isPresent() ? Change.Type.UPDATED : Change.Type.CREATED;
    boolean snapshot = change.cause() == TrackedChange.Cause.SNAPSHOT;
    return new Encoded(
        key, value(body.byteAt(0) == '{' ? type : Change.Type.TOO_LARGE, snapshot, body));
  }

  @Override
  public Optional<Encoded> passed(TableRecord control) {
    return Optional.empty();
  }

  @Override
  public Encoded unreadable(byte[] key, byte[] value, String reason) {
    return new Encoded(
        key == null ? new byte[0] : key,
        value(Change.Type.UNREADABLE, false, ByteString.copyFromUtf8(reason)));
  }

  @Override
  public boolean needsEveryChange() {
    return true;
  }

  @Override
  public boolean publishesDueTimes() {
    return true;
  }

  private static byte[] value(Change.Type type, boolean snapshot, ByteString body) {
    String head = TYPE_CODES.charAt(TYPES.indexOf(type)) + (snapshot ? "s" : "-");
    return ByteString.copyFromUtf8(head).concat(body).toByteArray();
  }

  /** Decodes a record of the output. */
  static Change read(ConsumerRecord<byte[], byte[]> record) {
    ByteString key = ByteString.copyFrom(record.key());
    byte[] value = record.value();
    Change change =
        value == null
            ? Change.deletion(key, record.offset(), TrackerStep.timeMs(record))
            : new Change(
                key,
                TYPES.get(TYPE_CODES.indexOf(value[0])),
                value[1] == 's',
                ByteString.copyFrom(value, 2, value.length - 2),
                record.offset(),
                TrackerStep.timeMs(record));
    return change.at(
        new Change.Position(
            TrackerStep.inputPosition(record),
            TrackerStep.logPosition(record),
            TrackerStep.logServer(record)));
  }
}
