package io.byssus.controlplane.log;

import io.byssus.controlplane.leader.Leadership;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.TopicReport;
import io.byssus.proto.admin.v1.TopicSelection;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.runtime.kafka.Topics;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;

/** Serves the calls that check and repair the replication of Kafka topics. */
public final class TopicAdmin {
  // Each call blocks a gRPC thread while Kafka is down.
  private static final int MAX_CALLS = 2;
  private static final long MIN_TIMEOUT_MILLIS = 100;
  private static final long MAX_TIMEOUT_MILLIS = 30_000;

  private final Leadership leadership;
  private final LogProvisioner kafka;
  private final Semaphore calls = new Semaphore(MAX_CALLS);

  public TopicAdmin(Leadership leadership, LogProvisioner kafka) {
    this.leadership = leadership;
    this.kafka = kafka;
  }

  public TopicReport check(TopicSelection selection, Duration timeout) {
    return call(selection, timeout, repair -> {});
  }

  public TopicReport repair(TopicSelection selection, Duration timeout) {
    return call(selection, timeout, TopicRepair::step);
  }

  private TopicReport call(TopicSelection selection, Duration timeout, Consumer<TopicRepair> step) {
    var image = leadership.require().image();
    if (!image.logReady()) {
      throw new ByssusException(
          ErrorCode.CLUSTER_NOT_READY,
          "the cluster has no log yet; 'byssus admin init' creates it");
    }
    Cluster cluster = image.cluster().orElseThrow();
    // Two thirds, so that Kafka's error reaches the caller before its deadline does.
    long millis = Math.min(MAX_TIMEOUT_MILLIS, timeout.toMillis() * 2 / 3);
    if (!calls.tryAcquire()) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          MAX_CALLS + " other requests to check or repair topics are waiting for Kafka; try again");
    }
    try (Topics topics =
        kafka.topics(cluster, Duration.ofMillis(Math.max(MIN_TIMEOUT_MILLIS, millis)))) {
      TopicRepair repair = new TopicRepair(topics, cluster.getName(), selection);
      step.accept(repair);
      return repair.report();
    } catch (KafkaException e) {
      String problem = "Kafka at " + kafka.bootstrap() + ": " + e.getMessage();
      if (e.getCause() instanceof AuthorizationException) {
        throw new ByssusException(
            ErrorCode.LOG_REFUSED,
            problem
                + " The control plane needs the Kafka permissions Describe on the cluster and"
                + " DescribeConfigs on the topics. To repair topics, it also needs Alter and"
                + " AlterConfigs",
            e);
      }
      throw new ByssusException(ErrorCode.LOG_UNAVAILABLE, problem, e);
    } finally {
      calls.release();
    }
  }
}
