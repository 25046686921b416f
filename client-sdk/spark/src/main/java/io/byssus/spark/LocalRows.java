package io.byssus.spark;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.PartitionKey;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.data.GenericFileWriterFactory;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.InternalRecordWrapper;
import org.apache.iceberg.io.FanoutDataWriter;
import org.apache.iceberg.io.OutputFileFactory;
import org.apache.iceberg.util.PropertyUtil;
import org.apache.spark.sql.Row;

/**
 * Rows in the driver's memory, which are written without Spark because its writer cannot make an
 * append conditional.
 *
 * @param columns the names of each row's values; the table's other columns are null
 */
record LocalRows(List<String> columns, List<Row> rows) {

  /** Writes the rows to data files of a table, without committing them. */
  List<DataFile> write(Table table) {
    var writer =
        new FanoutDataWriter<>(
            new GenericFileWriterFactory.Builder(table).build(),
            OutputFileFactory.builderFor(table, 0, 0).build(),
            table.io(),
            PropertyUtil.propertyAsLong(
                table.properties(),
                TableProperties.WRITE_TARGET_FILE_SIZE_BYTES,
                TableProperties.WRITE_TARGET_FILE_SIZE_BYTES_DEFAULT));
    GenericRecord empty = GenericRecord.create(table.schema());
    var partition = new PartitionKey(table.spec(), table.schema());
    var wrapper = new InternalRecordWrapper(table.schema().asStruct());
    try (writer) {
      for (Row row : rows) {
        GenericRecord record = empty.copy();
        for (int i = 0; i < columns.size(); i++) {
          Object value = row.get(i);
          record.setField(
              columns.get(i), value instanceof Instant at ? at.atOffset(ZoneOffset.UTC) : value);
        }
        partition.partition(wrapper.wrap(record));
        writer.write(record, table.spec(), partition);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("failed to write a data file of " + table.name(), e);
    }
    return writer.result().dataFiles();
  }
}
