package io.byssus.sinks.delivery;

/** The rules that {@link DeliveryModelTest} switches off, each with the first seed to try. */
enum DeliveryRule {
  NONE(0),
  QUIET_FIRST_LOAD(0),
  QUIET_SNAPSHOT(0),
  AWAIT_NEW_FIRST(2_382),
  AWAIT_OLD(0),
  AWAIT_NEW_AGAIN(0),
  RECENT_OF_OLD(6_631),
  RECENT_ONLY(0),
  LEDGER(0),
  LEDGER_URL(1_290),
  SEQUENCE(0),
  PERSIST_HANDOVER(0),
  FENCE_CURSOR(0),
  LOAD_ENDS_IF_OLD_STOPPED(0),
  REPLAY_DEAD_LETTERS(0),
  STORE_CACHE(0),
  STORE_READ_TO(0),
  STORE_FENCE(0),
  STORE_PROBE(0),
  STORE_CLEAR(0);

  final int seed;

  DeliveryRule(int seed) {
    this.seed = seed;
  }
}
