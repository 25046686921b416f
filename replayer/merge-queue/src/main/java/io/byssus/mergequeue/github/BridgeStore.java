package io.byssus.mergequeue.github;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.StoredRecord;
import io.byssus.client.WriteOptions;
import io.byssus.client.mergequeue.QueuedChange;
import io.byssus.mergequeue.worker.CheckMemory;
import java.util.Optional;

/** What the bridge has already done, stored in the queue's namespace to survive a restart. */
final class BridgeStore {
  private static final ReadOptions LATEST =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  /** A queue may list a change, and a pull request may keep its label, for years. */
  private static final WriteOptions PERMANENT = WriteOptions.defaults().withoutExpiry();

  private final Namespace namespace;

  /** In memory only, because a withdrawal must not wait for the store. */
  private final Cache<Long, String> withdrawalReasons =
      CacheBuilder.newBuilder().maximumSize(10_000).build();

  BridgeStore(ByssusClient client, String queue) {
    this.namespace = client.namespace(CheckMemory.namespace(queue));
  }

  /** Whether a label event has led to a change or a refusal. Each event counts once. */
  boolean isUsed(GitHubApi.LabelEvent event) {
    return get(labelKey(event)).isPresent();
  }

  void markUsed(GitHubApi.LabelEvent event) {
    namespace.put(labelKey(event), event.actor(), PERMANENT);
  }

  /** Marks the label event that a change resulted from. */
  void markUsed(GitHubApi.LabelEvent event, QueuedChange change) {
    markUsed(event);
    namespace.put(changeKey(change, "label"), Long.toString(event.id()));
  }

  boolean hasLabelEvent(QueuedChange change) {
    return get(changeKey(change, "label")).isPresent();
  }

  /** Whether the current end of a change was reported. A landed change may later be dropped. */
  boolean isReported(QueuedChange change) {
    return get(changeKey(change, change.state().name())).isPresent();
  }

  void markReported(QueuedChange change, String text) {
    namespace.put(changeKey(change, change.state().name()), text, PERMANENT);
  }

  /** Why this process cancelled a change; empty if it did not. */
  Optional<String> withdrawalReason(QueuedChange change) {
    return Optional.ofNullable(withdrawalReasons.getIfPresent(change.number()));
  }

  void setWithdrawalReason(QueuedChange change, String reason) {
    withdrawalReasons.put(change.number(), reason);
  }

  /** The id of the latest check run that was reported for a commit and a check, or 0. */
  long lastCheckRun(String commit, String check) {
    return get(checkRunKey(commit, check)).map(Long::parseLong).orElse(0L);
  }

  void setLastCheckRun(String commit, String check, long id) {
    namespace.put(checkRunKey(commit, check), Long.toString(id));
  }

  private static Key labelKey(GitHubApi.LabelEvent event) {
    return Key.of("github/label/" + event.id(), "");
  }

  private static Key changeKey(QueuedChange change, String name) {
    return Key.of("github/" + change.number(), name);
  }

  private static Key checkRunKey(String commit, String check) {
    return Key.of("github/check-run/" + commit, check);
  }

  private Optional<String> get(Key key) {
    return namespace.get(key, LATEST).map(StoredRecord::valueUtf8);
  }
}
