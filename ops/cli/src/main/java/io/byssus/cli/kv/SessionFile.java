package io.byssus.cli.kv;

import io.byssus.client.Consistency;
import io.byssus.client.ReadOptions;
import io.byssus.client.Session;
import io.byssus.client.WriteOptions;
import io.byssus.clustermap.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/**
 * A session that goes on from one command to the next, in a file: what one has written or seen, the
 * next reads.
 */
public final class SessionFile {
  @Option(
      names = "--session",
      paramLabel = "FILE",
      converter = StateFileText.class,
      description =
          "Share a session between commands through this file, which is created if missing. Reads"
              + " then reflect everything that earlier commands with the same file wrote or read.")
  private Path file;

  /** The session; one that has seen nothing where there is no file yet. */
  public Session load() throws IOException {
    if (file == null || !Files.exists(file)) {
      return new Session();
    }
    try {
      return Session.parse(Files.readString(file).strip());
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " is not a session file: " + e.getMessage(), e);
    }
  }

  /** Reads see what the session has seen, where there is one. */
  public ReadOptions reads(Session session) {
    ReadOptions options = ReadOptions.defaults().withSession(session);
    return file == null ? options : options.withConsistency(Consistency.SESSION);
  }

  /** Writes note their position in the session. */
  WriteOptions writes(Session session) {
    return WriteOptions.defaults().withSession(session);
  }

  /** Keeps the session, whole or not at all. */
  public void save(Session session) throws IOException {
    if (file == null) {
      return;
    }
    AtomicFile.write(file, (session.export() + "\n").getBytes(StandardCharsets.UTF_8));
  }
}
