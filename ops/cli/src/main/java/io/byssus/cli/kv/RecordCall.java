package io.byssus.cli.kv;

import io.byssus.cli.core.Connection;
import io.byssus.cli.namespaces.NamespacesCommand;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.ReadOptions;
import io.byssus.client.Session;
import io.byssus.client.WriteOptions;
import java.io.IOException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** One call about one record, in the session that goes on from command to command. */
final class RecordCall {
  @Mixin private Connection connection;
  @Mixin private SessionFile sessionFile;

  @Parameters(index = "0", paramLabel = "NAMESPACE", description = "The namespace.")
  private String namespace;

  @Parameters(
      index = "1",
      paramLabel = "KEY",
      converter = KeyText.class,
      description = "PARTITION or PARTITION/SORT; see 'byssus kv --help'.")
  private Key key;

  /** The record's key. */
  Key key() {
    return key;
  }

  /** The name of the record's namespace. */
  String namespace() {
    return namespace;
  }

  /** Reads, at least what the session has seen. */
  <T> T read(BiFunction<Namespace, ReadOptions, T> read) throws IOException {
    return read(new AfterOption(), new ReadLevel(), read);
  }

  /** Reads at a consistency level, after any commits that the user has named. */
  <T> T read(AfterOption after, ReadLevel level, BiFunction<Namespace, ReadOptions, T> read)
      throws IOException {
    Session session = sessionFile.load();
    ReadOptions options = level.applied(sessionFile.reads(session));
    return inSession(
        session,
        connection::open,
        client ->
            after.read(
                client,
                namespace,
                options,
                reads -> read.apply(client.namespace(namespace), reads)));
  }

  /** Writes, and notes in the session what was written. */
  <T> T write(BiFunction<Namespace, WriteOptions, T> write) throws IOException {
    Session session = sessionFile.load();
    try {
      return inSession(
          session,
          connection::openToWrite,
          client -> write.apply(client.namespace(namespace), sessionFile.writes(session)));
    } catch (NamespaceNotFoundException e) {
      throw NamespacesCommand.missing(namespace, e);
    }
  }

  private <T> T inSession(
      Session session, Supplier<ByssusClient> connect, Function<ByssusClient, T> call)
      throws IOException {
    try (ByssusClient client = connect.get()) {
      T answer = call.apply(client);
      sessionFile.save(session);
      return answer;
    }
  }
}
