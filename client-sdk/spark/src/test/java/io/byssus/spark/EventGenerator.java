package io.byssus.spark;

import io.byssus.testkit.Seed;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** The records of one seed. Its ids and keys start with the seed, so many seeds share a table. */
final class EventGenerator {
  static final Instant START = Instant.parse("2024-03-30T00:00:00Z");
  static final Duration ROUND = Duration.ofMinutes(50);
  static final int PARTITIONS = 4;

  /** A record is sent in one of these transactions of its round, or in none. */
  static final int TRANSACTIONS = 4;

  private static final List<String> UNREADABLE =
      List.of(
          "\"yesterday\"",
          "\"\"",
          "\"10:15:00\"",
          "\"2024\"",
          "\"2024-13-45T10:00:00Z\"",
          "\"2024-02-30 10:00:00\"",
          "\"30/03/2024 10:00\"",
          "1711756800",
          "1711756800000000",
          "0",
          "-1",
          "true",
          "{\"seconds\":1711756800}");

  private static final List<String> PATTERNS =
      List.of(
          "uuuu-MM-dd'T'HH:mm:ss.SSSSSSXXX",
          "uuuu-MM-dd HH:mm:ss.SSSxx",
          "uuuu-MM-dd'T'HH:mm:ssxx",
          "uuuu-MM-dd HH:mm:ss.SSSxxx");

  private static final List<String> OFFSETS = List.of("Z", "Z", "+05:30", "-08:00", "+14:00");

  /**
   * @param transaction -1: none
   */
  record Sent(
      int table, int partition, int transaction, long writtenAt, String key, String value) {}

  private record Event(int table, String id, String time) {}

  private final long seed;
  private final RandomGenerator random;
  private final int tables;
  private final List<Instant> oldHours;
  private final List<Event> history = new ArrayList<>();
  private final double skew;
  private final double repeats;
  private final double late;
  private int serial;

  /**
   * @param oldHours the hours of late events, shared by all seeds to bound the number of files
   */
  EventGenerator(Seed seed, int tables, List<Instant> oldHours) {
    this.seed = seed.value();
    this.random = seed.random();
    this.tables = tables;
    this.oldHours = oldHours;
    this.skew = random.nextDouble(0.5, 1);
    this.repeats = random.nextDouble(0.5);
    this.late = random.nextDouble(0.7);
  }

  /** The clock of the run that follows a round. */
  static Instant end(int round) {
    return START.plus(ROUND.multipliedBy(round + 1));
  }

  List<Sent> round(int round) {
    List<Sent> records = new ArrayList<>();
    for (int count = random.nextInt(random.nextInt(10) == 0 ? 200 : 20); count > 0; count--) {
      // Whole minutes, so that there are ties.
      Instant written = end(round).minusSeconds(60 * random.nextLong(1, ROUND.toMinutes()));
      Event event = next(written);
      history.add(event);
      records.add(
          new Sent(
              event.table(),
              random.nextDouble() < skew ? 0 : random.nextInt(PARTITIONS),
              random.nextBoolean() ? -1 : random.nextInt(TRANSACTIONS),
              written.toEpochMilli(),
              seed + "/user" + random.nextInt(5),
              value(event)));
    }
    return records;
  }

  private Event next(Instant written) {
    if (!history.isEmpty() && random.nextDouble() < repeats) {
      Event earlier = pick(history);
      return random.nextInt(5) == 0
          ? new Event(earlier.table(), earlier.id(), time(written))
          : earlier;
    }
    String id =
        switch (random.nextInt(20)) {
          case 0 -> null;
          case 1 -> "\" \"";
          default -> "\"" + seed + "-" + history.size() + "\"";
        };
    return new Event(random.nextInt(tables), id, time(written));
  }

  private String time(Instant written) {
    return switch (random.nextInt(20)) {
      case 0 -> random.nextBoolean() ? null : "null";
      case 1, 2 -> pick(UNREADABLE);
      default -> spell(instant(written));
    };
  }

  private Instant instant(Instant written) {
    if (random.nextDouble() >= late) {
      return written.plusMillis(random.nextLong(-7_200_000, 3_600_000));
    }
    long lastMicro = 3_599_999_999L;
    long micros = pick(List.of(0L, lastMicro, random.nextLong(lastMicro)));
    return pick(oldHours).plusNanos(1_000 * micros);
  }

  private String spell(Instant time) {
    return switch (random.nextInt(8)) {
      case 0 -> Long.toString(time.toEpochMilli());
      case 1 -> "\"" + time.toEpochMilli() + "\"";
      case 2 -> text(time, "uuuu-MM-dd HH:mm:ss", "Z");
      default -> text(time, pick(PATTERNS), pick(OFFSETS));
    };
  }

  private static String text(Instant time, String pattern, String offset) {
    DateTimeFormatter format = DateTimeFormatter.ofPattern(pattern, Locale.ROOT);
    return "\"" + format.format(time.atOffset(ZoneOffset.of(offset))) + "\"";
  }

  /** Copies differ in a serial number, which shows which of them was kept. */
  private String value(Event event) {
    String open =
        "{\"n\":"
            + serial++
            + (event.id() == null ? "" : ",\"id\":" + event.id())
            + (event.time() == null ? "" : ",\"time\":" + event.time());
    return switch (random.nextInt(60)) {
      case 0 -> open;
      case 1 -> "plain text";
      case 2 -> null;
      default -> open + "}";
    };
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
