package io.byssus.sinks.delivery;

/** The rules that {@link DeliveryModelTest} switches off, each with the first seed to try. */
enum DeliveryRule {
  NONE(0),
  QUIET_FIRST_LOAD(0),
  QUIET_SNAPSHOT(0),
  AWAIT_NEW_FIRST(2_793),
  AWAIT_OLD(0),
  AWAIT_NEW_AGAIN(0),
  COMMON_CUT(31_087),
  RECENT_OF_OLD(14_177),
  RECENT_ONLY(0),
  LEDGER(0),
  LEDGER_URL(1_608),
  SEQUENCE(0),
  PERSIST_HANDOVER(613),
  FENCE_CURSOR(0),
  LOAD_ENDS_IF_OLD_STOPPED(0),
  PROBE_NEW_FIRST(930),
  PROBE_OLD(0),
  PROBE_NEW_AGAIN(0),
  COMPARE_ALL(0),
  SAME_SHAPE(0),
  WARN(0),
  EVERY_STATE(591),
  ORDER_CHANGES(829),
  ORDER_BY_LOG(1_302),
  REPEAT_DIVERTED(11_054),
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
