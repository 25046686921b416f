package io.byssus.systemtests.signals;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What the definitions of {@link SignalsRun} come to, by plain loops over the same events. */
final class ExpectedResults {
  private static final long GAP = 600_000;
  private static final long LASTS = 900_000;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

  private final Map<String, List<Visit>> users;

  ExpectedResults(List<Visit> visits) {
    this.users = Visit.byUser(visits);
  }

  Map<String, String> films() {
    Map<String, String> rows = new TreeMap<>();
    users.forEach(
        (user, visits) ->
            visits.stream()
                .filter(visit -> visit.kind().equals("film"))
                .forEach(
                    film ->
                        rows.put(
                            "%s %s/%07d".formatted(user, time(film.time()), film.id()),
                            "{\"value\":" + film.bytes() + "}")));
    return rows;
  }

  /** All visits are older than the short window, and within the long one. */
  Map<String, String> traffic() {
    Map<String, String> rows = new TreeMap<>();
    users.forEach(
        (user, visits) -> {
          var bytes = visits.stream().mapToLong(Visit::bytes).summaryStatistics();
          String until = time(visits.get(0).time() + Duration.ofDays(36_500).toMillis() + 1);
          rows.put(
              user + " ",
              ("{\"count_1d\":0,\"bytes_1d\":0,\"peak_1d\":null,\"count_36500d\":%d,"
                      + "\"bytes_36500d\":%d,\"peak_36500d\":%d,\"until\":\"%s\"}")
                  .formatted(bytes.getCount(), bytes.getSum(), bytes.getMax(), until));
        });
    return rows;
  }

  /** The sessions of each user as a table, whose rows late events change and merge. */
  Map<String, String> stays() {
    Map<String, String> rows = new TreeMap<>();
    users.forEach(
        (user, visits) -> {
          int sessions = 0;
          int longest = 0;
          int start = 0;
          for (int end = 1; end <= visits.size(); end++) {
            if (end == visits.size() || visits.get(end).time() - visits.get(end - 1).time() > GAP) {
              sessions++;
              longest = Math.max(longest, end - start);
              start = end;
            }
          }
          rows.put(
              user + " ",
              "{\"count\":%d,\"longest\":%d,\"events\":%d}"
                  .formatted(sessions, longest, visits.size()));
        });
    return rows;
  }

  /** Each leave with the last film at or before its time. */
  Map<String, String> previous() {
    Map<String, String> rows = new TreeMap<>();
    users.forEach(
        (user, visits) -> {
          TreeMap<Long, Visit> films = new TreeMap<>();
          visits.stream()
              .filter(visit -> visit.kind().equals("film"))
              .forEach(film -> films.put(film.time(), film));
          for (Visit visit : visits) {
            Map.Entry<Long, Visit> film = films.floorEntry(visit.time());
            if (visit.kind().equals("leave") && film != null) {
              rows.put(
                  "%s %s/%07d".formatted(user, time(visit.time()), visit.id()),
                  "{\"value\":" + film.getValue().bytes() + "}");
            }
          }
        });
    return rows;
  }

  Map<String, String> sessions() {
    Map<String, String> rows = new TreeMap<>();
    users.forEach(
        (user, visits) -> {
          int first = 0;
          long bytes = 0;
          for (int i = 0; i < visits.size(); i++) {
            long end = visits.get(i).time();
            bytes += visits.get(i).bytes();
            if (i + 1 == visits.size() || visits.get(i + 1).time() - end > GAP) {
              rows.put(
                  user + " " + time(visits.get(first).time()),
                  "{\"end\":\"%s\",\"open\":false,\"count\":%d,\"bytes\":%d}"
                      .formatted(time(end), i + 1 - first, bytes));
              first = i + 1;
              bytes = 0;
            }
          }
        });
    return rows;
  }

  Map<String, String> fans() {
    Map<String, String> rows = new TreeMap<>();
    users.forEach(
        (user, visits) -> {
          long start = -1;
          long end = -1;
          for (Visit visit : visits) {
            if (visit.kind().equals("film")) {
              start = visit.time() < end ? start : visit.time();
              end = visit.time() + LASTS;
            } else if (visit.kind().equals("leave") && visit.time() < end) {
              end = visit.time();
            }
            if (start >= 0 && end > start) {
              rows.put(user + " " + time(start), "{\"end\":\"" + time(end) + "\"}");
            } else if (start >= 0) {
              rows.remove(user + " " + time(start));
            }
          }
        });
    return rows;
  }

  private static String time(long millis) {
    return TIME.format(Instant.ofEpochMilli(millis));
  }
}
