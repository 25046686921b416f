package io.byssus.parquet;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.util.zip.CRC32;
import org.apache.parquet.bytes.BytesInput;
import org.apache.parquet.column.Encoding;
import org.apache.parquet.column.page.DataPage;
import org.apache.parquet.column.page.DataPageV1;
import org.apache.parquet.column.page.DataPageV2;
import org.apache.parquet.column.page.DictionaryPage;
import org.apache.parquet.column.page.PageReader;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.CompressionCodec;
import org.apache.parquet.format.DataPageHeader;
import org.apache.parquet.format.DataPageHeaderV2;
import org.apache.parquet.format.PageHeader;
import org.apache.parquet.format.PageType;
import org.apache.parquet.format.Util;
import org.apache.parquet.io.ParquetDecodingException;

/** Reads the pages of one column in one row group, one page at a time. */
final class ColumnPages implements PageReader {
  private static final int HEADER_BUFFER_BYTES = 512;

  /** Limits the size of one read, for which the JDK allocates a direct buffer. */
  private static final int MAX_READ_BYTES = 1 << 20;

  private final SeekableByteChannel file;
  private final ColumnMetaData chunk;
  private final PageBuffers buffers;
  private final int column;
  private final long start;
  private long position;
  private long values;

  ColumnPages(SeekableByteChannel file, ColumnMetaData chunk, PageBuffers buffers, int column) {
    this.file = file;
    this.chunk = chunk;
    this.buffers = buffers;
    this.column = column;
    // Some writers store the offset 0 if there is no dictionary.
    long dictionary = chunk.dictionary_page_offset;
    this.start =
        dictionary > 0 && dictionary < chunk.data_page_offset ? dictionary : chunk.data_page_offset;
    this.position = start;
  }

  @Override
  public long getTotalValueCount() {
    return chunk.num_values;
  }

  /** Whether the pages that were read have exactly as many values as the footer declares. */
  boolean isComplete() {
    return values == chunk.num_values;
  }

  @Override
  public DictionaryPage readDictionaryPage() {
    try {
      PageHeader header = header();
      if (header.type != PageType.DICTIONARY_PAGE) {
        position = start;
        return null;
      }
      int count = header.dictionary_page_header.num_values;
      if (count < 0 || count > header.uncompressed_page_size) {
        throw new IOException("a dictionary declares " + count + " values");
      }
      ByteBuffer in = body(header);
      ByteBuffer out = buffers.dictionary(column, header.uncompressed_page_size);
      PageCodecs.decompress(chunk.codec, in, out);
      return new DictionaryPage(
          BytesInput.from(out.flip()), count, encoding(header.dictionary_page_header.encoding));
    } catch (IOException e) {
      throw new ParquetDecodingException(e);
    }
  }

  @Override
  public DataPage readPage() {
    try {
      while (values < chunk.num_values) {
        PageHeader header = header();
        ByteBuffer in = body(header);
        DataPage page =
            switch (header.type) {
              case DATA_PAGE -> version1(header, in);
              case DATA_PAGE_V2 -> version2(header, in);
              case INDEX_PAGE -> null;
              case DICTIONARY_PAGE -> throw new IOException("a column has too few values");
            };
        if (page != null && page.getValueCount() > 0) {
          values += page.getValueCount();
          return page;
        }
      }
      return null;
    } catch (IOException e) {
      throw new ParquetDecodingException(e);
    }
  }

  private DataPage version1(PageHeader header, ByteBuffer in) throws IOException {
    DataPageHeader page = header.data_page_header;
    ByteBuffer out = buffers.data(column, header.uncompressed_page_size);
    PageCodecs.decompress(chunk.codec, in, out);
    return new DataPageV1(
        BytesInput.from(out.flip()),
        page.num_values,
        header.uncompressed_page_size,
        null,
        encoding(page.repetition_level_encoding),
        encoding(page.definition_level_encoding),
        encoding(page.encoding));
  }

  /** In this version, the levels precede the values and are never compressed. */
  private DataPage version2(PageHeader header, ByteBuffer in) throws IOException {
    DataPageHeaderV2 page = header.data_page_header_v2;
    int repetition = page.repetition_levels_byte_length;
    int levels = repetition + page.definition_levels_byte_length;
    ByteBuffer out = buffers.data(column, header.uncompressed_page_size);
    out.put(in.slice(0, levels));
    PageCodecs.decompress(
        page.is_compressed ? chunk.codec : CompressionCodec.UNCOMPRESSED,
        in.slice(levels, in.limit() - levels),
        out.slice());
    return DataPageV2.uncompressed(
        page.num_rows,
        page.num_nulls,
        page.num_values,
        BytesInput.from(out.slice(0, repetition)),
        BytesInput.from(out.slice(repetition, levels - repetition)),
        encoding(page.encoding),
        BytesInput.from(out.slice()),
        null);
  }

  private static Encoding encoding(org.apache.parquet.format.Encoding encoding) {
    return Encoding.valueOf(encoding.name());
  }

  private PageHeader header() throws IOException {
    var in = new HeaderStream(file.position(position));
    PageHeader header = Util.readPageHeader(in);
    position = file.position() - in.unread();
    return header;
  }

  private ByteBuffer body(PageHeader header) throws IOException {
    int size = header.compressed_page_size;
    if (size > file.size() - position) {
      throw new EOFException("a page extends past the end of the file");
    }
    ByteBuffer body = buffers.compressed(size);
    while (body.position() < size) {
      body.limit(body.position() + Math.min(size - body.position(), MAX_READ_BYTES));
      if (file.position(position + body.position()).read(body) < 0) {
        throw new EOFException("the file was truncated while it was read");
      }
    }
    position += size;
    if (header.isSetCrc()) {
      var checksum = new CRC32();
      checksum.update(body.flip());
      if ((int) checksum.getValue() != header.crc) {
        throw new IOException(
            "wrong checksum in a page of column " + String.join(".", chunk.path_in_schema));
      }
    }
    return body.flip();
  }

  /** A header's length is known only after it is parsed, so this stream reports its read-ahead. */
  private static final class HeaderStream extends BufferedInputStream {
    HeaderStream(SeekableByteChannel file) {
      super(Channels.newInputStream(file), HEADER_BUFFER_BYTES);
    }

    int unread() {
      return count - pos;
    }
  }
}
