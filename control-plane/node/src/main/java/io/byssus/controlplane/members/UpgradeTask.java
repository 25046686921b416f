package io.byssus.controlplane.members;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.FormatFloor;
import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.members.ReleaseSurvey.Release;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.FinishUpgradeResponse;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.RaiseFormatCommand;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the cluster's format after an upgrade: on an operator's request, or once every process has
 * supported the higher format for long enough. A cluster without namespaces and definitions has no
 * data that a downgrade must preserve, so its format is raised at once. So is a format below {@link
 * Formats#OLDEST_RUNNING}, once no process of an earlier release runs.
 */
public final class UpgradeTask implements LeaderTask {
  private static final Logger log = LoggerFactory.getLogger(UpgradeTask.class);
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final int TURNS_PER_SURVEY = 5;

  private final LeaderTerm term;
  private final ReleaseSurvey survey;
  private final Duration finishAfter;
  private OptionalLong completeSinceNanos = OptionalLong.empty();
  private long turns;
  private String loggedObstacles = "";

  /**
   * Creates the task.
   *
   * @param finishAfter for how long every process must have been of the new release before the
   *     format is raised without an operator
   */
  public UpgradeTask(LeaderTerm term, ReleaseSurvey survey, Duration finishAfter) {
    this.term = term;
    this.survey = survey;
    this.finishAfter = finishAfter;
  }

  @Override
  public List<Loop> loops() {
    return List.of(new Loop("upgrade-loop", PAUSE, PAUSE, this::step));
  }

  @Override
  public boolean runsBelowFloor() {
    return true;
  }

  /** Raises the format if that is due. */
  private void step(ControlPlaneState state) {
    ClusterImage image = state.image();
    if (FormatFloor.excludes(image)) {
      raiseFromBelowFloor(image);
      return;
    }
    if (turns++ % TURNS_PER_SURVEY == 0) {
      // Also without an upgrade, so that 'byssus status' can name members with unprotected ports.
      survey.releases(image);
    }
    if (image.cluster().isEmpty()
        || image.format() == Formats.HIGHEST
        || survey.commonFormat(image) <= image.format()) {
      completeSinceNanos = OptionalLong.empty();
      return;
    }
    long now = term.nanos();
    boolean noticed = completeSinceNanos.isEmpty();
    long since = completeSinceNanos.orElse(now);
    completeSinceNanos = OptionalLong.of(since);
    boolean empty = image.namespaces().isEmpty() && state.definitions().all().isEmpty();
    if (empty || now - since >= finishAfter.toNanos()) {
      finish();
    } else if (noticed) {
      log.info(
          "All processes run the new release; the upgrade will be finished automatically in {} s,"
              + " or when you run 'byssus admin finish-upgrade'. After that, a downgrade is not"
              + " possible: format={}",
          finishAfter.toSeconds(),
          image.format());
    }
  }

  /** A process that is down is no obstacle: it is refused if it returns with the old release. */
  private static String obstaclesBelowFloor(List<Release> releases) {
    return releases.stream()
        .filter(release -> release.up() && release.lowestFormat() < Formats.HIGHEST)
        .map(
            release ->
                release.id()
                    + (release.format().isPresent()
                        ? " runs an earlier release"
                        : " has not reported its release"))
        .collect(Collectors.joining(", "));
  }

  private void raiseFromBelowFloor(ClusterImage image) {
    String obstacles = obstaclesBelowFloor(survey.releases(image));
    if (obstacles.isEmpty()) {
      raise(image, Formats.HIGHEST);
    } else if (!obstacles.equals(loggedObstacles)) {
      loggedObstacles = obstacles;
      log.warn(
          "The cluster has format {}, and upgrades only with a full stop. Nothing is scheduled"
              + " until these processes have stopped: {}",
          image.format(),
          obstacles);
    }
  }

  /**
   * Raises the format to the highest that every process knows.
   *
   * @throws ByssusException FORMAT_NOT_RAISED where a process is of an older release than this one,
   *     and keeps the format where it is
   */
  public FinishUpgradeResponse finish() {
    ClusterImage before = term.state().image();
    List<Release> releases = survey.releases(before);
    if (FormatFloor.excludes(before)) {
      String obstacles = obstaclesBelowFloor(releases);
      if (!obstacles.isEmpty()) {
        throw new ByssusException(
            ErrorCode.FORMAT_NOT_RAISED,
            ("the cluster has format %d, and upgrades only with a full stop: %s. Stop every process"
                    + " of the old release; the format is then raised automatically")
                .formatted(before.format(), obstacles));
      }
      return raise(before, Formats.HIGHEST);
    }
    int common = ReleaseSurvey.lowest(releases);
    if (common <= before.format() && before.format() < Formats.HIGHEST) {
      throw new ByssusException(
          ErrorCode.FORMAT_NOT_RAISED,
          "the upgrade cannot be finished: the cluster's storage format stays "
              + before.format()
              + ", because not every process supports a higher one: "
              + releases.stream()
                  .filter(release -> release.lowestFormat() <= before.format())
                  .map(UpgradeTask::described)
                  .collect(Collectors.joining(", "))
              + "; upgrade or start these processes, then run 'byssus admin finish-upgrade' again");
    }
    return raise(before, common);
  }

  private FinishUpgradeResponse raise(ClusterImage before, int format) {
    int after =
        term.submit(
                ControlCommand.newBuilder()
                    .setRaiseFormat(RaiseFormatCommand.newBuilder().setFormat(format)))
            .format();
    if (after != before.format()) {
      log.info(
          "The upgrade is finished, and the cluster uses a new storage format version: from={}"
              + " to={}",
          before.format(),
          after);
    }
    return FinishUpgradeResponse.newBuilder()
        .setFormat(after)
        .setPreviousFormat(before.format())
        .build();
  }

  private static String described(Release release) {
    return release.id()
        + release
            .format()
            .map(format -> " supports format " + format)
            .orElse(" is down, or has not reported its format");
  }
}
