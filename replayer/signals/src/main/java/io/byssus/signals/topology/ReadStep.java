package io.byssus.signals.topology;

import io.byssus.definitions.CopiedTopic;
import io.byssus.events.RegistryUnavailableException;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.SpecColumns;
import io.byssus.signals.spec.TableSource;
import io.byssus.signals.state.Commit;
import io.byssus.signals.state.Environment;
import io.byssus.tables.ComputedTime;
import io.byssus.tables.MissingColumns;
import io.byssus.tables.flow.Envelope;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;

/** Reads events, and sends those that cannot be read to the dead letters, with the reason. */
abstract class ReadStep implements Processor<byte[], byte[], byte[], Outgoing> {
  /** The header with which the {@link Commit} of an event reaches its key. */
  static final String COMMIT = "commit";

  /** An event, its key or its headers may be larger than what any other topic takes. */
  private static final int MOST_DEAD_BYTES = 1 << 20;

  private static final int MOST_HEADER_BYTES = 64 << 10;

  private static final Clock CLOCK = Clock.systemUTC();

  private final EventReader reader;
  private final FailurePolicy failures;
  private final String deadLetters;
  private final Collection<String> histories;
  private final EventCounts counts;
  private final Environment environment;
  private final Optional<CopiedTopic> copied;

  /** If not, a record's headers are its producer's, and can have any name. */
  private final boolean followsRowStep;

  private final Set<String> required;
  private final boolean readsResults;
  private final boolean keepsVersions;

  /** Of the current record; null between records, and unless versions are kept. */
  private Commit commit;

  private ProcessorContext<byte[], Outgoing> context;

  ReadStep(EventSource source, SignalPlan plan, Environment environment, EventCounts counts) {
    this.reader = new EventReader(source, plan, environment, CLOCK);
    this.failures = new FailurePolicy(plan.spec(), source);
    this.deadLetters = plan.deadLetters();
    this.histories = plan.histories().values();
    this.counts = counts;
    this.copied = source.copied();
    this.environment = environment;
    this.keepsVersions =
        plan.spec() instanceof AggregateSpec aggregate && aggregate.keepsVersions(source);
    this.readsResults = source.readsResults();
    this.followsRowStep = source.mode() != TableSource.Mode.ROWS;
    this.required = followsRowStep ? Set.of() : SpecColumns.required(plan.spec(), source);
  }

  /** What becomes of an event that counts; empty: nothing. */
  abstract Optional<Record<byte[], Outgoing>> next(ReadEvent event, Record<byte[], byte[]> record)
      throws BadEventException;

  /** The record for the end of a row's version. */
  Record<byte[], Outgoing> end(ReadEvent end, Record<byte[], byte[]> record) {
    throw new UnsupportedOperationException(getClass().getSimpleName() + " keeps no versions");
  }

  /** Called when the task starts, and again after an aborted transaction. */
  void open(ProcessorContext<byte[], Outgoing> opened) {}

  /**
   * Called after {@link #next} was called for all events of a record.
   *
   * @param readable false if the record is a dead letter, so that none of its events counts
   */
  void finish(Record<byte[], byte[]> record, boolean readable) {}

  @Override
  public final void init(ProcessorContext<byte[], Outgoing> opened) {
    context = opened;
    open(opened);
  }

  @Override
  public final void process(Record<byte[], byte[]> read) {
    environment.checkOpen();
    if (followsRowStep && read.headers().lastHeader(RowStep.DUE_TIME) != null) {
      context.forward(read.withValue(Outgoing.dueTime(context.applicationId(), read.value())));
      return;
    }
    if (MissingColumns.holds(read.headers(), required)) {
      return;
    }
    counts.read();
    // The deletions of a sweep or an expiry can come from a timer, which has no topic.
    Optional<RecordMetadata> place = context.recordMetadata().filter(at -> at.topic() != null);
    boolean old = place.isPresent() && histories.contains(place.get().topic());
    if (copied.isPresent() && place.isPresent() && !old) {
      place = Optional.of(OriginalPlace.of(copied.get(), place.get(), read.headers()));
      read = read.withHeaders(OriginalPlace.withoutOffset(read.headers()));
    }
    long timeMs =
        readsResults ? ComputedTime.of(read.headers(), read.timestamp()) : read.timestamp();
    // Kafka compacts results by their age, and refuses timestamps in the future.
    Record<byte[], byte[]> record =
        read.withTimestamp(old ? context.currentSystemTimeMs() : Math.min(timeMs, CLOCK.millis()));
    List<Record<byte[], Outgoing>> next = new ArrayList<>();
    boolean readable = true;
    List<ReadEvent> events = List.of();
    try {
      commit = keepsVersions ? commit(record) : null;
      events = reader.read(read, place, old);
      Optional<String> failure = Optional.empty();
      for (ReadEvent event : events) {
        ReadEvent added = add(event, record, next);
        failure = failure.or(added::failure);
      }
      if (failure.isPresent()) {
        counts.bad(failure.get());
        next.add(deadLetter(record, place, failure.get()));
      }
    } catch (RegistryUnavailableException e) {
      // The event is not at fault. Streams aborts the transaction and reads it again.
      throw e;
    } catch (BadEventException | RuntimeException e) {
      // An exception here would come again with the event, for ever.
      String why = BadEventException.why(e);
      counts.bad(why);
      next = List.of(deadLetter(record, place, why));
      readable = false;
    }
    next.forEach(context::forward);
    for (ReadEvent end : reader.ends(read, place, readable ? events : List.of())) {
      context.forward(end(end, record));
    }
    finish(record, readable);
    commit = null;
  }

  /** Adds the record of an event to a list, and returns the event with its failure. */
  private ReadEvent add(
      ReadEvent event, Record<byte[], byte[]> record, List<Record<byte[], Outgoing>> records)
      throws BadEventException {
    if (event.failure().isPresent() && !environment.marksFailures()) {
      // Not in the reader, which must end a version whether or not its failure was marked.
      throw new BadEventException(event.failure().get());
    }
    try {
      next(event, record).ifPresent(records::add);
      return event;
    } catch (BadEventException | IllegalArgumentException e) {
      if (event.failure().isPresent() || !failures.marks(e)) {
        throw e;
      }
      return add(event.failed(BadEventException.why(e)), record, records);
    }
  }

  private Commit commit(Record<byte[], byte[]> record) {
    if (followsRowStep) {
      return new Commit(record.timestamp(), record.headers().lastHeader(RowStep.SNAPSHOT) != null);
    }
    Envelope envelope = Envelope.read(record.value(), record.timestamp());
    // A database's clock can be ahead.
    return new Commit(Math.min(envelope.versionMs(), record.timestamp()), envelope.snapshot());
  }

  /** The headers of a record for the step that keeps the events of a key. */
  final Headers onwardHeaders() {
    var headers = new RecordHeaders();
    return commit == null ? headers : headers.add(COMMIT, commit.toBytes());
  }

  private Record<byte[], Outgoing> deadLetter(
      Record<byte[], byte[]> record, Optional<RecordMetadata> place, String why) {
    byte[] value = record.value();
    Headers headers = copy(record.headers());
    add(headers, "why", why);
    place.ifPresent(
        at -> {
          add(headers, "topic", at.topic());
          add(headers, "partition", String.valueOf(at.partition()));
          add(headers, "offset", String.valueOf(at.offset()));
        });
    if (value != null && value.length > MOST_DEAD_BYTES) {
      add(headers, "bytes", String.valueOf(value.length));
    }
    return record
        .withKey(cut(record.key()))
        .withValue(new Outgoing(deadLetters, "", cut(value)))
        .withHeaders(headers);
  }

  private static byte[] cut(byte[] bytes) {
    return bytes != null && bytes.length > MOST_DEAD_BYTES
        ? Arrays.copyOf(bytes, MOST_DEAD_BYTES)
        : bytes;
  }

  /** The first headers, as many as there is room for. */
  private static Headers copy(Headers all) {
    Headers copied = new RecordHeaders();
    int bytes = 0;
    for (Header header : all) {
      int value = header.value() == null ? 0 : header.value().length;
      bytes += Long.BYTES + header.key().length() + value;
      if (bytes > MOST_HEADER_BYTES) {
        break;
      }
      copied.add(header);
    }
    return copied;
  }

  private static void add(Headers headers, String name, String text) {
    headers.add(name, text.getBytes(StandardCharsets.UTF_8));
  }
}
