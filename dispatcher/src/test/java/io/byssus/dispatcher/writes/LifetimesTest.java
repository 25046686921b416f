package io.byssus.dispatcher.writes;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.log.v1.ConflictRule;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.Write;
import org.junit.jupiter.api.Test;

final class LifetimesTest {
  /** Otherwise a new dispatcher's first changes would get the time of the shard's last record. */
  @Test
  void aWriteThatLeavesAChangeWaitsForTheTime() {
    Write write = Write.newBuilder().addOperations(Operation.getDefaultInstance()).build();
    var rules = NamespaceRules.newBuilder().setConflictRule(ConflictRule.LOG_ORDER);

    assertFalse(Lifetimes.any(write, rules.build()));
    assertTrue(Lifetimes.any(write, rules.setChangeRetentionMs(3_600_000).build()));
  }
}
