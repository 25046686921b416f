package io.byssus.cli.imports;

import io.byssus.files.DataFile;
import io.byssus.files.DataFolder;
import io.byssus.files.FileStore;
import io.byssus.files.LocalFiles;
import io.byssus.files.S3Files;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.parquet.ParquetFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The files of an input, in a directory or in S3.
 *
 * @param files at least one
 */
public record InputFiles(FileStore store, List<DataFile> files) {
  /**
   * Lists a directory, or returns a Parquet file.
   *
   * @return empty for a text file or a pipe, which is read as a stream
   * @throws ByssusException if the directory's files are not a complete table
   */
  public static Optional<InputFiles> of(Path path, InputOptions options) throws IOException {
    var store = new LocalFiles();
    if (Files.isDirectory(path)) {
      return Optional.of(of(store, path.toString(), DataFolder.list(store, path.toString())));
    }
    if (!Files.isRegularFile(path)) {
      return Optional.empty();
    }
    var file = new InputFiles(store, List.of(DataFile.of(LocalFiles.entry(path))));
    return file.isParquet(options) ? Optional.of(file) : Optional.empty();
  }

  /** Lists what an address matches; see {@link DataFolder#find}. */
  public static InputFiles of(S3Files store, String address) throws IOException {
    return of(store, address, DataFolder.find(store, address));
  }

  private static InputFiles of(FileStore store, String address, DataFolder.Listing listing) {
    if (listing.files().isEmpty()) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST, address + " contains no Parquet, JSON Lines or CSV files");
    }
    return new InputFiles(store, listing.files());
  }

  /** The total size of the files. */
  public long bytes() {
    return files.stream().mapToLong(file -> file.entry().size()).sum();
  }

  /** Whether the input is one file that was specified itself, so that messages need not name it. */
  boolean isSingle() {
    return files.get(0).address().equals(files.get(0).folder());
  }

  boolean isParquet(InputOptions options) throws IOException {
    if (options.format().isPresent()) {
      return options.format().get() == ImportFormat.PARQUET;
    }
    if (!isSingle() && files.stream().anyMatch(file -> file.address().endsWith(".parquet"))) {
      return true;
    }
    DataFile first =
        files.stream().filter(file -> file.entry().size() > 0).findFirst().orElse(files.get(0));
    try (InputStream in = store.open(first.entry())) {
      return ParquetFile.isParquet(in.readNBytes(ParquetFile.SIGNATURE_BYTES));
    }
  }
}
