package io.byssus.mergequeue.worker;

import io.byssus.mergequeue.state.ChangeFields;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Composes the message of a landed commit. It does not use {@code git interpret-trailers}, which
 * rewrites the author's last paragraph and depends on the worker's configuration.
 */
final class LandingMessage {
  private static final String CO_AUTHOR = "Co-authored-by: ";
  private static final String SIGN_OFF = "Signed-off-by: ";
  private static final String PICKED = "(cherry picked from commit ";
  private static final Pattern TRAILER = Pattern.compile("[A-Za-z0-9-]+[ \t]*:");

  /** Git ignores trailers below this line. */
  private static final Pattern SCISSORS = Pattern.compile("(?md)^(?=# -{24} >8 -{24}$)");

  private static final Pattern SKIP_MARKER =
      Pattern.compile("(?i)\\[((?:skip|no)[ _-](?:ci|actions)|(?:ci|actions)[ _-]skip)]");

  private LandingMessage() {}

  /** Rewrites markers such as {@code [skip ci]}, with which a CI system ignores the commit. */
  static String withoutSkipMarkers(String message) {
    return SKIP_MARKER.matcher(message).replaceAll("($1)");
  }

  /**
   * A commit of a change.
   *
   * @param author as in {@code Ada <ada@example.com>}
   * @param date seconds since 1970 and the time zone
   */
  record Source(String author, String date, String subject, String message) {
    /** The {@code git log} format that {@link #parse} reads. */
    static final String FORMAT = "%an%n%ae%n%ad%n%s%n%B";

    static Source parse(String printed) {
      String[] parts = printed.split("\n", 5);
      return new Source(
          (parts[0].isBlank() ? "unknown" : parts[0]) + " <" + parts[1] + ">",
          parts[2].matches("\\d+ [+-]\\d{4}") ? parts[2] : "0 +0000",
          parts[3],
          parts[4].stripTrailing());
    }
  }

  /**
   * Returns the title, every message, and trailers for the co-authors and sign-offs.
   *
   * @param commits oldest first; the author of the first is the author of the squashed commit
   */
  static String squash(String title, List<Source> commits, List<String> trailers) {
    Source first = commits.get(0);
    StringBuilder text = new StringBuilder();
    if (commits.size() > 1) {
      text.append(title);
      commits.forEach(commit -> text.append("\n\n* ").append(commit.message()));
    } else if (title.equals(ChangeFields.cut(first.subject()))) {
      text.append(first.message());
    } else {
      text.append(title).append("\n\n").append(first.message());
    }
    Set<String> credited = new HashSet<>(Set.of(identity(first.author())));
    Set<String> credits = new LinkedHashSet<>();
    for (Source commit : commits) {
      List<String> people = new ArrayList<>(List.of(commit.author()));
      people.addAll(values(CO_AUTHOR, commit.message()));
      for (String person : people) {
        if (credited.add(identity(person))) {
          credits.add(CO_AUTHOR + person);
        }
      }
      values(SIGN_OFF, commit.message()).forEach(person -> credits.add(SIGN_OFF + person));
    }
    trailerBlock(text.toString().stripTrailing()).forEach(credits::remove);
    credits.addAll(trailers);
    return withTrailers(text.toString(), List.copyOf(credits));
  }

  private static List<String> values(String key, String message) {
    return message
        .lines()
        .filter(line -> line.regionMatches(true, 0, key, 0, key.length()))
        .map(line -> line.substring(key.length()).strip())
        .toList();
  }

  /** The email address, or the name if there is none. */
  private static String identity(String person) {
    int start = person.endsWith("<>") ? 0 : Math.max(0, person.indexOf('<'));
    return person.substring(start).toLowerCase(Locale.ROOT);
  }

  /** Appends trailers so that git finds them, and still finds those that the text ends with. */
  static String withTrailers(String message, List<String> trailers) {
    // Git treats the first paragraph as the subject, never as trailers.
    String text = message.isBlank() ? "(no message)" : message.stripTrailing();
    return SCISSORS.matcher(text).replaceAll(" ")
        + (trailerBlock(text).isEmpty() ? "\n\n" : "\n")
        + String.join("\n", trailers)
        + "\n";
  }

  /** Returns the last paragraph if it is a trailer block by the rules of git-interpret-trailers. */
  private static List<String> trailerBlock(String text) {
    List<String> lines = List.of(text.strip().split("\r?\n", -1));
    int start = lines.size();
    while (start > 0 && !lines.get(start - 1).isBlank()) {
      start--;
    }
    List<String> block = lines.subList(start, lines.size());
    int trailers = 0;
    int others = 0;
    boolean generated = false;
    boolean inTrailer = false;
    for (String line : block) {
      if (!inTrailer || !Character.isWhitespace(line.charAt(0))) {
        inTrailer = line.startsWith(PICKED) || TRAILER.matcher(line).lookingAt();
        generated |= line.startsWith(PICKED) || line.startsWith(SIGN_OFF);
        trailers += inTrailer ? 1 : 0;
        others += inTrailer ? 0 : 1;
      }
    }
    return start > 0 && (others == 0 || (generated && trailers * 3 >= others)) ? block : List.of();
  }
}
