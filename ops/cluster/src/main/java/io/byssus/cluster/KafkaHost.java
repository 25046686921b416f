package io.byssus.cluster;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.WriteProbe;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs an embedded broker, and starts it again when a disk that has failed accepts writes. */
final class KafkaHost implements AutoCloseable {
  /** Recovery writes indexes and checkpoints for every partition. */
  private static final long NEEDED_BYTES = 32 << 20;

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(20);

  private final Path data;
  private final int port;
  private final Consumer<String> progress;
  private final Consumer<Throwable> onFault;
  private final ServiceLoop loop;
  private volatile EmbeddedKafka kafka;

  /**
   * Starts the broker.
   *
   * @param progress is given what the broker waits for after a disk failure
   * @param onFault receives any other fatal failure
   */
  KafkaHost(Path data, int port, Consumer<String> progress, Consumer<Throwable> onFault)
      throws IOException {
    this.data = data;
    this.progress = progress;
    this.onFault = onFault;
    this.kafka = EmbeddedKafka.start(data, port);
    this.port = kafka.port();
    this.loop =
        ServiceLoop.named("kafka-host")
            // An interrupt would close the files of a broker that is starting.
            .unblockWith(() -> {})
            .closeTimeout(CLOSE_TIMEOUT)
            .onExit(() -> kafka.close())
            .build(this::run);
    loop.start();
  }

  private void run() {
    var fault = kafka.fault();
    var unused = fault.thenRun(loop::wakeUp);
    while (!fault.isDone()) {
      if (!loop.pause(Duration.ofDays(1))) {
        return;
      }
    }
    if (!EmbeddedKafka.isDiskFault(fault.join()) && problem().isEmpty()) {
      fail(fault.join());
      return;
    }
    progress.accept(
        "Kafka's disk; writes fail until it is usable again: "
            + problem().orElse(fault.join().getMessage()));
    kafka.close();
    while (loop.pause(PROBE_INTERVAL)) {
      if (problem().isEmpty() && restart()) {
        return;
      }
    }
  }

  /** Returns false if the disk has failed again. */
  private boolean restart() {
    progress.accept("Kafka to start again");
    try {
      kafka = EmbeddedKafka.start(data, port);
    } catch (IOException e) {
      if (problem().isPresent()) {
        return false;
      }
      fail(e);
    }
    return true;
  }

  private void fail(Throwable fault) {
    loop.stop();
    onFault.accept(fault);
  }

  private Optional<String> problem() {
    return restartProblem(data);
  }

  /** If the disk was unmounted, the broker must not start as a new cluster on the disk below. */
  static Optional<String> restartProblem(Path data) {
    return EmbeddedKafka.hasData(data)
        ? WriteProbe.problem(data, NEEDED_BYTES)
        : Optional.of(
            "the files in %s are missing (mount the disk again, or restart the process if they are lost)"
                .formatted(data));
  }

  @Override
  public void close() {
    loop.close();
  }
}
