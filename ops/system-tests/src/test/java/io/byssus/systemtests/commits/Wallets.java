package io.byssus.systemtests.commits;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Tables of wallets and bookings, and a journal of each wallet's committed balances. Each owner has
 * four wallets: no commit overdraws the first, and every commit leaves the second overdrawn.
 */
final class Wallets {
  private static final int PER_OWNER = 4;
  private static final int SOLVENT = 0;
  private static final int DEBTOR = 1;
  private static final int MAX_BOOKINGS = 6;

  final String walletTable;
  final String bookingTable;
  private final Bank bank;
  private final AtomicInteger ids = new AtomicInteger();
  private final List<List<Balance>> journal = new ArrayList<>();
  private final List<Owner> owners = new ArrayList<>();

  /** The random tags of the bookings make it unlikely that two balances of a wallet are equal. */
  record Balance(long count, long total, long tags) {
    boolean overdrawn() {
      return total < 0;
    }
  }

  private record Booking(int id, int wallet, int amount, int tag) {}

  /** Creates and fills the tables in the schema {@code bank}. */
  Wallets(Bank bank, String prefix, int ownerCount, RandomGenerator random) throws SQLException {
    this.bank = bank;
    walletTable = "bank." + prefix + "_wallets";
    bookingTable = "bank." + prefix + "_bookings";
    bank.execute("CREATE TABLE %s (id INT PRIMARY KEY)".formatted(walletTable));
    bank.execute(
        "CREATE TABLE %s (id INT PRIMARY KEY, wallet INT, amount INT, tag INT)"
            .formatted(bookingTable));
    IntStream.range(0, ownerCount * PER_OWNER)
        .forEach(wallet -> journal.add(new CopyOnWriteArrayList<>()));
    bank.execute(
        "INSERT INTO %s VALUES %s"
            .formatted(
                walletTable,
                all().stream().map(id -> "(" + id + ")").collect(Collectors.joining(","))));
    for (int i = 0; i < ownerCount; i++) {
      owners.add(new Owner(i * PER_OWNER));
      owners.get(i).commit(random);
    }
  }

  List<Integer> all() {
    return IntStream.range(0, journal.size()).boxed().toList();
  }

  List<Owner> owners() {
    return owners;
  }

  /** The balances of a wallet in commit order. The last one may be about to be committed. */
  List<Balance> history(int wallet) {
    return List.copyOf(journal.get(wallet));
  }

  Balance latest(int wallet) {
    List<Balance> history = journal.get(wallet);
    return history.get(history.size() - 1);
  }

  /** The only writer of some wallets. For one thread. */
  final class Owner {
    final List<Integer> wallets;
    private final List<Booking> bookings = new ArrayList<>();
    private final List<String> statements = new ArrayList<>();

    private Owner(int first) {
      wallets = IntStream.range(first, first + PER_OWNER).boxed().toList();
    }

    /** Commits a transaction of several random changes. */
    void commit(RandomGenerator random) throws SQLException {
      statements.clear();
      for (int i = 1 + random.nextInt(3); i > 0; i--) {
        change(random);
      }
      for (int wallet : wallets) {
        Balance balance = balance(wallet);
        if (wallet % PER_OWNER == SOLVENT && (balance.overdrawn() || balance.count == 0)) {
          insert(wallet, (int) -balance.total + random.nextInt(20), random);
        } else if (wallet % PER_OWNER == DEBTOR && !balance.overdrawn()) {
          insert(wallet, (int) -balance.total - 1 - random.nextInt(20), random);
        } else if (balance.count > MAX_BOOKINGS) {
          clear(wallet);
          insert(wallet, (int) balance.total, random);
        }
      }
      // A reader can see the commit before the statement returns.
      wallets.forEach(wallet -> journal.get(wallet).add(balance(wallet)));
      bank.commit(statements.toArray(String[]::new));
    }

    private void change(RandomGenerator random) {
      int wallet = wallets.get(random.nextInt(PER_OWNER));
      int amount = 1 + random.nextInt(100);
      int choice = bookings.isEmpty() ? 0 : random.nextInt(6);
      if (choice == 0) {
        insert(wallet, -amount, random);
        insert(wallets.get(random.nextInt(PER_OWNER)), amount, random);
        return;
      }
      Booking old = bookings.get(random.nextInt(bookings.size()));
      int tag = tag(random);
      switch (choice) {
        case 1 -> {
          update(old, new Booking(old.id, old.wallet, old.amount - amount, tag));
          insert(wallet, amount, random);
        }
        case 2 -> update(old, new Booking(old.id, wallet, old.amount, tag));
        case 3 -> update(old, new Booking(ids.incrementAndGet(), wallet, old.amount, tag));
        case 4 -> {
          bookings.remove(old);
          statements.add("DELETE FROM %s WHERE id = %d".formatted(bookingTable, old.id));
        }
        default -> clear(old.wallet);
      }
    }

    private void insert(int wallet, int amount, RandomGenerator random) {
      var added = new Booking(ids.incrementAndGet(), wallet, amount, tag(random));
      bookings.add(added);
      statements.add(
          "INSERT INTO %s VALUES (%d, %d, %d, %d)"
              .formatted(bookingTable, added.id, wallet, amount, added.tag));
    }

    private void update(Booking old, Booking next) {
      bookings.set(bookings.indexOf(old), next);
      statements.add(
          "UPDATE %s SET id = %d, wallet = %d, amount = %d, tag = %d WHERE id = %d"
              .formatted(bookingTable, next.id, next.wallet, next.amount, next.tag, old.id));
    }

    private void clear(int wallet) {
      for (Booking booking : of(wallet)) {
        bookings.remove(booking);
        statements.add("DELETE FROM %s WHERE id = %d".formatted(bookingTable, booking.id));
      }
    }

    private Balance balance(int wallet) {
      List<Booking> own = of(wallet);
      return new Balance(
          own.size(),
          own.stream().mapToLong(Booking::amount).sum(),
          own.stream().mapToLong(Booking::tag).sum());
    }

    private List<Booking> of(int wallet) {
      return bookings.stream().filter(booking -> booking.wallet == wallet).toList();
    }
  }

  private static int tag(RandomGenerator random) {
    return 1 + random.nextInt(1_000_000);
  }
}
