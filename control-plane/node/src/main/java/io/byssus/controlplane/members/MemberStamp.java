package io.byssus.controlplane.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.controlplane.config.ControlPlaneConfig;
import io.byssus.runtime.DataDirectory;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Which founder of which group a data directory belongs to, written into it at the first start. A
 * directory under another identity would vote twice, or in another group. Earlier releases check
 * the same file.
 */
final class MemberStamp {
  private static final String FILE = "member";

  private MemberStamp() {}

  static Optional<String> read(DataDirectory data) throws IOException {
    return data.read(FILE).map(bytes -> new String(bytes, UTF_8));
  }

  static String of(ControlPlaneConfig config) {
    return config.members().stream()
        .map(member -> member.id() + "@" + member.raft())
        .sorted()
        .collect(Collectors.joining(",", config.nodeId() + " of ", ""));
  }

  /**
   * Stamps the directory, or checks its stamp.
   *
   * @throws IOException if it has another stamp
   */
  static void check(DataDirectory data, ControlPlaneConfig config) throws IOException {
    String stamp = of(config);
    Optional<String> found = read(data);
    if (found.isEmpty()) {
      data.write(FILE, stamp.getBytes(UTF_8));
    } else if (!found.get().equals(stamp)) {
      throw mismatch(data, found.get(), stamp);
    }
  }

  static IOException mismatch(DataDirectory data, String found, String configured) {
    return new IOException(
        ("data directory %s belongs to member %s, but the configuration specifies %s. Restore the"
                + " original node-id and members settings, and change members with 'byssus admin"
                + " members'")
            .formatted(data.path(), found, configured));
  }
}
