package io.byssus.expressions;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Condenses a long list into one that needs little memory and gives one operation the same result.
 * CEL then runs that operation itself, with its own rules and error messages.
 */
interface StandIn {
  /**
   * Adds the next item of the long list.
   *
   * @throws IllegalArgumentException if the operation fails whatever follows
   */
  void add(Supplier<Object> item);

  List<?> list();

  /** Has the length of the long list, and one of its items in every place. */
  final class OneItem implements StandIn {
    private final long index;
    private int size;
    private Supplier<Object> kept;

    /** Keeps the last item if the list ends before {@code index}. */
    OneItem(long index) {
      this.index = index;
    }

    @Override
    public void add(Supplier<Object> item) {
      kept = size == 0 || size <= index ? item : kept;
      size++;
    }

    @Override
    public List<?> list() {
      return size == 0 ? List.of() : Collections.nCopies(size, kept.get());
    }
  }

  /** Has the same {@link ExactSum}. */
  final class SameSum implements StandIn {
    private final ExactSum sum = new ExactSum();
    private final Map<String, Object> notFinite = new HashMap<>();

    @Override
    public void add(Supplier<Object> item) {
      Object term = item.get();
      if (QuotedNumber.isSpecial(term)) {
        notFinite.put(term.toString(), term);
      } else {
        sum.add(ColumnValues.term(term, true));
      }
    }

    @Override
    public List<?> list() {
      return notFinite.isEmpty() ? sum.terms() : List.copyOf(notFinite.values());
    }
  }

  /** Has up to two items for which a test is true, two for false, and two for which it fails. */
  final class Witnesses implements StandIn {
    private final Predicate<Object> test;
    private final Map<Optional<Boolean>, Integer> outcomes = new HashMap<>();
    private final List<Object> kept = new ArrayList<>();

    Witnesses(Predicate<Object> test) {
      this.test = test;
    }

    @Override
    public void add(Supplier<Object> item) {
      Optional<Boolean> outcome;
      try {
        outcome = Optional.of(test.test(item.get()));
      } catch (CostLimitException e) {
        throw e;
      } catch (IllegalArgumentException e) {
        // CEL fails on the witness again, unless another item decides the result.
        outcome = Optional.empty();
      }
      if (outcomes.merge(outcome, 1, Integer::sum) <= 2) {
        kept.add(item.get());
      }
    }

    @Override
    public List<?> list() {
      return kept;
    }
  }

  /** The long list itself. The caller limits its size. */
  final class Whole implements StandIn {
    private final List<Supplier<Object>> items = new ArrayList<>();

    @Override
    public void add(Supplier<Object> item) {
      items.add(item);
    }

    @Override
    public List<?> list() {
      return Lists.transform(items, Supplier::get);
    }
  }
}
