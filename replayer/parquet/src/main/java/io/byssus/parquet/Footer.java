package io.byssus.parquet;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.parquet.format.ColumnChunk;
import org.apache.parquet.format.FileMetaData;
import org.apache.parquet.format.RowGroup;
import org.apache.parquet.format.SchemaElement;
import org.apache.parquet.format.Util;
import org.apache.parquet.format.converter.ParquetMetadataConverter;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.Type;

/**
 * The validated metadata at the end of a file.
 *
 * @param groups the row groups that have rows
 * @param createdBy the writer's name and version, or null
 */
record Footer(MessageType schema, List<RowGroup> groups, String createdBy) {
  static final int SIGNATURE_BYTES = 8;

  private static final String MAGIC = "PAR1";

  /** The footer's length and the magic number. */
  private static final int TAIL_BYTES = 8;

  static Footer read(SeekableByteChannel file) throws IOException {
    InputStream in = new BufferedInputStream(Channels.newInputStream(file.position(start(file))));
    try {
      FileMetaData metadata = Util.readFileMetaData(in);
      if (metadata.isSetEncryption_algorithm()) {
        throw encrypted();
      }
      for (SchemaElement field : metadata.schema) {
        // A logical type that is newer than the library is read as its physical type.
        if (field.isSetLogicalType() && field.logicalType.getSetField() == null) {
          field.unsetLogicalType();
        }
      }
      // Without row groups, the library does not parse statistics, which are not needed.
      var schemaOnly = new FileMetaData(metadata.version, metadata.schema, 0, List.of());
      MessageType schema =
          new ParquetMetadataConverter()
              .fromParquetMetadata(schemaOnly)
              .getFileMetaData()
              .getSchema();
      checkNames(schema);
      List<RowGroup> groups = metadata.row_groups.stream().filter(g -> g.num_rows != 0).toList();
      int columns = schema.getPaths().size();
      for (RowGroup group : groups) {
        check(group, columns);
      }
      return new Footer(schema, groups, metadata.created_by);
    } catch (UnreadableParquetException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw UnreadableParquetException.damaged("the footer", e);
    }
  }

  /** Whether the bytes begin a plain (PAR1) or an encrypted (PARE) file. */
  static boolean isSignature(byte[] start) {
    // A control character must follow, because text such as PARENT_ID has the same prefix.
    return magic(start, 0).matches("(?s)PAR[1E].{0,3}[\\x00-\\x08\\x0E-\\x1F].*");
  }

  private static long start(SeekableByteChannel file) throws IOException {
    long size = file.size();
    if (size == 0) {
      throw new UnreadableParquetException("is empty (0 bytes), so it is not a Parquet file");
    }
    byte[] head = read(file, 0, SIGNATURE_BYTES);
    if (!magic(head, 0).startsWith(MAGIC)) {
      if (isSignature(head)) {
        throw encrypted();
      }
      throw new UnreadableParquetException("is not a Parquet file: it does not begin with PAR1");
    }
    if (size >= MAGIC.length() + TAIL_BYTES) {
      byte[] tail = read(file, size - TAIL_BYTES, TAIL_BYTES);
      int length = ByteBuffer.wrap(tail).order(ByteOrder.LITTLE_ENDIAN).getInt();
      long start = size - TAIL_BYTES - length;
      if (magic(tail, Integer.BYTES).equals(MAGIC) && length > 0 && start >= MAGIC.length()) {
        return start;
      }
    }
    throw new UnreadableParquetException(
        "has no Parquet footer, so it is truncated or still being written. Copy or write it again");
  }

  private static byte[] read(SeekableByteChannel file, long position, int length)
      throws IOException {
    return Channels.newInputStream(file.position(position)).readNBytes(length);
  }

  private static String magic(byte[] bytes, int from) {
    return new String(bytes, from, bytes.length - from, StandardCharsets.ISO_8859_1);
  }

  private static UnreadableParquetException encrypted() {
    return new UnreadableParquetException(
        "is an encrypted Parquet file, which is not supported. Write it again without encryption");
  }

  private static void checkNames(GroupType group) throws UnreadableParquetException {
    Set<String> names = new HashSet<>();
    for (Type field : group.getFields()) {
      if (!names.add(field.getName())) {
        throw new UnreadableParquetException(
            "has two columns named " + field.getName() + ". Rename one of them");
      }
      if (field instanceof GroupType nested) {
        checkNames(nested);
      }
    }
  }

  private static void check(RowGroup group, int columns) throws IOException {
    if (group.num_rows < 0 || group.columns.size() != columns) {
      throw new IOException("a row group does not match the schema");
    }
    for (ColumnChunk chunk : group.columns) {
      if (chunk.isSetFile_path() && !chunk.file_path.isEmpty()) {
        throw new UnreadableParquetException(
            "contains only the metadata of other files, such as "
                + chunk.file_path
                + ". Specify the data files");
      }
      if (!PageCodecs.SUPPORTED.contains(chunk.meta_data.codec)) {
        throw new UnreadableParquetException(
            "is compressed with "
                + chunk.meta_data.codec
                + ", which is not supported. Write it again with snappy, gzip, zstd, lz4 or no"
                + " compression");
      }
    }
  }
}
