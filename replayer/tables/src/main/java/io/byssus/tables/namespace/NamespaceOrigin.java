package io.byssus.tables.namespace;

import static io.byssus.keys.KeyExpression.PARTITION_KEY;
import static io.byssus.keys.KeyExpression.SORT_KEY;

import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.model.NamespaceNames;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.Section;
import io.byssus.tables.origin.Catalog;
import io.byssus.tables.origin.Collation;
import io.byssus.tables.origin.Column;
import io.byssus.tables.origin.ColumnType;
import io.byssus.tables.origin.ColumnType.Kind;
import io.byssus.tables.origin.Origin;
import io.byssus.tables.origin.Table;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** A namespace of this cluster, captured as the table {@code namespace.NAME}. */
public record NamespaceOrigin(String name) implements Origin {
  /** The first part of the table's name. */
  public static final String DATABASE = "namespace";

  /** The column with the record's version, as a decimal string. OpenSearch reserves _version. */
  public static final String VERSION = "_record_version";

  /** The column with the expiry time in milliseconds since 1970 UTC, if the record has one. */
  public static final String EXPIRES = "_expires_ms";

  /** The column with a value that is UTF-8 text but does not become a row's fields. */
  public static final String VALUE = "_value";

  /** The column with a value that is not UTF-8 text. */
  public static final String VALUE_BASE64 = "_value_base64";

  /** Reads the key {@code namespace} of a spec. */
  public static NamespaceOrigin read(Section spec) {
    return new NamespaceOrigin(
        spec.string("namespace")
            .about(
                "a namespace of this cluster that retains changes; captured as the table"
                    + " namespace.NAME")
            .check(
                name -> NamespaceNames.problem(name).isEmpty() && !name.startsWith("_"),
                "the name of a namespace that applications write to: a letter a-z followed by up to"
                    + " 61 characters of a-z, 0-9 and -")
            .orElse(""));
  }

  @Override
  public Catalog catalog(UnaryOperator<String> secrets) {
    var key = new ColumnType("a namespace key", Kind.KEY, Scalar.STRING);
    Table table =
        Table.schemaless(
            List.of(
                new Column(PARTITION_KEY, key, Collation.EXACT),
                new Column(SORT_KEY, key, Collation.EXACT)));
    return (database, namespace) -> table;
  }

  @Override
  public String retention() {
    return "resume within the namespace's change retention; otherwise capture takes a new"
        + " snapshot, and the changes in between are skipped";
  }

  @Override
  public boolean writesOutside() {
    return false;
  }

  @Override
  public boolean hasShadowTables() {
    return false;
  }

  @Override
  public Optional<String> whyNoHiddenColumns() {
    return Optional.of("values of a namespace are captured whole, and a view can select fields");
  }

  @Override
  public Endpoint describe() {
    return Endpoints.of("namespace", name);
  }

  @Override
  public Needs needs() {
    return new Needs().add(Permission.namespace(Level.READ, name));
  }

  @Override
  public List<String> tables() {
    return List.of(DATABASE + "." + name);
  }
}
