package io.byssus.signals.spec;

import io.byssus.definitions.Needs;
import io.byssus.definitions.ReadsTopics;
import io.byssus.tables.DerivedTable;
import io.byssus.tables.TableInput;
import io.byssus.tables.plan.Atomicity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What the definitions have in common that compute something from events. */
public sealed interface EventSpec extends ReadsTopics, DerivedTable
    permits SignalSpec, SegmentSpec, SessionSpec, AggregateSpec {
  /** Where the events come from: one source or several. */
  List<EventSource> events();

  /** Among how many partitions the users are divided. */
  int partitions();

  /** How long a result is kept after its event, session or membership; empty: forever. */
  Optional<Duration> age();

  @Override
  default Optional<Duration> rowAge() {
    return age();
  }

  /**
   * How long after its time an event of a source has a part in a result that is kept; empty if
   * there is no bound. Later events can prolong a session or membership beyond that.
   */
  Optional<Duration> lifetime(EventSource source);

  /** Whether the results follow the current rows of tables: with 'while', or grouped by 'by'. */
  default boolean followsRows() {
    return tables().stream().anyMatch(table -> table.condition().isPresent());
  }

  /** What a session or an Aggregate computes, in addition to the count. */
  default List<SessionValue> values() {
    return List.of();
  }

  /** The key by which an Aggregate groups events, in CEL; empty if that is their user. */
  default Optional<String> by() {
    return Optional.empty();
  }

  /** The mode that a definition which {@link #followsRows} sets; empty if it sets none. */
  default Optional<Atomicity> atomicity() {
    return Optional.empty();
  }

  /** The setting {@code publish}; empty if it is not set. */
  default Optional<Publishing> publishing() {
    return Optional.empty();
  }

  /** This spec without the setting {@code publish}, on which no state or final result depends. */
  default EventSpec withoutPublishing() {
    return this;
  }

  @Override
  default boolean publishesEveryChange() {
    return publishing().orElse(Publishing.ALL) == Publishing.ALL;
  }

  /** The settings that may not do what their author expects; a sentence each. */
  default List<String> warnings() {
    return List.of();
  }

  /** Whether the state of a user's events is stored under that user, and not under join keys. */
  default boolean isKeyedByUser() {
    return true;
  }

  /** Whether its events belong to users, who can be forgotten. */
  default boolean hasUsers() {
    return true;
  }

  @Override
  default List<String> topics() {
    return sources().stream().map(EventSource::topic).filter(name -> !name.isEmpty()).toList();
  }

  /** The permissions for all sources, and for the results that are served under {@code name}. */
  default Needs needs(String name) {
    Needs needs = new Needs().serves(name);
    for (EventSource source : sources()) {
      if (source.input().isEmpty()) {
        needs.topic(source.topic());
      }
      source
          .input()
          .filter(TableInput::isDerived)
          .map(TableInput::from)
          .ifPresent(needs::readsResults);
      source.history().forEach(needs::history);
      source.s3().ifPresent(s3 -> s3.addNeeds(needs));
      source.function().ifPresent(needs::plugin);
      source.protobuf().ifPresent(type -> needs.plugin(type.file()));
      source
          .registry()
          .ifPresent(
              registry ->
                  needs.connection(
                      Needs.addressOf(registry.url()), registry.passwordFile(), Optional.empty()));
    }
    return needs;
  }

  @Override
  default List<TableInput> inputTables() {
    return sources().stream().flatMap(source -> source.input().stream()).toList();
  }

  /** Whether a source has its history in S3. */
  default boolean readsS3() {
    return sources().stream().anyMatch(source -> source.s3().isPresent());
  }

  /** The sources that set 'from'. */
  default List<TableSource> tables() {
    return sources().stream().flatMap(source -> source.table().stream()).toList();
  }

  /** All sources: {@link #events}, and what is joined to it. */
  default List<EventSource> sources() {
    return events();
  }
}
