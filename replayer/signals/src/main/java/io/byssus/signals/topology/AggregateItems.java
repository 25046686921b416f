package io.byssus.signals.topology;

import io.byssus.model.Limits;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.state.AggregateRules;
import io.byssus.signals.state.KeptEvent;
import io.byssus.signals.topology.UserComputation.Kept;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Turns the events or rows of one source of an Aggregate into items. */
final class AggregateItems implements UserComputation.Keeper {
  private final SessionValues values;
  private final Optional<KeyReader> by;
  private final boolean collectsUnassigned;

  AggregateItems(AggregateSpec spec, EventSource source, BooleanSupplier marksFailures) {
    this.values = new SessionValues(spec, source, marksFailures);
    this.collectsUnassigned = spec.collectsUnassigned(source);
    this.by = spec.by().map(text -> new KeyReader("'by'", text, source, Optional.of(spec.key())));
  }

  @Override
  public Optional<Kept> keep(ReadEvent event) throws BadEventException {
    if (by.isEmpty()) {
      return item(event.user(), event.id(), event);
    }
    try {
      return byKey(event);
    } catch (BadEventException | IllegalArgumentException e) {
      if (event.failure().isEmpty() || !collectsUnassigned) {
        throw e;
      }
      return item(SignalKey.UNASSIGNED, AggregateRules.ownedId(event.user(), event.id()), event);
    }
  }

  private Optional<Kept> byKey(ReadEvent event) throws BadEventException {
    Optional<String> key = by.orElseThrow().read(event.variables());
    if (key.isEmpty()) {
      return Optional.empty();
    } else if (key.get().isEmpty()) {
      throw new BadEventException("its key is empty; check the 'by' expression");
    }
    String id = AggregateRules.ownedId(event.user(), event.id());
    int bytes = SignalKey.of(key.get(), event.timeMs(), id).row().bytes();
    if (bytes > Limits.MAX_KEY_BYTES) {
      throw new BadEventException(
          "its key, user and id together have %d bytes; the limit is %d"
              .formatted(bytes, Limits.MAX_KEY_BYTES));
    }
    return item(key.get(), id, event);
  }

  private Optional<Kept> item(String key, String id, ReadEvent event) throws BadEventException {
    return Optional.of(
        new Kept(
            key, new KeptEvent(event.timeMs(), id, AggregateRules.ITEM, values.of(event, id))));
  }
}
