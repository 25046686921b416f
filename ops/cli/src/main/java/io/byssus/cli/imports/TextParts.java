package io.byssus.cli.imports;

import com.google.common.io.CountingInputStream;
import io.byssus.files.DataFile;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads files of JSON lines or CSV in turn. Failures name their file. */
final class TextParts implements Closeable {
  private final InputFiles input;
  private final InputOptions options;
  private final ColumnOptions columns;
  private final long totalBytes;
  private long finishedBytes;
  private int index = -1;
  private CountingInputStream content;
  private ImportInput current;
  private Map<String, String> partition = Map.of();

  private interface Step<T, E extends Exception> {
    T run() throws IOException, E;
  }

  TextParts(InputFiles input, InputOptions options, ColumnOptions columns) {
    this.input = input;
    this.options = options;
    this.columns = columns;
    this.totalBytes = input.bytes();
  }

  /** Opens the next file that has content, and returns false if there is none. */
  boolean openNext() throws IOException {
    while (index + 1 < input.files().size()) {
      close();
      finishedBytes += index < 0 ? 0 : file().entry().size();
      index++;
      content = new CountingInputStream(input.store().open(file().entry()));
      partition = file().partition();
      List<String> supplied = List.copyOf(partition.keySet());
      // Spark writes a file for an empty partition too.
      Optional<ImportInput> opened =
          named(() -> ImportInput.text(content, file().address(), options, columns, supplied));
      if (opened.isPresent()) {
        current = opened.get();
        return true;
      }
    }
    return false;
  }

  /** The next row of the open file; empty at its end, or if none is open. */
  Optional<Row> next() throws IOException, BadRowException {
    return current == null
        ? Optional.empty()
        : this.<Optional<Row>, BadRowException>named(current.rows()::next);
  }

  private <T, E extends Exception> T named(Step<T, E> step) throws IOException, E {
    try {
      return step.run();
    } catch (ByssusException e) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST, file().address() + ": " + e.getMessage(), e);
    } catch (FileSystemException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException("cannot read " + file().address() + ": " + e.getMessage(), e);
    }
  }

  /** The file that was opened last. */
  DataFile file() {
    return input.files().get(index);
  }

  /** The columns that the folders of {@link #file} define. */
  Map<String, String> partition() {
    return partition;
  }

  /** The position of {@link #file} in the input. */
  int index() {
    return index;
  }

  /** The open file's input. */
  ImportInput current() {
    return current;
  }

  int percentRead() {
    long read = finishedBytes + (content == null ? 0 : content.getCount());
    return totalBytes == 0 ? 100 : (int) (read * 100 / totalBytes);
  }

  @Override
  public void close() throws IOException {
    Closeable open = current == null ? content : current;
    current = null;
    if (open != null) {
      open.close();
    }
  }
}
