package io.byssus.views.pipeline;

/** The rules that keep views right. The model can leave each out, and goes wrong then. */
enum ViewRule {
  LINEARIZABLE_LOOK_UP("affected documents are looked up by linearizable reads", 9),
  LINEARIZABLE_OWN_ROW("the mirrored row is read linearizable before it is replaced", 70),
  LINEARIZABLE_DOCUMENTS("documents are computed from linearizable reads", 1),
  WRITE_BEFORE_LOOK_UP(
      "rows and references are acknowledged before affected documents are sought", 3329),
  NOTIFY_BEFORE_COMMIT(
      "notifications are durable before the offset of the change is committed", 10),
  OLD_KEYS("documents of the keys that a row held before are notified, too", 4),
  OWED_KEYS("a mirrored row remembers the keys whose documents may not have been notified", 154),
  SKIPPED_KEYS("keys of changes that a batch passes over count as held before", 92194),
  VERSIONED_ROWS("a mirrored row is not replaced by an older one", 15),
  VERSIONED_REFERENCES("a reference is not replaced by an older one", 838),
  COMPARED_WITH_EMITTED(
      "unchanged is what equals the last emitted document, not the served one", 1),
  FORGET_AT_TAKEOVER("emitted documents are forgotten when a partition is taken over", 150),
  REMEMBER_AFTER_COMMIT("a document counts as emitted once its transaction is committed", 56),
  TRANSACTIONS(
      "documents and offsets are committed together, which fails for a replaced worker", 25),
  RESULT_VERSION("a served document is not replaced by one that was emitted before it", 34),
  DELETIONS_NOTIFY("deletions notify during a quiet first load, too", 15551),
  WAIT_EACH_LEVEL("a wait passes the indexers and pagers again for each level of joins", 23706),
  STOP_AT_CUT("documents are computed only while the rows are indexed exactly up to a cut", 0),
  COMPUTE_BEFORE_NEXT_CUT("an epoch starts only while no document is being computed", 0),
  ANNOUNCE_TARGET("an owner commits its target first, which fails if it was replaced", 239),
  RESUME_TARGET("a new owner reaches its predecessor's target before it computes", 0);

  final String text;

  /** A run near it goes wrong without the rule. */
  final long knownSeed;

  ViewRule(String text, long knownSeed) {
    this.text = text;
    this.knownSeed = knownSeed;
  }

  /** Whether it concerns only views with {@code atomicity: transaction}. */
  boolean isOfEpochs() {
    return compareTo(STOP_AT_CUT) >= 0;
  }
}
