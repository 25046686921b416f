package io.byssus.demo;

import com.google.common.collect.Lists;
import io.byssus.client.Key;
import io.byssus.client.MultiGetResult.KeyResult;
import io.byssus.client.Namespace;
import io.byssus.client.StoredRecord;
import java.util.List;

/** Reads every record that was written under load, and holds it against the journal. */
final class JournalStep {
  private static final int KEYS_PER_CALL = 500;

  private final DemoScreen screen;

  JournalStep(DemoScreen screen) {
    this.screen = screen;
  }

  /**
   * Checks all of them.
   *
   * @param when in which situation, for the summary
   */
  void check(WriteJournal journal, Namespace visits, String when) {
    Differences differences = new Differences();
    for (List<Key> some : Lists.partition(List.copyOf(journal.keys()), KEYS_PER_CALL)) {
      for (KeyResult result : visits.multiGet(some, ReadBackStep.OWN_WRITES).results()) {
        journal
            .problem(result.key(), result.record().map(StoredRecord::valueUtf8))
            .ifPresent(differences::add);
      }
    }
    differences.mustBeNone("no acknowledged write is lost, " + when);
    screen.checked(
        "records with no acknowledged write lost, " + when, journal.acknowledgedRecords());
    screen.line(
        String.format(
            "checked %,d records written under load, %s: no acknowledged write is lost",
            journal.acknowledgedRecords(), when));
  }
}
