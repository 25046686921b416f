package io.byssus.spark.namespaces;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.catalog.TableProvider;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.SupportsTruncate;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.sources.DataSourceRegister;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * {@code byssus}: a namespace as a DataFrame, read by a task for each shard, and the bulk load into
 * one. Options: {@code endpoints}, {@code namespace}, and optionally {@code tls} and {@code
 * tokenFile}; {@code callerName} is the name for quotas.
 */
public final class NamespaceSource implements TableProvider, DataSourceRegister {
  static final String PARTITION_KEY = "partition_key";
  static final String SORT_KEY = "sort_key";
  static final String VALUE = "value";
  static final String VERSION = "version";

  /** A string of Spark holds any bytes; {@code cast(value as binary)} returns them unchanged. */
  static final StructType COLUMNS =
      new StructType()
          .add(PARTITION_KEY, DataTypes.StringType, false)
          .add(SORT_KEY, DataTypes.StringType, false)
          .add(VALUE, DataTypes.StringType, false)
          .add(VERSION, DataTypes.LongType, false);

  /** For Spark, which makes it by its name. */
  public NamespaceSource() {}

  @Override
  public String shortName() {
    return "byssus";
  }

  @Override
  public StructType inferSchema(CaseInsensitiveStringMap options) {
    NamespaceOptions.of(options);
    return COLUMNS;
  }

  @Override
  public Table getTable(StructType schema, Transform[] partitioning, Map<String, String> options) {
    return new NamespaceTable(options);
  }

  /**
   * A namespace as a table.
   *
   * @param options those of {@code CREATE TABLE}, which scans and writes do not bring
   */
  private record NamespaceTable(Map<String, String> options)
      implements SupportsRead, SupportsWrite {
    private CaseInsensitiveStringMap with(CaseInsensitiveStringMap ofUse) {
      Map<String, String> all = new HashMap<>(new CaseInsensitiveStringMap(options));
      all.putAll(ofUse);
      return new CaseInsensitiveStringMap(all);
    }

    @Override
    public String name() {
      return "byssus";
    }

    @Override
    @SuppressWarnings("deprecation") // Its successor builds on it.
    public StructType schema() {
      return COLUMNS;
    }

    @Override
    public Set<TableCapability> capabilities() {
      Set<TableCapability> all =
          EnumSet.of(
              TableCapability.BATCH_READ,
              TableCapability.BATCH_WRITE,
              TableCapability.TRUNCATE,
              TableCapability.STREAMING_WRITE,
              TableCapability.ACCEPT_ANY_SCHEMA);
      if (takesQueries()) {
        all.add(TableCapability.V1_BATCH_WRITE);
      }
      return all;
    }

    private boolean takesQueries() {
      return !options.containsKey(QueryWrite.BY_TASK);
    }

    @Override
    public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
      return new NamespaceScanBuilder(NamespaceOptions.of(with(options)));
    }

    @Override
    public WriteBuilder newWriteBuilder(LogicalWriteInfo write) {
      CaseInsensitiveStringMap all = with(write.options());
      NamespaceOptions where = NamespaceOptions.of(all);
      RecordColumns columns = RecordColumns.of(write.schema());
      return new SupportsTruncate() {
        private Write built = new NamespaceWrite(where, columns);
        private Optional<FileOverwrite> files = Optional.empty();

        @Override
        public WriteBuilder truncate() {
          var overwrite =
              new NamespaceOverwrite(
                  where,
                  columns,
                  NamespaceOverwrite.minRecords(all),
                  NamespaceOverwrite.discardWrites(all));
          built = overwrite;
          files = Optional.of(new FileOverwrite(overwrite, FileOverwrite.path(all)));
          return this;
        }

        @Override
        public Write build() {
          return takesQueries() ? new QueryWrite(built, files, all) : built;
        }
      };
    }
  }
}
