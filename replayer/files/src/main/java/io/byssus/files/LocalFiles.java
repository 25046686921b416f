package io.byssus.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The files of this machine. */
public final class LocalFiles implements FileStore {
  /** The entry of one file. */
  public static Entry entry(Path file) throws IOException {
    return new Entry(file.toString(), Files.size(file), "");
  }

  @Override
  public List<Entry> list(String folder, String prefix) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (String name : names(folder)) {
      if (!name.startsWith(prefix)) {
        continue;
      }
      Path path = Path.of(folder + name);
      boolean nested = Files.isDirectory(path);
      boolean hidden = DataFolder.isHidden(name, nested);
      long size = nested || (hidden && !Files.exists(path)) ? 0 : Files.size(path);
      entries.add(new Entry(folder + name + (nested ? "/" : ""), size, ""));
      if (nested && !hidden) {
        entries.addAll(list(folder + name + "/", ""));
      }
    }
    return entries;
  }

  private static List<String> names(String folder) throws IOException {
    try (Stream<Path> listed = Files.list(Path.of(folder))) {
      return listed.map(path -> path.getFileName().toString()).toList();
    }
  }

  @Override
  public List<String> sample(String folder) throws IOException {
    Path path = Path.of(folder);
    List<String> addresses = new ArrayList<>();
    if (Files.isDirectory(path)) {
      addresses.add(folder);
      if (Files.isReadable(path)) {
        names(folder).forEach(name -> addresses.add(folder + name));
      }
    }
    return addresses;
  }

  @Override
  public List<String> ancestors(String folder) throws IOException {
    List<String> above = new ArrayList<>();
    for (Path at = Path.of(folder).toRealPath().getParent(); at != null; at = at.getParent()) {
      above.add(DataFolder.asFolder(at.toString()));
    }
    return above;
  }

  @Override
  public InputStream open(Entry file) throws IOException {
    return Files.newInputStream(Path.of(file.address()));
  }

  @Override
  public SeekableByteChannel channel(Entry file) throws IOException {
    return Files.newByteChannel(Path.of(file.address()));
  }

  @Override
  public void close() {}
}
