package io.byssus.changes.namespace;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.Database;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.database.TableReader;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.ChangePage;
import io.byssus.client.NamespaceChanges;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.keys.TableName;
import io.byssus.model.ErrorCode;
import io.byssus.tables.namespace.NamespaceOrigin;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A namespace as the database of a change source, with one table. */
public final class NamespaceDatabase implements Database {
  /** The value of {@link ChangeStream#ORIGIN}. */
  public static final String ORIGIN = "namespace";

  private static final String NAME = "byssus.namespace";

  private final ByssusClient client;
  private final String name;
  private final TableName table;

  /** The namespace of a connector, read by a client that the caller closes. */
  NamespaceDatabase(Map<String, String> config, ByssusClient client) {
    this.client = client;
    name = config.get(NAME);
    table = new TableName(NamespaceOrigin.DATABASE, name);
  }

  /** The connector settings of an origin. */
  public static Map<String, String> settings(NamespaceOrigin origin) {
    return Map.of(ChangeStream.ORIGIN, ORIGIN, NAME, origin.name());
  }

  @Override
  public DatabaseCheck check() {
    var result = new DatabaseCheck();
    result.tables().put(table.toString(), table);
    problem().ifPresent(result.problems()::add);
    return result;
  }

  @Override
  public Optional<String> check(TableName other) {
    return Optional.empty();
  }

  private Optional<String> problem() {
    NamespaceDescription found;
    try {
      found = client.admin().describeNamespace(name);
    } catch (NamespaceNotFoundException e) {
      // The error says whether the namespace can be undeleted. A new one would empty the mirrors.
      return Optional.of(
          ("%s; run 'byssus namespaces undelete %s' if it was deleted by mistake, or create"
                  + " it with: byssus namespaces create %2$s --change-retention 24h")
              .formatted(e.getMessage(), name));
    } catch (ByssusClientException e) {
      return Optional.of("failed to describe namespace '" + name + "': " + e.getMessage());
    }
    // Definitions write only to their own namespaces, so this also rules out cycles.
    if (found.servedAs().isPresent()) {
      return Optional.of(
          ("namespace '%s' is written by a definition and cannot be captured, because its changes"
                  + " could feed back into it; read the input of that definition instead")
              .formatted(name));
    }
    if (found.settings().changeRetention().isEmpty()) {
      return Optional.of(
          ("namespace '%s' does not retain its changes; run: byssus namespaces update %s"
                  + " --change-retention 24h")
              .formatted(name, name));
    }
    return Optional.empty();
  }

  @Override
  public List<TableName> dropped(Collection<TableName> tables) {
    return List.of();
  }

  @Override
  public Optional<String> obstacle(Map<String, ?> stored) {
    NamespaceOffset offset = NamespaceOffset.of(stored);
    try {
      NamespaceChanges namespace = client.namespace(name).changes();
      if (namespace.namespaceId() != offset.namespaceId()) {
        return Optional.of("namespace '" + name + "' was replaced by another with the same name");
      }
      List<CompletableFuture<ChangePage>> reads = new ArrayList<>();
      for (int shard = 0; shard < namespace.shardCount(); shard++) {
        reads.add(namespace.readAsync(shard, offset.positions().get(shard), Duration.ZERO, 1));
      }
      for (CompletableFuture<ChangePage> read : reads) {
        try {
          read.join();
        } catch (CompletionException e) {
          // An unavailable shard must not stop the others. Its follower detects a gap later.
          ClusterErrors.requireTransient(
              e.getCause() instanceof RuntimeException cause ? cause : e);
        }
      }
      return Optional.empty();
    } catch (ByssusClientException e) {
      if (e.code() == ErrorCode.CHANGES_LOST) {
        return Optional.of(
            ("namespace '%s' no longer has the next changes: capture was behind by more than the"
                    + " change retention, the retention was off, or the log was recovered")
                .formatted(name));
      }
      throw ClusterErrors.failure(name, e);
    }
  }

  @Override
  public ChangeStream stream() {
    return new NamespaceStream(client.namespace(name), table, Clock.systemUTC());
  }

  @Override
  public TableReader reader() {
    return new NamespaceReader(client.namespace(name), table);
  }
}
