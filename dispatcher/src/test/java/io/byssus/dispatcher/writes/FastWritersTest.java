package io.byssus.dispatcher.writes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.proto.log.v1.Write;
import io.byssus.testkit.RandomRuns;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Random writers outrun the reports of one server, whose log and replica stall at times. */
@Tag("random")
final class FastWritersTest {
  private static final long ROOM = 1_000_000;
  private static final Write PUT = DiskSeat.put(2_000);
  private static final int BYTES = PUT.getSerializedSize();
  private static final int STEP_MILLIS = 50;
  private static final int MAX_DISPATCHERS = 5;

  /** Each dispatcher admits its last write while it has room for a part of it. */
  private static final long MAX_EXCESS = 2L * MAX_DISPATCHERS * BYTES;

  enum Omitted {
    NOTHING,
    REPLICA_LAG,
    WRITES_IN_FLIGHT,
    OTHER_DISPATCHERS
  }

  @Test
  void theRoomIsUsedUpButNotExceeded() {
    RandomRuns.of("FastWritersTest", 20, 2_000)
        .run(
            seed -> {
              long written = new World(seed.value(), Omitted.NOTHING).run();
              assertTrue(written >= ROOM && written <= ROOM + MAX_EXCESS, written + " bytes");
            });
  }

  @ParameterizedTest
  @EnumSource(names = "NOTHING", mode = EnumSource.Mode.EXCLUDE)
  void withoutARuleTheRoomIsExceeded(Omitted rule) {
    assertTrue(
        LongStream.range(0, 50).anyMatch(seed -> new World(seed, rule).run() > ROOM + MAX_EXCESS));
  }

  private static final class World {
    private final Random random;
    private final Omitted omitted;
    private final List<DiskSeat> seats = new ArrayList<>();
    private final Deque<DiskSeat> inFlight = new ArrayDeque<>();
    private final Deque<Long> unappliedSince = new ArrayDeque<>();
    private long millis;
    private long logResumes;
    private long replicaResumes;
    private long applied;

    World(long seed, Omitted omitted) {
      this.random = new Random(seed);
      this.omitted = omitted;
      int dispatchers = 1 + random.nextInt(MAX_DISPATCHERS);
      for (int i = 0; i < dispatchers; i++) {
        seats.add(
            new DiskSeat(omitted == Omitted.OTHER_DISPATCHERS ? 1 : dispatchers, () -> millis));
      }
    }

    /** Returns the bytes that were admitted in two minutes. */
    long run() {
      int maxWritesPerStep = 2 + random.nextInt(200);
      for (; millis < 120_000; millis += STEP_MILLIS) {
        if (millis % 200 == 0) {
          report();
        }
        seats.forEach(seat -> write(seat, random.nextInt(maxWritesPerStep)));
        logResumes = stall(logResumes);
        replicaResumes = stall(replicaResumes);
        while (millis >= logResumes && !inFlight.isEmpty()) {
          DiskSeat seat = inFlight.remove();
          if (omitted != Omitted.WRITES_IN_FLIGHT) {
            seat.full.ended(BYTES, true);
          }
          unappliedSince.add(millis);
        }
        while (millis >= replicaResumes && !unappliedSince.isEmpty()) {
          unappliedSince.remove();
          applied += BYTES;
        }
      }
      return applied + (long) BYTES * (inFlight.size() + unappliedSince.size());
    }

    private long stall(long resumes) {
      return millis > resumes && random.nextInt(40) == 0 ? millis + random.nextInt(6_000) : resumes;
    }

    private void report() {
      long behind = unappliedSince.isEmpty() ? 0 : millis - unappliedSince.element();
      // A replica learns of a record with a delay.
      boolean noticed = behind > 500 && omitted != Omitted.REPLICA_LAG;
      var report =
          DiskSeat.report("a")
              .setWritableBytes(Math.max(0, ROOM - applied))
              .setBehindMs(noticed ? behind : 0);
      seats.forEach(seat -> seat.hear(report));
    }

    private void write(DiskSeat seat, int count) {
      for (int i = 0; i < count; i++) {
        try {
          seat.full.admit(DiskSeat.RULES, PUT);
        } catch (ByssusException refused) {
          return;
        }
        inFlight.add(seat);
        if (omitted == Omitted.WRITES_IN_FLIGHT) {
          seat.full.ended(BYTES, true);
        }
      }
    }
  }
}
