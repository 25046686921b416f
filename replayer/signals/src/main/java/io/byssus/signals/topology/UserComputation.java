package io.byssus.signals.topology;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.MissingFieldException;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SegmentSpec;
import io.byssus.signals.spec.SessionSpec;
import io.byssus.signals.spec.SignalJoin;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.spec.TableSource;
import io.byssus.signals.state.AggregateRules;
import io.byssus.signals.state.ClaimRules;
import io.byssus.signals.state.JoinRules;
import io.byssus.signals.state.KeptEvent;
import io.byssus.signals.state.NewestRules;
import io.byssus.signals.state.Rules;
import io.byssus.signals.state.SegmentRules;
import io.byssus.signals.state.SignalRules;
import io.byssus.signals.state.WhileRules;
import io.byssus.signals.values.Failures;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * A computation for which the events of each user are kept.
 *
 * @param inputs what is kept of the events of each source
 * @param rules what follows from them
 */
record UserComputation(List<Input> inputs, Rules rules) {
  /** What is kept of an event, and with which others. */
  record Kept(String by, KeptEvent event) {}

  /** Decides what is kept of an event; nothing where it makes no difference. */
  @FunctionalInterface
  interface Keeper {
    Optional<Kept> keep(ReadEvent event) throws BadEventException;
  }

  /** Events of a source. */
  record Input(EventSource source, Keeper keeper) {
    /** What is kept if the version of a row ends, in a segment, an Aggregate or a join. */
    Kept end(ReadEvent version) {
      return source.table().flatMap(TableSource::condition).isPresent()
          ? kept(version, SegmentRules.EXIT, "").orElseThrow()
          : kept(version, JoinRules.JOINED, JoinRules.ENDED).orElseThrow();
    }
  }

  /** The computation of a definition; empty where each event stands for itself. */
  static Optional<UserComputation> of(
      EventSpec spec,
      Retraction retraction,
      boolean gated,
      ToLongFunction<String> forgottenMs,
      BooleanSupplier marksFailures) {
    if (!retraction.enabled()) {
      return of(spec, gated, forgottenMs, marksFailures);
    }
    UserComputation computation =
        spec instanceof SignalSpec signal && signal.join().isEmpty()
            ? signals(signal, new SignalRules(signal))
            : of(spec, gated, forgottenMs, marksFailures).orElseThrow();
    return Optional.of(
        new UserComputation(
            computation.inputs(), new ClaimRules(computation.rules(), spec, forgottenMs)));
  }

  private static Optional<UserComputation> of(
      EventSpec spec,
      boolean gated,
      ToLongFunction<String> forgottenMs,
      BooleanSupplier marksFailures) {
    if (spec instanceof AggregateSpec aggregate) {
      return Optional.of(
          of(
              spec,
              source -> new AggregateItems(aggregate, source, marksFailures),
              new AggregateRules(aggregate, forgottenMs)));
    }
    if (spec instanceof SessionSpec session) {
      return Optional.of(session(session, marksFailures));
    }
    if (spec instanceof SegmentSpec segment) {
      return Optional.of(segment(segment, gated));
    }
    SignalSpec signal = (SignalSpec) spec;
    if (signal.join().isPresent()) {
      return Optional.of(join(signal, signal.join().get(), forgottenMs));
    }
    return signal.count() > 0
        ? Optional.of(signals(signal, new NewestRules(signal)))
        : Optional.empty();
  }

  private static UserComputation session(SessionSpec spec, BooleanSupplier marksFailures) {
    return of(
        spec,
        source -> {
          var values = new SessionValues(spec, source, marksFailures);
          return event -> kept(event, 0, values.of(event, event.id()));
        },
        Rules.of(spec));
  }

  private static UserComputation segment(SegmentSpec spec, boolean gated) {
    return of(
        spec,
        source -> moves(spec, source),
        spec.followsRows() ? new WhileRules(spec, gated) : new SegmentRules(spec));
  }

  private static Keeper moves(SegmentSpec spec, EventSource source) {
    Condition enter = new Condition(spec.enter(), source);
    Optional<Condition> exit = spec.exit().map(text -> new Condition(text, source));
    return event -> {
      if (event.failure().isPresent()) {
        return kept(event, WhileRules.FAILED, "");
      } else if (exit.isPresent() && holds(exit.get(), event, spec)) {
        return kept(event, SegmentRules.EXIT, "");
      }
      return holds(enter, event, spec) ? kept(event, SegmentRules.ENTER, "") : Optional.empty();
    };
  }

  /** With several sources, a condition is false for an event that lacks one of its fields. */
  private static boolean holds(Condition condition, ReadEvent event, SegmentSpec spec) {
    try {
      return condition.holds(event.variables());
    } catch (MissingFieldException e) {
      if (spec.events().size() == 1) {
        throw e;
      }
      return false;
    }
  }

  private static UserComputation signals(SignalSpec spec, Rules rules) {
    return of(
        spec,
        source -> {
          SignalValue value = new SignalValue(spec, source);
          return event -> kept(event, 0, value.json(event));
        },
        rules);
  }

  private static UserComputation join(
      SignalSpec spec, SignalJoin join, ToLongFunction<String> forgottenMs) {
    Input joined =
        new Input(join.source(), event -> kept(event, JoinRules.JOINED, joinValue(event)));
    return new UserComputation(
        Stream.concat(
                inputs(spec, source -> joining(spec, join, source)).stream(), Stream.of(joined))
            .toList(),
        new JoinRules(spec, SignalValue::toJson, forgottenMs));
  }

  private static Keeper joining(SignalSpec spec, SignalJoin join, EventSource source) {
    KeyReader to =
        new KeyReader(join.to(), join.to(), source, Optional.of(KeyReader.joinKeyType(spec)));
    return event ->
        to.read(event.variables())
            // No joined event has the empty key, so a NULL key matches nothing.
            .or(() -> Optional.of("").filter(none -> join.unmatched()))
            .map(
                key ->
                    new Kept(
                        key,
                        new KeptEvent(
                            event.timeMs(), event.id(), JoinRules.EVENT, joinValue(event))));
  }

  private static String joinValue(ReadEvent event) {
    return JoinRules.valueOf(
        event.user(),
        event.failure().isPresent()
            ? Failures.ROW.toMap()
            : event.variables().get(CelExpression.EVENT));
  }

  private static UserComputation of(
      EventSpec spec, Function<EventSource, Keeper> keeper, Rules rules) {
    return new UserComputation(inputs(spec, keeper), rules);
  }

  private static List<Input> inputs(EventSpec spec, Function<EventSource, Keeper> keeper) {
    return spec.events().stream().map(source -> new Input(source, keeper.apply(source))).toList();
  }

  private static Optional<Kept> kept(ReadEvent event, int kind, String value) {
    return Optional.of(
        new Kept(event.user(), new KeptEvent(event.timeMs(), event.id(), kind, value)));
  }
}
