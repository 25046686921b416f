package io.byssus.systemtests.signals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** An event of a visitor, three years old or so. */
record Visit(String user, long time, int id, String kind, int bytes) {
  /** 2023-09-01. */
  private static final long BEGIN = 1_693_526_400_000L;

  private static final long HOUR = 3_600_000;
  private static final List<String> KINDS = List.of("page", "page", "film", "leave");

  /** Events in bursts, as visitors come and go. */
  static List<Visit> random(RandomGenerator random, int count, int users) {
    List<Visit> visits = new ArrayList<>();
    for (int id = 0; id < count; id++) {
      visits.add(
          new Visit(
              // A fifth of all events is of one bot.
              "visitor-" + (random.nextInt(5) == 0 ? 0 : random.nextInt(users)),
              BEGIN + random.nextInt(48) * HOUR + random.nextInt(1_500) * 1_000L,
              id,
              KINDS.get(random.nextInt(KINDS.size())),
              random.nextInt(10_000)));
    }
    return visits;
  }

  /** The order in which they arrive: most are a little late, some very much, some come twice. */
  static List<String> arriving(List<Visit> visits, RandomGenerator random) {
    List<Map.Entry<Long, String>> arriving = new ArrayList<>();
    for (Visit visit : visits) {
      for (int copies = random.nextInt(10) == 0 ? 2 : 1; copies > 0; copies--) {
        long late = random.nextInt(20) == 0 ? 24 * HOUR : HOUR / 10;
        arriving.add(Map.entry(visit.time() + random.nextLong(late), visit.json()));
      }
      if (random.nextInt(100) == 0) {
        arriving.add(Map.entry(visit.time(), "{\"user\":"));
      }
    }
    arriving.sort(Map.Entry.comparingByKey());
    return arriving.stream().map(Map.Entry::getValue).toList();
  }

  private String json() {
    return "{\"user\":\"%s\",\"time\":%d,\"id\":\"%07d\",\"kind\":\"%s\",\"bytes\":%d}"
        .formatted(user, time, id, kind, bytes);
  }

  /** Each visitor's, by time. */
  static Map<String, List<Visit>> byUser(List<Visit> visits) {
    List<Visit> sorted = new ArrayList<>(visits);
    Collections.sort(sorted, Comparator.comparingLong(Visit::time).thenComparingInt(Visit::id));
    Map<String, List<Visit>> users = new TreeMap<>();
    sorted.forEach(
        visit -> users.computeIfAbsent(visit.user(), none -> new ArrayList<>()).add(visit));
    return users;
  }
}
