package io.byssus.client;

import io.byssus.model.ErrorCode;
import io.byssus.proto.changes.v1.AwaitCommitRequest;
import io.byssus.proto.changes.v1.ChangeServiceGrpc;
import io.byssus.proto.changes.v1.SourceCommit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** The commits of PostgreSQL, MySQL or MariaDB that a read must include. Immutable. */
public final class After {
  /** Dispatchers disagree only briefly about the generation that serves. */
  private static final int MAX_ATTEMPTS = 10;

  private static final Duration MIN_DEADLINE = Duration.ofMillis(1);

  private final List<SourceCommit> commits;
  private final Optional<Duration> timeout;

  private After(List<SourceCommit> commits, Optional<Duration> timeout) {
    this.commits = commits;
    this.timeout = timeout;
  }

  /** Everything that the SQL databases from which a result derives have committed by now. */
  public static After now() {
    return new After(List.of(), Optional.empty());
  }

  /**
   * The commits of one change source up to a position.
   *
   * @param position an LSN, a GTID set, a binlog position as {@code FILE:OFFSET}, or {@code now}
   */
  public static After position(String source, String position) {
    return positions(Map.of(source, position));
  }

  /** A {@link #position} for each of up to 32 change sources. An empty map means {@link #now}. */
  public static After positions(Map<String, String> bySource) {
    List<SourceCommit> commits = new ArrayList<>();
    bySource.forEach(
        (source, position) ->
            commits.add(SourceCommit.newBuilder().setSource(source).setPosition(position).build()));
    return new After(commits, Optional.empty());
  }

  /**
   * Limits the wait and the read together. The default is the client's deadline for reads.
   *
   * @throws IllegalArgumentException if the timeout is not positive
   */
  public After withTimeout(Duration timeout) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("timeout must be positive, got " + timeout);
    }
    return new After(commits, Optional.of(timeout));
  }

  /** Starts the timeout of one call, and returns what is left of it. That is always positive. */
  Supplier<Duration> startTimeout(ByssusClient client) {
    Duration whole = timeout.orElse(client.defaults().readDeadline());
    long start = System.nanoTime();
    return () ->
        Collections.max(List.of(MIN_DEADLINE, whole.minusNanos(System.nanoTime() - start)));
  }

  /** Implements {@link ByssusClient#readAfter}. */
  <T> T read(ByssusClient client, String namespace, Function<ReadOptions, T> read) {
    return read(client, namespace, startTimeout(client), read);
  }

  /** The same within a timeout from {@link #startTimeout}. */
  <T> T read(
      ByssusClient client,
      String namespace,
      Supplier<Duration> left,
      Function<ReadOptions, T> read) {
    var await =
        AwaitCommitRequest.newBuilder().setNamespace(namespace).addAllCommits(commits).build();
    ReadOptions linearizable = ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);
    for (int attempt = 1; ; attempt++) {
      int id =
          client.call(left.get(), ChangeServiceGrpc.getAwaitCommitMethod(), await).getNamespaceId();
      try {
        return read.apply(linearizable.withNamespaceId(id).withDeadline(left.get()));
      } catch (ByssusClientException e) {
        if (e.code() != ErrorCode.NAMESPACE_CHANGED || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }
}
