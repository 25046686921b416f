package io.byssus.definitions;

import io.byssus.model.Alert;
import io.byssus.model.Permission;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.Section;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * One kind of definition. What it reads is also its JSON Schema, so every setting has a few words
 * of {@code about}.
 *
 * @param <T> what its spec is read as; two that are equal build the same
 */
public interface DefinitionKind<T> {
  /** Whether a kind has dead letters, and how their inputs are processed again. */
  enum DeadLetterRecovery {
    /** It has no dead letters. */
    NONE,
    /** A rebuild processes all inputs again. */
    REBUILD,
    /** The letters can be replayed without a rebuild. */
    REPLAY
  }

  /**
   * Describes the operation {@code verify} of a kind to users.
   *
   * @param method what it compares, as a sentence
   * @param command the command that starts it, without the definition's name
   */
  record VerifyOperation(String method, String command) {}

  /** As it stands in {@code kind}. */
  String name();

  /**
   * Reads a spec, and reports everything that is wrong with it through the section. The definitions
   * that it reads from are asked for by {@link Section#reference}.
   */
  T read(Section spec);

  /**
   * The permissions that the author of a definition needs, because replayers run it with their own
   * rights: one for every secret, address, topic, file and namespace that it uses. The caller adds
   * {@code manage} on the definition and {@code read} on the definitions that it references.
   */
  Needs needs(String name, T spec);

  /**
   * The reasons why a spec cannot be applied, although a stored definition with it keeps running.
   * Each begins with the setting's name, and none repeats a secret.
   */
  default List<String> refusals(T spec) {
    return List.of();
  }

  /** Like {@link #refusals}, for a spec that would run beside a serving or kept generation. */
  default List<String> conflicts(T spec, T running) {
    return List.of();
  }

  /** Like {@link #refusals}, for the settings that only a cluster without security accepts. */
  default List<String> insecureSettings(T spec) {
    return List.of();
  }

  /**
   * The settings of a spec that the previous release cannot read, each with the cluster format from
   * which it may be applied.
   */
  default Map<String, Integer> settingFormats(T spec) {
    return Map.of();
  }

  /** Whether a replayer can check and try the definition before it is applied. */
  default boolean hasTrials(T spec) {
    return false;
  }

  /**
   * Whether a replayer compares the spec with the server that it names before a new generation is
   * stored. A mismatch is refused. The generation must repeat the check, which {@code apply} omits
   * if the server is unreachable.
   */
  default boolean isCheckedBeforeApply(T spec) {
    return false;
  }

  /** Whether two specs connect to the same server with the same login. */
  default boolean connectsSame(T one, T other) {
    return false;
  }

  /** The value of the setting {@link Partitions}; empty if the kind does not have it. */
  default OptionalInt partitions(T spec) {
    return OptionalInt.empty();
  }

  /**
   * Whether a generation of one spec can continue with the other, which its run then receives
   * through {@code GenerationRun.reconfigure}.
   */
  default boolean buildsSame(T one, T other) {
    return one.equals(other);
  }

  /** The connection settings of a spec, which change without a rebuild; empty if it has none. */
  default Optional<ConnectionSettings> connection(T spec) {
    return Optional.empty();
  }

  /** Whether its readers select captured tables, so that it needs no {@link NamedTable}. */
  default boolean capturesTables() {
    return false;
  }

  /** Whether it reads the tables of the definitions that it references. */
  default boolean readsInputs() {
    return true;
  }

  /** Whether Kafka Connect runs it. */
  default boolean runsInConnect() {
    return false;
  }

  /**
   * Whether it depends only on the cluster's own Kafka and on such kinds. A take-over does not
   * freeze it, because a rebuild cannot restore the results of all expired events.
   */
  default boolean isSelfContained() {
    return false;
  }

  /** How its dead letters are processed again. */
  default DeadLetterRecovery deadLetters() {
    return DeadLetterRecovery.NONE;
  }

  /**
   * Its operation {@code verify}, if it has one. Replayers then have the permission to manage its
   * definitions, because they start the scheduled verifications.
   */
  default Optional<VerifyOperation> verification() {
    return Optional.empty();
  }

  /** Whether it starts verifications of its input. */
  default boolean schedulesVerifications() {
    return false;
  }

  /** What its parts count, in the plural. */
  default String recordUnit() {
    return "records";
  }

  /** The namespace in which the rows of a definition's {@link NamedTable} are served. */
  default String tableNamespace(String name) {
    return name;
  }

  /** What a definition reads, besides the definitions that it references. */
  default List<Endpoint> reads(T spec) {
    return spec instanceof ReadsTopics reader
        ? reader.topics().stream().distinct().map(name -> Endpoints.of(Needs.TOPIC, name)).toList()
        : List.of();
  }

  /** What a definition writes, besides the namespaces that its generations report. */
  default List<Endpoint> writes(String name, T spec) {
    return List.of();
  }

  /**
   * Whether running a definition creates or changes anything outside the cluster and its Kafka
   * topics. A restore drill leaves such a definition frozen.
   */
  default boolean writesOutside(T spec) {
    return false;
  }

  /** Returns the text of a definition without the credentials that it contains. */
  default String redact(String yaml) {
    return yaml;
  }

  /** Reports what is wrong with a spec only together with its definition's name. */
  default void check(String name, T value, Section spec) {}

  /**
   * What is allowed, and may surprise: a sentence each.
   *
   * @param inputs the specs of the definitions that it reads from
   */
  default List<String> warnings(T spec, Map<DefinitionName, Object> inputs) {
    return List.of();
  }

  /** What other systems must retain while a definition is paused: a sentence each. */
  default List<String> pauseWarnings(T spec) {
    return reads(spec).stream()
        .filter(endpoint -> endpoint.getType().equals(Needs.TOPIC))
        .map(
            topic ->
                "Kafka must retain the records of topic %s until it resumes; check the topic's retention.ms and retention.bytes"
                    .formatted(topic.getName()))
        .toList();
  }

  /** The limits that the {@code alerts} block of this kind accepts. */
  default List<Alert> alerts() {
    return List.of();
  }

  /**
   * The permissions that an author needs in addition to {@link #needs}, given the specs of the
   * inputs.
   */
  default List<Permission> indirectNeeds(T spec, Map<DefinitionName, Object> inputs) {
    return List.of();
  }
}
