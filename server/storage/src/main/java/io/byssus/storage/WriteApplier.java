package io.byssus.storage;

import com.google.protobuf.ByteString;
import io.byssus.model.RecordTags;
import io.byssus.proto.internal.v1.OutcomeKind;
import io.byssus.proto.internal.v1.WriteOutcome;
import io.byssus.proto.kv.v1.WriteFailure;
import io.byssus.proto.kv.v1.WriteFailureReason;
import io.byssus.proto.log.v1.Condition;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides a write, then does all of it or nothing.
 *
 * <p>All operations are decided on the state before the write; the first that fails, in their
 * order, is the write's outcome.
 *
 * <p>What pays a read of its record before it is written: an operation with a condition; an
 * increment; a put that is given an expiry, by its lifetime or the namespace; everything in a
 * namespace of VERSION, in one that keeps several versions or ever did, and in one where a record
 * was ever given an expiry (there the expiry index has to follow the record). What is left, puts
 * and deletes under LOG_ORDER, goes without one, and so does a put above its {@link VersionBounds}.
 * With a change retention, a delete reads too: deleting an absent record is not a change.
 */
final class WriteApplier {
  /** The outcome of every write that took effect and whose outcome nobody asked to keep. */
  private static final WriteOutcome TOOK_EFFECT =
      WriteOutcome.newBuilder().setKind(OutcomeKind.OUTCOME_APPLIED).build();

  private final NamespaceTable namespaces;
  private final RecordTable records;
  private final VersionBounds versions;
  private final ChangeTable changeTable;
  private final ShardBatch batch;

  /** An operation that was decided. */
  private interface Change {
    void make();
  }

  WriteApplier(
      NamespaceTable namespaces,
      RecordTable records,
      VersionBounds versions,
      ChangeTable changeTable,
      ShardBatch batch) {
    this.changeTable = changeTable;
    this.versions = versions;
    this.namespaces = namespaces;
    this.records = records;
    this.batch = batch;
  }

  /**
   * Applies a write; what came of it in full where it failed or asks to keep its outcome.
   *
   * @param version the write's position, which is the version that it gives under LOG_ORDER
   */
  WriteOutcome apply(int namespaceId, Write write, long version, long clockMillis) {
    Attempt attempt = new Attempt(namespaces.get(namespaceId), write, version, clockMillis);
    return namespaces.isDiscarded(namespaceId) ? attempt.skip() : attempt.run();
  }

  /** One write. */
  private final class Attempt {
    private ShardNamespace namespace;
    private final Write write;
    private final long position;
    private final long clockMillis;
    private final List<Change> changes;
    private final List<Long> sums = new ArrayList<>(0);
    private final VersionBounds.Bounds bounds;
    private final int group;

    /** Null if the namespace has no change retention. */
    private final ChangeWriter retained;

    private int superseded;

    Attempt(ShardNamespace namespace, Write write, long position, long clockMillis) {
      this.namespace = namespace;
      this.write = write;
      this.changes = new ArrayList<>(write.getOperationsCount());
      this.position = position;
      this.clockMillis = clockMillis;
      this.bounds = namespace.byVersion() ? versions.get(namespace.id()) : null;
      this.group = bounds == null ? 0 : VersionBounds.groupOf(write.getPartitionKey());
      this.retained = changeTable.writer(namespace);
    }

    WriteOutcome run() {
      for (int i = 0; i < write.getOperationsCount(); i++) {
        Optional<WriteFailure.Builder> failure = decide(write.getOperations(i));
        if (failure.isPresent()) {
          return WriteOutcome.newBuilder()
              .setKind(OutcomeKind.OUTCOME_FAILED)
              .setFailure(failure.get().setOperation(i))
              .build();
        }
      }
      changes.forEach(Change::make);
      namespaces.wrote(namespace, batch);
      if (retained != null) {
        changeTable.wrote(retained);
      }
      if (bounds != null) {
        raiseBounds();
      }
      return applied();
    }

    /**
     * Stores nothing. The outcome is that of the other replicas, or unknown if records decide it.
     */
    WriteOutcome skip() {
      boolean known =
          !(namespace.byVersion() && write.getKeepOutcome())
              && write.getOperationsList().stream()
                  .allMatch(
                      each -> isAllowed(each) && !each.hasCondition() && !each.hasIncrement());
      return known ? applied() : WriteOutcome.getDefaultInstance();
    }

    private WriteOutcome applied() {
      if (!write.getKeepOutcome()) {
        return TOOK_EFFECT;
      }
      return WriteOutcome.newBuilder()
          .addAllSums(sums)
          .setKind(OutcomeKind.OUTCOME_APPLIED)
          .setVersion(namespace.byVersion() ? 0 : position)
          .setSuperseded(superseded)
          .build();
    }

    private Optional<WriteFailure.Builder> decide(Operation operation) {
      byte[] key =
          ShardKeys.record(namespace.id(), write.getPartitionKey(), operation.getSortKey());
      boolean allowed = isAllowed(operation);
      if (allowed && goesBlindly(operation)) {
        changes.add(() -> makeBlindly(key, operation));
        return Optional.empty();
      }
      if (allowed && isNewest(operation)) {
        RecordState tombstone =
            bounds.hasTombstones() ? records.readTombstone(key) : RecordState.ABSENT;
        changes.add(() -> makeNewest(key, tombstone, versioned(operation)));
        return Optional.empty();
      }
      RecordState stored = records.read(key);
      RecordState now = stored.at(clockMillis);
      if (!allowed) {
        return failure(WriteFailureReason.NOT_ALLOWED, now);
      }
      if (operation.hasCondition()) {
        if (!holds(operation.getCondition(), now)) {
          return failure(WriteFailureReason.CONDITION_NOT_MET, now);
        }
        if (namespace.byVersion()
            && !now.isEmpty()
            && Long.compareUnsigned(operation.getVersion(), now.entries().get(0).version()) <= 0) {
          return failure(WriteFailureReason.VERSION_NOT_ABOVE, now);
        }
      }
      if (operation.hasIncrement()) {
        return decideIncrement(key, operation, stored, now);
      }
      changes.add(() -> make(key, operation, stored, now, next(key, operation, now)));
      return Optional.empty();
    }

    private boolean isAllowed(Operation operation) {
      return namespace.byVersion()
          ? operation.getVersion() != 0 && !operation.hasIncrement()
          : operation.getVersion() == 0;
    }

    private boolean goesBlindly(Operation operation) {
      return namespace.plain()
          && !operation.hasCondition()
          && !operation.hasIncrement()
          && (operation.hasDelete() ? retained == null : expiresMillis(operation) == 0);
    }

    /** Whether the operation is a plain put that is known to replace whatever is stored. */
    private boolean isNewest(Operation operation) {
      return bounds != null
          && operation.hasPut()
          && !operation.hasCondition()
          && expiresMillis(operation) == 0
          && bounds.isBelow(group, operation.getVersion());
    }

    private void raiseBounds() {
      for (int i = 0; i < write.getOperationsCount(); i++) {
        Operation operation = write.getOperations(i);
        if (operation.hasPut() && expiresMillis(operation) != 0) {
          versions.remove(namespace.id(), batch);
          return;
        }
        bounds.raise(group, operation.getVersion(), operation.hasDelete());
      }
    }

    private long expiresMillis(Operation operation) {
      return namespace.expiresMillis(operation.hasLifetime(), operation.getLifetime(), clockMillis);
    }

    private void makeBlindly(byte[] key, Operation operation) {
      if (operation.hasPut()) {
        VersionEntry put = VersionEntry.put(position, 0, 0, operation.getPut());
        records.putBlindly(key, put);
        retainPut(key, put);
      } else {
        records.deleteBlindly(key);
      }
    }

    private void makeNewest(byte[] key, RecordState tombstone, VersionEntry put) {
      records.write(key, tombstone, RecordState.of(List.of(put)));
      retainPut(key, put);
    }

    private void retainPut(byte[] key, VersionEntry put) {
      if (retained != null) {
        retained.put(key, put, position, clockMillis);
      }
    }

    private Optional<WriteFailure.Builder> decideIncrement(
        byte[] key, Operation operation, RecordState stored, RecordState now) {
      Optional<Long> number = now.value().map(DecimalNumber::parse).orElse(Optional.of(0L));
      if (number.isEmpty()) {
        return failure(WriteFailureReason.NOT_A_NUMBER, now);
      }
      long sum = number.get() + operation.getIncrement().getDelta();
      if (((number.get() ^ sum) & (operation.getIncrement().getDelta() ^ sum)) < 0) {
        return failure(WriteFailureReason.OUT_OF_RANGE, now);
      }
      long expires =
          operation.hasLifetime() || now.current().isEmpty()
              ? expiresMillis(operation)
              : now.current().get().expiresMillis();
      VersionEntry put =
          VersionEntry.put(position, expires, 0, ByteString.copyFromUtf8(Long.toString(sum)));
      sums.add(sum);
      changes.add(() -> make(key, operation, stored, now, now.put(put, namespace.maxVersions())));
      return Optional.empty();
    }

    private RecordState next(byte[] key, Operation operation, RecordState now) {
      int maxVersions = namespace.maxVersions();
      if (!namespace.byVersion()) {
        return operation.hasDelete()
            ? now.delete(position, maxVersions)
            : now.put(
                VersionEntry.put(position, expiresMillis(operation), 0, operation.getPut()),
                maxVersions);
      }
      RecordState merged =
          now.merge(versioned(operation), maxVersions, entry -> records.withValue(key, entry));
      // A deletion that is deleted once more is remembered longer; the record is as it was.
      if (merged == now || now.isDeletedAt(operation.getVersion())) {
        superseded++;
      }
      return merged;
    }

    private VersionEntry versioned(Operation operation) {
      long version = operation.getVersion();
      if (operation.hasDelete()) {
        return VersionEntry.deletion(version, namespace.rememberedUntilMillis(clockMillis));
      }
      return namespace.versionedPut(
          version, expiresMillis(operation), operation.getPut(), clockMillis);
    }

    /** What is put with an expiry that has passed is written as what it has become. */
    private void make(
        byte[] key, Operation operation, RecordState stored, RecordState now, RecordState next) {
      if (next == now && stored == now) {
        return;
      }
      RecordState ended = next.at(clockMillis);
      if (ended.dueMillis() != 0) {
        namespace = namespaces.lookFirst(namespace, batch);
      }
      records.write(key, stored, ended);
      if (retained != null) {
        long version = namespace.byVersion() ? operation.getVersion() : position;
        retained.write(key, stored, ended, version, position, clockMillis);
      }
    }

    private boolean holds(Condition condition, RecordState now) {
      Optional<VersionEntry> current = now.current();
      return switch (condition.getTestCase()) {
        case ABSENT -> current.isEmpty();
        case PRESENT -> current.isPresent();
        case VERSION_EQUALS ->
            current.isPresent() && current.get().version() == condition.getVersionEquals();
        case VALUE_EQUALS ->
            current.isPresent() && current.get().value().equals(condition.getValueEquals());
        case TAG_IN ->
            current
                .map(entry -> RecordTags.of(entry.version(), entry.value()))
                .filter(condition.getTagIn().getTagsList()::contains)
                .isPresent();
        case TEST_NOT_SET ->
            throw new IllegalStateException("the write's condition does not specify what to check");
      };
    }

    private Optional<WriteFailure.Builder> failure(WriteFailureReason reason, RecordState now) {
      return Optional.of(
          WriteFailure.newBuilder()
              .setReason(reason)
              .setPresent(now.current().isPresent())
              .setVersion(now.current().map(VersionEntry::version).orElse(0L)));
    }
  }
}
