package io.byssus.signals.state;

import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.state.Section.Entry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Turns {@link Claim}s into the events of other rules. An event exists while it has a claim, and
 * has the value of the claim with the greatest origin. So the order in which the claims of
 * different results arrive makes no difference.
 */
public final class ClaimRules extends Rules {
  /** Plus an event's kind: from its position, its owner and an origin to a {@link Stored}. */
  private static final int CLAIMS = 64;

  /** The {@link Backlog} of claims that may belong to forgotten users. */
  private static final int UNSCRUBBED = 66;

  /** No origin begins with this byte. */
  private static final byte[] AFTER_ORIGINS = {(byte) 0xFF};

  private final Rules rules;
  private final ToLongFunction<String> forgottenMs;

  /** By the kind of the event. */
  private final List<Retention> retentions;

  /**
   * A claim that is not retracted.
   *
   * @param knownMs the earlier of the event's time and its Kafka timestamp
   */
  private record Stored(String owner, long knownMs, KeptEvent event) {
    static Stored read(byte[] bytes) {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      return new Stored(Encoder.getText(in), in.getLong(), KeptEvent.read(in));
    }

    byte[] toBytes() {
      return event.write(new Encoder().putText(owner).putLong(knownMs)).toBytes();
    }
  }

  /**
   * Wraps the rules of a definition.
   *
   * @param forgottenMs see {@link Environment#forgottenMs}
   */
  public ClaimRules(Rules rules, EventSpec spec, ToLongFunction<String> forgottenMs) {
    this.rules = rules;
    this.forgottenMs = forgottenMs;
    // The last source is the joined one. Without a join, all sources have the same lifetime.
    List<EventSource> sources = spec.sources();
    this.retentions =
        List.of(retention(spec, sources.get(0)), retention(spec, sources.get(sources.size() - 1)));
  }

  private static Retention retention(EventSpec spec, EventSource source) {
    return new Retention(spec.lifetime(source).map(Duration::toMillis).orElse(Step.NEVER));
  }

  @Override
  void claim(KeyState state, Claim claim, Step step) {
    KeptEvent event = claim.event();
    Stored stored = new Stored(claim.owner(), Math.min(event.timeMs(), step.timestampMs()), event);
    if (isForgotten(stored)) {
      return;
    }
    Section claims = state.section(CLAIMS + event.kind());
    byte[] prefix = Keys.concat(event.position(), new Encoder().putText(claim.owner()).toBytes());
    byte[] key = Keys.concat(prefix, claim.origin().toByteArray());
    KeptEvent before = winner(claims, prefix);
    if (claim.retracted()) {
      claims.delete(key);
      claims.tightenBounds();
    } else {
      claims.put(key, stored.toBytes());
      retentions.get(event.kind()).schedule(event.timeMs(), step);
    }
    KeptEvent after = winner(claims, prefix);
    if (after != null && !after.equals(before)) {
      rules.correct(state, after, step);
    } else if (after == null && before != null) {
      rules.retract(state, before, step);
    }
  }

  private static KeptEvent winner(Section claims, byte[] prefix) {
    Entry last = claims.floor(Keys.concat(prefix, AFTER_ORIGINS));
    return last == null || Keys.less(last.key(), prefix) ? null : Stored.read(last.value()).event();
  }

  /** An event from a topic, or an inherited result; neither has a claim. */
  @Override
  void add(KeyState state, KeptEvent event, Step step) {
    rules.add(state, event, step);
  }

  @Override
  void advance(KeyState state, long nowMs, Step step) {
    unscrubbed(state).resume(step);
    for (int kind = 0; kind < retentions.size(); kind++) {
      Section claims = state.section(CLAIMS + kind);
      Retention retention = retentions.get(kind);
      if (retention.appliesAt(nowMs)) {
        claims.deleteBefore(Keys.of(retention.horizon(nowMs)), step);
      }
      claims.tightenBounds();
      Entry oldest = claims.first();
      if (oldest != null) {
        retention.schedule(oldest.timeMs(), step);
      }
    }
    rules.advance(state, nowMs, step);
  }

  @Override
  boolean isKeyedByUser() {
    return rules.isKeyedByUser();
  }

  @Override
  void withdraw(KeyState state, long untilMs, Step step) {
    rules.withdraw(state, untilMs, step);
  }

  @Override
  void scrub(KeyState state, Step step) {
    unscrubbed(state).add(Keys.FIRST, Keys.LAST, step);
    state.section(CLAIMS + JoinRules.EVENT).tightenBounds();
    rules.scrub(state, step);
  }

  /** Only the main events of a join have an owner. */
  private Backlog unscrubbed(KeyState state) {
    Section claims = state.section(CLAIMS + JoinRules.EVENT);
    return new Backlog(
        state.section(UNSCRUBBED),
        claims,
        entry -> {
          if (isForgotten(Stored.read(entry.value()))) {
            claims.delete(entry.key());
          }
          return true;
        });
  }

  private boolean isForgotten(Stored stored) {
    return !stored.owner().isEmpty() && stored.knownMs() <= forgottenMs.applyAsLong(stored.owner());
  }
}
