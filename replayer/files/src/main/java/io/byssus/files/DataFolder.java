package io.byssus.files;

import io.byssus.files.FileStore.Entry;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.snapshots.S3Reader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the data files of a folder, in name order. It skips marker files, and refuses a folder
 * whose files are not a complete table with a {@link ByssusException}.
 */
public final class DataFolder {
  /** The metadata folders of formats that keep deleted or uncommitted rows in data files. */
  private static final Map<String, String> TABLE_FORMATS =
      Map.of(
          "_delta_log", "a Delta Lake table",
          ".hoodie", "a Hudi table",
          "_spark_metadata", "the output of a Spark stream");

  /** What Hadoop, Redshift and Athena write beside the data, without a leading underscore. */
  private static final Pattern MARKER =
      Pattern.compile(".*_\\$folder\\$|(.*[._-])?manifest|.*-manifest\\.csv|.*\\.metadata");

  private final FileStore store;
  private final NavigableMap<String, Entry> listed = new TreeMap<>();
  private final List<DataFile> files = new ArrayList<>();
  private final List<Entry> markers = new ArrayList<>();
  private final String root;

  /**
   * The result of a listing.
   *
   * @param markers the skipped files, such as {@code _SUCCESS}
   */
  public record Listing(List<DataFile> files, List<Entry> markers) {}

  private DataFolder(FileStore store, String root) {
    this.store = store;
    this.root = root;
  }

  /** Lists a folder and its subfolders. */
  public static Listing list(FileStore store, String address) throws IOException {
    var folder = new DataFolder(store, asFolder(address));
    folder.load("");
    return folder.select(List.of());
  }

  /**
   * Lists the files and folders that a pattern of the form {@link S3Files#ADDRESS} matches. In it,
   * {@code *} stands for any characters except a slash.
   */
  public static Listing find(S3Files store, String pattern) throws IOException {
    int star = pattern.indexOf('*');
    if (star < 0) {
      var folder = new DataFolder(store, asFolder(pattern));
      folder.load("");
      if (!folder.listed.isEmpty()
          || pattern.endsWith("/")
          || store.ancestors(folder.root).isEmpty()) {
        return folder.select(List.of());
      }
      List<DataFile> file =
          store.list(pattern, "").stream()
              .filter(entry -> entry.address().equals(pattern))
              .map(DataFolder::checkNotArchived)
              .map(DataFile::of)
              .toList();
      return new Listing(file, List.of());
    }
    var folder = new DataFolder(store, pattern.substring(0, pattern.lastIndexOf('/', star) + 1));
    String prefix = pattern.substring(folder.root.length(), star);
    folder.load(prefix);
    if (!prefix.isEmpty()) {
      folder.checkNotTable(folder.root);
      folder.loadMarkers();
    }
    return folder.select(
        Stream.of(pattern.substring(folder.root.length()).split("/"))
            .map(DataFolder::glob)
            .toList());
  }

  private static Pattern glob(String name) {
    return Pattern.compile(
        Stream.of(name.split("\\*+", -1)).map(Pattern::quote).collect(Collectors.joining(".*")));
  }

  static String asFolder(String address) {
    return address.endsWith("/") ? address : address + "/";
  }

  /** Whether Hadoop's readers skip a file or folder. */
  static boolean isHidden(String name, boolean folder) {
    return name.startsWith(".") || (name.startsWith("_") && !(folder && name.contains("=")));
  }

  private void load(String prefix) throws IOException {
    store.list(root, prefix).forEach(entry -> listed.put(entry.address(), entry));
  }

  private void loadMarkers() throws IOException {
    try {
      load("_");
    } catch (IOException e) {
      // Credentials are often limited to the prefix that is read.
      if (!S3Reader.isDenied(e)) {
        throw e;
      }
    }
  }

  private Listing select(List<Pattern> names) throws IOException {
    for (String above : store.ancestors(root)) {
      checkNotTable(above);
    }
    collect(root, names);
    return new Listing(files, markers);
  }

  /** {@code wanted} has a pattern for each of the next levels. */
  private void collect(String folder, List<Pattern> wanted) throws IOException {
    checkNotTable(folder, this::below);
    List<String> children = children(folder);
    var commits =
        new DatabricksCommits(
            store,
            children.stream()
                .filter(name -> name.startsWith(DatabricksCommits.PREFIX) && !name.endsWith("/"))
                .map(name -> listed.get(folder + name))
                .toList());
    for (String child : children) {
      boolean nested = child.endsWith("/");
      String name = plain(child);
      checkFinished(folder, name);
      if (isHidden(name, nested) || (!nested && MARKER.matcher(name).matches())) {
        if (!nested) {
          markers.add(listed.get(folder + child));
        }
      } else if (wanted.isEmpty() || wanted.get(0).matcher(name).matches()) {
        if (nested) {
          collect(folder + child, wanted.subList(Math.min(1, wanted.size()), wanted.size()));
        } else if (wanted.size() <= 1 && !commits.excludes(name) && !isPlaceholder(folder + name)) {
          files.add(new DataFile(checkNotArchived(listed.get(folder + name)), root));
        }
      }
    }
  }

  /** Some tools represent a folder by an empty object with its name. */
  private boolean isPlaceholder(String address) {
    return listed.get(address).size() == 0 && !below(address + "/").isEmpty();
  }

  private Collection<String> below(String folder) {
    return listed.subMap(folder, end(folder)).keySet();
  }

  /** The first text after all addresses within a folder. */
  private static String end(String folder) {
    return plain(folder) + (char) ('/' + 1);
  }

  private static String plain(String name) {
    return name.endsWith("/") ? name.substring(0, name.length() - 1) : name;
  }

  /** The names in a folder; those of folders end with a slash. */
  private List<String> children(String folder) {
    List<String> names = new ArrayList<>();
    String next = listed.higherKey(folder);
    while (next != null && next.startsWith(folder)) {
      int slash = next.indexOf('/', folder.length());
      String child = slash < 0 ? next : next.substring(0, slash + 1);
      names.add(child.substring(folder.length()));
      next = slash < 0 ? listed.higherKey(child) : listed.ceilingKey(end(child));
    }
    names.sort(Comparator.comparing(DataFolder::plain));
    return names;
  }

  private interface Content {
    Collection<String> of(String folder) throws IOException;
  }

  private void checkNotTable(String folder) throws IOException {
    checkNotTable(folder, store::sample);
  }

  private static void checkNotTable(String folder, Content content) throws IOException {
    boolean iceberg =
        content.of(folder + "metadata/").stream()
            .anyMatch(file -> file.substring(folder.length()).contains(".metadata.json"));
    String format = iceberg ? "an Iceberg table" : null;
    for (Map.Entry<String, String> marker : TABLE_FORMATS.entrySet()) {
      format = content.of(folder + marker.getKey() + "/").isEmpty() ? format : marker.getValue();
    }
    if (format != null) {
      throw invalid(
          plain(folder)
              + " is "
              + format
              + ", whose files can contain deleted or uncommitted rows. Export it to plain Parquet"
              + " files, or load it with Spark");
    }
  }

  /**
   * Hadoop's committers remove _temporary or __magic, and Databricks adds _committed_N to
   * _started_N.
   */
  private void checkFinished(String folder, String name) {
    if (name.equals("_temporary")
        || name.startsWith("__magic")
        || (name.startsWith("_started_")
            && !listed.containsKey(folder + name.replace("_started_", DatabricksCommits.PREFIX)))) {
      throw invalid(
          folder
              + name
              + " belongs to a job that is running or has failed. Wait for the job, or remove "
              + name
              + " to import the files that exist");
    }
  }

  private static Entry checkNotArchived(Entry file) {
    if (file.size() < 0) {
      throw invalid(file.address() + " is archived and cannot be read. Restore it in S3");
    }
    return file;
  }

  static ByssusException invalid(String message) {
    return new ByssusException(ErrorCode.INVALID_REQUEST, message);
  }
}
