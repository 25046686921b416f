package io.byssus.replayer.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.Seed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CrashJournalTest {
  private static final long START_MS = 1_800_000_000_000L;
  @TempDir private Path folder;

  private CrashJournal restart(long afterMs) {
    return new CrashJournal(folder.resolve("crashes"), START_MS + afterMs);
  }

  @Test
  void aDamagedFileBlamesNoDefinition() throws IOException {
    var random = Seed.of("CrashJournalTest").random();
    for (int round = 0; round < 20; round++) {
      restart(0).entry(1);
      byte[] bytes = Files.readAllBytes(folder.resolve("crashes"));
      random.nextBytes(bytes);
      ByteBuffer.wrap(bytes).putInt(0, 1);
      Files.write(folder.resolve("crashes"), bytes);

      CrashJournal journal = restart(1);
      assertEquals(Optional.empty(), journal.suspicion(1));
      // One real crash is not enough, so the damage has not counted as another.
      journal.entry(1).addCalls(1);
      assertEquals(Optional.empty(), restart(2).suspicion(1));
    }
  }

  @Test
  void onlyWhatWasRunningAtTwoEndsIsSuspected() {
    CrashJournal journal = restart(0);
    assertFalse(Files.exists(folder.resolve("crashes")));
    for (int end = 1; end <= CrashJournal.MAX_STRIKES; end++) {
      assertEquals(Optional.empty(), journal.suspicion(1));
      journal.entry(1).addCalls(1);
      journal.entry(2).setFillsHeap(true);
      journal.entry(3).addCalls(1);
      journal.entry(3).addCalls(-1);
      journal = restart(end);
    }
    assertTrue(journal.suspicion(1).orElseThrow().contains("class was running"));
    assertTrue(journal.suspicion(2).orElseThrow().contains("heap was nearly full"));
    assertEquals(Optional.empty(), journal.suspicion(3));

    journal.clearStrikes(1);
    assertEquals(Optional.empty(), restart(10).suspicion(1));
  }

  @Test
  void aCrashThatASuspectExplainsDoesNotCountForOthers() {
    restart(0).entry(1).addCalls(1);
    CrashJournal second = restart(1);
    second.entry(1).addCalls(1);
    second.entry(2).addCalls(1);
    restart(2).entry(2).addCalls(1);
    assertEquals(Optional.empty(), restart(3).suspicion(2));
  }

  @Test
  void aRequestedStopIsNoCrash() {
    for (int end = 0; end <= CrashJournal.MAX_STRIKES; end++) {
      CrashJournal journal = restart(end);
      assertEquals(Optional.empty(), journal.suspicion(1));
      journal.entry(1).addCalls(1);
      journal.endOrderly();
    }
  }

  @Test
  void strikesExpire() {
    restart(0).entry(1).addCalls(1);
    restart(1).entry(1).addCalls(1);
    assertEquals(Optional.empty(), restart(2 * CrashJournal.STRIKE_EXPIRY.toMillis()).suspicion(1));
  }
}
