package io.byssus.clustermap;

import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.proto.internal.v1.ClusterMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last map, on disk: so that a process starts while the control plane is away. Replaced whole:
 * after a crash the file holds the map before or the map after, never part of one.
 *
 * <p>Layout: 4 bytes of magic, the CRC-32C of the rest, the {@link ClusterMap}.
 */
record MapFile(Path path) {
  private static final Logger log = LoggerFactory.getLogger(MapFile.class);
  private static final int MAGIC = 0xB7550001;
  private static final int HEADER_BYTES = 8;

  /** The map in the file; empty where there is none, or none that can be read. */
  Optional<ClusterMap> read() {
    try {
      ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(path));
      if (content.remaining() < HEADER_BYTES || content.getInt() != MAGIC) {
        log.warn("Ignoring a cached cluster map from another release: file={}", path);
        return Optional.empty();
      }
      if (content.getInt() != crc(content.duplicate())) {
        log.warn("Ignoring a damaged cached cluster map: file={}", path);
        return Optional.empty();
      }
      return Optional.of(ClusterMap.parseFrom(content));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (InvalidProtocolBufferException e) {
      log.warn("Ignoring a damaged cached cluster map: file={}", path, e);
      return Optional.empty();
    } catch (IOException e) {
      log.warn("Ignoring an unreadable cached cluster map: file={}", path, e);
      return Optional.empty();
    }
  }

  /** Replaces the map in the file, durably. */
  void write(ClusterMap map) throws IOException {
    byte[] body = map.toByteArray();
    ByteBuffer content = ByteBuffer.allocate(HEADER_BYTES + body.length);
    content.putInt(MAGIC).putInt(crc(ByteBuffer.wrap(body))).put(body);
    Files.createDirectories(path.toAbsolutePath().getParent());
    AtomicFile.write(path, content.array());
  }

  /** Removes the map, so that the next start waits for the control plane. */
  void remove() {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      log.error("The cached cluster map cannot be removed: file={}", path, e);
    }
  }

  private static int crc(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
