package io.byssus.cli.kv;

import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses the path of a file in which a command saves its state. The command saves it only after it
 * has written records, so the directory is checked before the command starts.
 */
public final class StateFileText implements ITypeConverter<Path> {
  @Override
  public Path convert(String text) {
    Path file = Path.of(text);
    Path directory = file.toAbsolutePath().getParent();
    if (directory != null && !(Files.isDirectory(directory) && Files.isWritable(directory))) {
      throw new TypeConversionException(
          directory + " is not a writable directory; create it, or specify another file");
    }
    return file;
  }
}
