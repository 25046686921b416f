package io.byssus.demo.planners;

import io.byssus.demo.planners.PlannersGraph.Customer;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Generates searches and SQL statements, and computes their expected results without Byssus: a
 * customer plans a trip since the first search after the last booking. Not thread-safe.
 */
public final class Travellers {
  private final Clock clock;
  private final Map<Integer, String> names = new HashMap<>();
  private final Map<Integer, Activity> activities = new HashMap<>();
  private final List<Booking> bookings = new ArrayList<>();
  private final List<String> searches = new ArrayList<>();
  private final List<String> statements = new ArrayList<>();
  private int lastBookingId;

  /** Events for the topic of searches, and statements for the database. */
  public record Batch(List<String> searches, List<String> statements) {}

  private record Booking(int id, long time) {}

  private static final class Activity {
    final TreeSet<Long> searches = new TreeSet<>();
    long lastBooking;
    long lastEvent;
  }

  /** Takes the times of events from the clock. */
  public Travellers(Clock clock) {
    this.clock = clock;
  }

  /** Inserts a customer, or renames one that exists. */
  public void name(int customer, String name) {
    statements.add(
        names.put(customer, name) == null
            ? "INSERT INTO shop.customers VALUES (%d, '%s')".formatted(customer, name)
            : "UPDATE shop.customers SET name = '%s' WHERE id = %d".formatted(name, customer));
  }

  /** Gives a customer's row another id if that is free, and otherwise deletes the row. */
  public void moveOrDelete(int customer, int id) {
    if (names.containsKey(customer) && !names.containsKey(id)) {
      names.put(id, names.remove(customer));
      statements.add("UPDATE shop.customers SET id = %d WHERE id = %d".formatted(id, customer));
    } else if (names.remove(customer) != null) {
      statements.add("DELETE FROM shop.customers WHERE id = " + customer);
    }
  }

  /** Adds a search. */
  public void search(int customer) {
    long time = nextTime(customer, 0);
    activity(customer).searches.add(time);
    searches.add("{\"visitor\":%d,\"time\":%d}".formatted(customer, time));
  }

  /** Adds a booking. */
  public void book(int customer) {
    var booking = new Booking(++lastBookingId, nextTime(customer, 1));
    bookings.add(booking);
    activity(customer).lastBooking = booking.time;
    String created = Instant.ofEpochMilli(booking.time).toString().replace('T', ' ');
    statements.add(
        "INSERT INTO shop.bookings VALUES (%d, %d, '%s')"
            .formatted(booking.id, customer, created.replace("Z", "")));
  }

  /** Makes a member leave the segment, and any other customer enter it. */
  public void enterOrExit(int customer) {
    if (planningSince(customer).isPresent()) {
      book(customer);
    } else {
      search(customer);
    }
  }

  /** The number of rows in the table of bookings. */
  public int bookings() {
    return bookings.size();
  }

  /** Deletes a booking. Its event still counts. */
  public void cancelBooking(int index) {
    statements.add("DELETE FROM shop.bookings WHERE id = " + bookings.remove(index).id);
  }

  /** Gives a booking another id and another guest, for whom it is a late event. */
  public void transferBooking(int index, int guest) {
    Booking old = bookings.get(index);
    bookings.set(index, new Booking(++lastBookingId, old.time));
    Activity activity = activity(guest);
    activity.lastBooking = Math.max(activity.lastBooking, old.time);
    activity.lastEvent = Math.max(activity.lastEvent, old.time);
    statements.add(
        "UPDATE shop.bookings SET id = %d, guest_id = %d WHERE id = %d"
            .formatted(lastBookingId, guest, old.id));
  }

  /** Searches have even times and bookings odd ones, so their order never depends on ids. */
  private long nextTime(int customer, int parity) {
    Activity activity = activity(customer);
    long time = Math.max(clock.millis(), activity.lastEvent + 1);
    activity.lastEvent = time % 2 == parity ? time : time + 1;
    return activity.lastEvent;
  }

  private Activity activity(int customer) {
    return activities.computeIfAbsent(customer, absent -> new Activity());
  }

  /** Removes and returns what was generated since the last call. */
  public Batch take() {
    var batch = new Batch(List.copyOf(searches), List.copyOf(statements));
    searches.clear();
    statements.clear();
    return batch;
  }

  /** The start of the customer's current membership. */
  public Optional<Instant> planningSince(int customer) {
    return Optional.ofNullable(activities.get(customer))
        .map(activity -> activity.searches.higher(activity.lastBooking))
        .map(Instant::ofEpochMilli);
  }

  /** The expected members of the segment. */
  public Map<Integer, Instant> members() {
    Map<Integer, Instant> members = new HashMap<>();
    activities.keySet().forEach(id -> planningSince(id).ifPresent(since -> members.put(id, since)));
    return members;
  }

  /** The expected documents. */
  public Map<Integer, Customer> documents() {
    Map<Integer, Customer> documents = new HashMap<>();
    names.forEach((id, name) -> documents.put(id, new Customer(name, planningSince(id))));
    return documents;
  }
}
