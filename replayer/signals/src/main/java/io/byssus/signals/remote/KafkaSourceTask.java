package io.byssus.signals.remote;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import io.byssus.clustermap.Backoff;
import io.byssus.clustermap.health.PartStates;
import io.byssus.definitions.CopiedTopic;
import io.byssus.definitions.family.CopyProgress;
import io.byssus.definitions.family.LocalTasks;
import io.byssus.proto.definitions.v1.InputFreshness;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.Await;
import io.byssus.runtime.FreshnessReports;
import io.byssus.runtime.kafka.Topics;
import io.byssus.runtime.secrets.Secrets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the topics of one source. Kafka Connect commits the records of each poll, with their
 * positions, before the next poll, so a poll that has nothing to return yet can publish the time.
 *
 * <p>Failures are retried here, with new clients and the current secrets. Kafka Connect would wait
 * for up to two minutes before a restart, and the readers' timers with it.
 */
public final class KafkaSourceTask extends SourceTask {
  private static final Logger log = LoggerFactory.getLogger(KafkaSourceTask.class);
  private static final Clock CLOCK = Clock.systemUTC();
  private static final Duration IDLE_PAUSE = Duration.ofMillis(250);
  private static final Duration LOCAL_TIMEOUT = Duration.ofSeconds(10);
  private static final long INTERVAL_NANOS = FreshnessReports.INTERVAL.toNanos();

  /** A login that may only describe a topic is refused by the fetch, which stops all topics. */
  private static final long DENIAL_NANOS = Duration.ofSeconds(10).toNanos();

  /** The tasks of this process, by their position topics. */
  private static final LocalTasks<KafkaSourceTask> RUNNING = new LocalTasks<>();

  private final Map<String, TopicCopy> copies = new TreeMap<>();
  private final List<SourceRecord> output = new ArrayList<>();
  private final Backoff pauses = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(5));

  /** By topic, why it is not read. */
  private final Map<String, String> problems = new TreeMap<>();

  private final Map<String, Long> deniedUntil = new HashMap<>();
  private CopyConfig config;
  private Topics local;
  private boolean resumed;

  /** Null before the first connection, and after a failure. */
  private RemoteReader reader;

  /** Why no topic is read; empty if some can be. */
  private String failure = "";

  private long probeAt = System.nanoTime();
  private boolean probed;
  private long events;
  private volatile GenerationReport report = GenerationReport.getDefaultInstance();

  /** The report of a source's task, with the task's generation; empty if it runs elsewhere. */
  static Optional<GenerationReport> report(CopyConfig source) {
    return RUNNING.get(source.positionTopic()).map(task -> task.report);
  }

  @Override
  public String version() {
    return KafkaSourceConnector.VERSION;
  }

  @Override
  public void start(Map<String, String> settings) {
    config = new CopyConfig(settings);
    local = config.local().topics(config.clusterName(), LOCAL_TIMEOUT);
    var shared =
        new TopicCopy.Surroundings(
            config, local, context.offsetStorageReader(), output::add, CLOCK);
    config.topics().forEach(topic -> copies.put(topic, new TopicCopy(shared, topic)));
    RUNNING.add(config.positionTopic(), this);
  }

  @Override
  public List<SourceRecord> poll() throws InterruptedException {
    try {
      if (System.nanoTime() - probeAt >= 0) {
        probed = true;
        probe();
      }
      if (output.isEmpty()) {
        publish();
        fetch();
      }
    } catch (InterruptException e) {
      throw e;
    } catch (KafkaException e) {
      failed(e);
    }
    List<SourceRecord> records = List.copyOf(output);
    output.clear();
    return records.isEmpty() ? null : records;
  }

  /** Follows the topics of the other cluster, and marks their ends. */
  private void probe() {
    if (!resumed) {
      local.create(config.positionTopic(), 1, Map.of("retention.ms", "3600000"));
      Map<String, TopicDescription> existing = describeCopies();
      copies.values().stream()
          .filter(copy -> existing.containsKey(copy.copy()))
          .forEach(copy -> copy.resume(existing.get(copy.copy())));
      resumed = true;
    }
    if (reader == null) {
      // Kafka Connect reads the secrets again for this call.
      reader =
          new RemoteReader(new CopyConfig(context.configs()).remote(), "byssus-" + config.source());
    }
    // Before the topics are described, so that the marks cover all partitions of that time.
    long timeMs = CLOCK.millis();
    problems.clear();
    deniedUntil.values().removeIf(until -> System.nanoTime() - until >= 0);
    deniedUntil.keySet().forEach(topic -> problems.put(topic, RemoteReader.denied(topic)));
    String clusterId = reader.clusterId();
    Map<String, TopicDescription> existing = describeCopies();
    copies
        .values()
        .forEach(copy -> copy.closeUnless(Optional.ofNullable(existing.get(copy.copy()))));
    Map<String, TopicDescription> found = reader.describe(copies.keySet(), problems);
    found.forEach(
        (name, topic) -> {
          copies
              .get(name)
              .follow(clusterId, topic, reader)
              .ifPresent(problem -> problems.put(name, problem));
          // It would fail the request for the ends of all topics.
          if (!topic.partitions().stream().allMatch(Topics::isOnline)) {
            problems.putIfAbsent(
                name, "a partition of " + name + " has no leader on the other cluster");
          }
        });
    found.keySet().removeAll(problems.keySet());
    Map<TopicPartition, Long> ends =
        reader
            .topics()
            .ends(found.values().stream().flatMap(one -> Topics.partitions(one).stream()).toList());
    found.forEach(
        (name, topic) ->
            copies.get(name).mark(timeMs, Maps.toMap(Topics.partitions(topic), ends::get)));
    failure = "";
    probeAt = System.nanoTime() + INTERVAL_NANOS;
  }

  private Map<String, TopicDescription> describeCopies() {
    return Maps.uniqueIndex(
        local.describe(copies.values().stream().map(TopicCopy::copy).toList()),
        TopicDescription::name);
  }

  /** Stores the progress after each probe and each change of a time. All output is committed. */
  private void publish() {
    boolean advanced = false;
    for (TopicCopy copy : copies.values()) {
      advanced |= copy.advance();
    }
    if (probed || advanced) {
      probed = false;
      Map<String, CopyProgress> progress = updateReport();
      if (!progress.isEmpty()) {
        CopyProgress.store(local, config.clusterName(), progress);
      }
    }
  }

  /** Returns the progress of the copies that exist. */
  private Map<String, CopyProgress> updateReport() {
    Map<String, CopyProgress> existing = new HashMap<>();
    List<InputFreshness> times = new ArrayList<>();
    String error =
        failure.isEmpty()
            ? problems.values().stream().distinct().collect(Collectors.joining(". "))
            : failure;
    PartStatus.Builder part =
        PartStates.running(KafkaSourceRun.NAME, Role.INPUT)
            .setRunning(failure.isEmpty() && problems.size() < copies.size())
            .setError(error)
            .setRecords(events)
            .setLagRecords(copies.values().stream().mapToLong(TopicCopy::lag).sum());
    copies.forEach(
        (topic, copy) -> {
          CopyProgress progress =
              copy.progress(failure.isEmpty() ? problems.getOrDefault(topic, "") : failure);
          part.addAllWarnings(progress.warnings());
          times.add(
              progress.freshness(new CopiedTopic(config.source(), topic), progress.reportedMs()));
          if (copy.isOpen()) {
            existing.put(copy.copy(), progress);
          }
        });
    InputFreshness earliest =
        Collections.min(times, Comparator.comparingLong(InputFreshness::getAsOfMs));
    GenerationReport.Builder next =
        GenerationReport.newBuilder()
            .setGeneration(config.generation())
            .setReady(error.isEmpty() && earliest.getAsOfMs() > 0)
            .addParts(part);
    next.getFreshnessBuilder().setAsOfMs(earliest.getAsOfMs()).setHeldBy(earliest.getHeldBy());
    report = next.build();
    return existing;
  }

  private void fetch() throws InterruptedException {
    Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
    copies.forEach(
        (topic, copy) ->
            positions.putAll(problems.containsKey(topic) ? Map.of() : copy.positions()));
    if (reader == null || positions.isEmpty()) {
      Await.pause(IDLE_PAUSE);
      return;
    }
    try {
      ConsumerRecords<byte[], byte[]> records = reader.poll(positions);
      if (areUnchanged(records.nextOffsets().keySet())) {
        records.forEach(event -> copies.get(event.topic()).add(event));
        records.nextOffsets().forEach((at, next) -> copies.get(at.topic()).fetched(at, next));
        events += records.count();
      }
      pauses.reset();
    } catch (OffsetOutOfRangeException e) {
      reader.rewind();
      skip(e);
    } catch (TopicAuthorizationException e) {
      e.unauthorizedTopics()
          .forEach(topic -> deniedUntil.put(topic, System.nanoTime() + DENIAL_NANOS));
      probeAgain();
    }
  }

  /**
   * Whether the topics of some partitions were not created again, which a consumer does not report:
   * it continues at its old offsets. Otherwise drops what was fetched.
   */
  private boolean areUnchanged(Collection<TopicPartition> partitions) {
    Set<String> names = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    Map<String, TopicDescription> found = reader.describe(names, new HashMap<>());
    if (names.stream()
        .allMatch(name -> found.containsKey(name) && copies.get(name).isOf(found.get(name)))) {
      return true;
    }
    probeAgain();
    return false;
  }

  private void probeAgain() {
    reader.rewind();
    probeAt = System.nanoTime();
  }

  /** Continues at the nearest offsets that the partitions have. */
  private void skip(OffsetOutOfRangeException missing) {
    Set<TopicPartition> partitions = missing.partitions();
    Map<TopicPartition, Long> starts = reader.topics().offsets(partitions, OffsetSpec.earliest());
    Map<TopicPartition, Long> ends = reader.topics().ends(partitions);
    if (missing instanceof LogTruncationException truncation) {
      truncation.divergentOffsets().forEach((at, first) -> ends.put(at, first.offset()));
    }
    if (areUnchanged(partitions)) {
      for (TopicPartition partition : partitions) {
        TopicCopy copy = copies.get(partition.topic());
        long position = copy.positions().get(partition).offset();
        long next = Math.max(starts.get(partition), Math.min(position, ends.get(partition)));
        // The same position would fail the comparison of leader epochs again.
        if (next != position || missing instanceof LogTruncationException) {
          copy.skipTo(partition, next);
        }
      }
    }
  }

  private void failed(KafkaException error) {
    String reason = Secrets.redact(reason(error));
    if (!reason.equals(failure)) {
      log.warn("Kafka source {} has failed, and will retry: {}", config.source(), reason);
    }
    failure = reason;
    disconnect();
    updateReport();
    probeAt = System.nanoTime() + pauses.nextNanos();
  }

  static String reason(KafkaException error) {
    for (Throwable cause : Throwables.getCausalChain(error)) {
      if (cause instanceof AuthenticationException) {
        return "Kafka rejected the login: "
            + cause.getMessage()
            + (cause instanceof SslAuthenticationException
                ? "; check 'tls' and 'clientKeyFile'"
                : "; check 'sasl' and the password file");
      }
      if (cause instanceof TimeoutException) {
        return error.getMessage()
            + "; check the network, the brokers' advertised listeners, and whether they require"
            + " 'sasl'";
      }
    }
    return String.valueOf(error.getMessage());
  }

  private void disconnect() {
    try (RemoteReader _ = reader) {
      reader = null;
    }
  }

  @Override
  public void stop() {
    if (local != null) {
      RUNNING.remove(config.positionTopic(), this);
      try (Topics _ = local) {
        disconnect();
      }
    }
  }
}
