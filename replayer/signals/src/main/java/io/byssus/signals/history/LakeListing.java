package io.byssus.signals.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.files.DataFile;
import io.byssus.files.DataFolder;
import io.byssus.files.FileStore;
import io.byssus.files.FileStore.Entry;
import io.byssus.files.S3Files;
import io.byssus.runtime.kafka.WriteOnceRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The files of a history in S3 at one moment. It is stored as JSON, so renaming a component of this
 * record, {@link DataFile} or {@link Entry} changes the format.
 *
 * @param files those that are still to be copied
 * @param copied those that were copied under an earlier listing
 * @param finished the addresses of the {@code _SUCCESS} files
 * @param offsets by topic and partition, the offset before which an export has all events
 * @param newestMs the latest event time that was copied under an earlier listing, or 0
 */
record LakeListing(
    List<DataFile> files,
    Set<Entry> copied,
    Set<String> finished,
    Map<String, Map<Integer, Long>> offsets,
    long newestMs) {
  private static final int MAX_FILES = 100_000;
  private static final int MAX_OFFSETS_BYTES = 1 << 20;
  private static final int CHUNK_BYTES = 512 << 10;
  private static final JsonMapper JSON = new JsonMapper();
  private static final Pattern OTHER_FORMAT =
      Pattern.compile(".*\\.((csv|tsv|orc|avro)(\\.\\w+)?|bz2|br|xz|lzo|zip)");

  /**
   * Lists the files that the patterns match now.
   *
   * @throws RuntimeException if they cannot be a complete history; the message has the next step
   */
  static LakeListing of(S3Files store, List<String> patterns) throws IOException {
    Map<String, DataFile> files = new TreeMap<>();
    Set<String> finished = new HashSet<>();
    Map<String, Map<Integer, Long>> offsets = new HashMap<>();
    for (String pattern : patterns) {
      DataFolder.Listing listing = DataFolder.find(store, pattern);
      if (listing.files().isEmpty()) {
        throw new IllegalStateException("no file matches this entry of 'history': " + pattern);
      }
      listing.files().forEach(file -> files.putIfAbsent(checked(file).address(), file));
      if (files.size() > MAX_FILES) {
        throw new IllegalStateException(
            "'history' matches more than " + MAX_FILES + " files; write fewer and larger files");
      }
      for (Entry marker : listing.markers()) {
        if (marker.address().endsWith("/_SUCCESS")) {
          finished.add(marker.address());
        } else if (marker.address().endsWith("/_byssus_offsets.json")) {
          addOffsets(store, marker, offsets);
        }
      }
    }
    return new LakeListing(List.copyOf(files.values()), Set.of(), finished, offsets, 0);
  }

  private static DataFile checked(DataFile file) {
    if (OTHER_FORMAT.matcher(file.address()).matches()) {
      throw new IllegalStateException(
          file.address()
              + " has an unsupported format or codec; 'history' reads Parquet and JSON Lines."
              + " Convert the file, or select the others with *");
    }
    return file;
  }

  private static void addOffsets(FileStore store, Entry file, Map<String, Map<Integer, Long>> all)
      throws IOException {
    try (InputStream in = store.open(file)) {
      for (JsonNode end : JSON.readTree(in.readNBytes(MAX_OFFSETS_BYTES))) {
        all.computeIfAbsent(end.path("topic").asText(), any -> new HashMap<>())
            .merge(end.path("partition").asInt(), end.path("end").asLong(), Math::max);
      }
    } catch (IOException e) {
      throw new IOException(file.address() + ": " + e.getMessage(), e);
    }
  }

  /**
   * The listing with which a copy continues after files of this one have disappeared.
   *
   * @param done the files of this listing that are copied
   * @throws IllegalStateException if {@code now} does not replace every other file that is gone
   */
  LakeListing next(LakeListing now, List<DataFile> done, long newestDoneMs) {
    Set<Entry> allCopied = new HashSet<>(copied);
    done.forEach(file -> allCopied.add(file.entry()));
    Set<Entry> before = entries(files);
    Set<Entry> present = entries(now.files);
    List<DataFile> rest = now.files.stream().filter(f -> !allCopied.contains(f.entry())).toList();
    Set<String> rewritten =
        rest.stream()
            .filter(file -> !before.contains(file.entry()))
            .map(LakeListing::parent)
            .collect(Collectors.toSet());
    for (DataFile file : files) {
      if (!allCopied.contains(file.entry())
          && !present.contains(file.entry())
          && !rewritten.contains(parent(file))) {
        throw incomplete(file.address(), "and no new file in its folder replaces it");
      }
    }
    for (String marker : finished) {
      if (!now.finished.contains(marker)) {
        throw incomplete(marker, "so a job is probably rewriting the folder");
      }
    }
    // The offsets stay, because a newer export may be incomplete.
    return new LakeListing(rest, allCopied, finished, offsets, Math.max(newestMs, newestDoneMs));
  }

  private static IllegalStateException incomplete(String address, String consequence) {
    return new IllegalStateException(
        ("%s was deleted during the copy of 'history', %s. The copy continues once it is restored"
                + " or replaced; to use the files that exist now, apply a changed definition")
            .formatted(address, consequence));
  }

  private static Set<Entry> entries(List<DataFile> files) {
    return files.stream().map(DataFile::entry).collect(Collectors.toSet());
  }

  private static String parent(DataFile file) {
    return file.address().substring(0, file.address().lastIndexOf('/'));
  }

  /**
   * Stores this listing unless another replayer was first, and returns the stored one. A listing
   * can exceed a Kafka record, so the key refers to chunks that are written before it.
   *
   * @param records returns the record of a key
   */
  LakeListing propose(Function<String, WriteOnceRecord> records, String key) throws IOException {
    var compressed = new ByteArrayOutputStream();
    JSON.writeValue(new GZIPOutputStream(compressed), this);
    byte[] bytes = compressed.toByteArray();
    String id = UUID.randomUUID().toString();
    int chunks = 0;
    for (int from = 0; from < bytes.length; from += CHUNK_BYTES) {
      int to = Math.min(bytes.length, from + CHUNK_BYTES);
      records.apply(id + "/" + chunks++).propose(Arrays.copyOfRange(bytes, from, to));
    }
    return load(records, records.apply(key).propose((id + " " + chunks).getBytes(UTF_8)));
  }

  /** Returns the listing that is stored under a key. */
  static Optional<LakeListing> find(Function<String, WriteOnceRecord> records, String key)
      throws IOException {
    Optional<byte[]> reference = records.apply(key).find();
    return reference.isEmpty() ? Optional.empty() : Optional.of(load(records, reference.get()));
  }

  private static LakeListing load(Function<String, WriteOnceRecord> records, byte[] reference)
      throws IOException {
    String[] fields = new String(reference, UTF_8).split(" ", 2);
    var bytes = new ByteArrayOutputStream();
    for (int chunk = 0; chunk < Integer.parseInt(fields[1]); chunk++) {
      bytes.writeBytes(records.apply(fields[0] + "/" + chunk).read().orElseThrow());
    }
    return JSON.readValue(
        new GZIPInputStream(new ByteArrayInputStream(bytes.toByteArray())), LakeListing.class);
  }
}
