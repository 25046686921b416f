package io.byssus.controlplane.backups;

import io.byssus.clustermap.Lineage;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.OperationKind;
import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.CompletedTakeOver;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.LineageCommand;
import io.byssus.proto.internal.v1.StoreClaim;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.BackupSurvey;
import io.byssus.snapshots.BackupUrl;
import io.byssus.snapshots.ClaimStore;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;

/**
 * Runs the operation that gives this cluster the folders of its ancestors, or its own folder if it
 * is fenced. It watches their owners' claims, and outbids them if none is renewed. A new leader
 * starts the watch again. Turns run on one thread.
 */
final class TakeOver {
  static final Duration WATCH = StoreFence.PERIOD.multipliedBy(StoreFence.WATCHED_PERIODS);

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final int MAX_FOLDERS = 1_000;

  /** Below the limit of a Raft message. */
  private static final int MAX_COMMAND_BYTES = 12 << 20;

  private final LeaderTerm term;
  private final StoreConfig config;
  private final StoreFence fence;
  private volatile Optional<Attempt> attempt = Optional.empty();
  private long polledNanos;

  /** A cluster's folder in a store, with its highest claim and its newest backup's number. */
  private record Folder(String store, String clusterId, StoreClaim claim, long lastBackup) {
    String url() {
      return store + "/" + clusterId;
    }
  }

  /**
   * The watch of one operation.
   *
   * @param claims the highest claim of each folder that was read, including this cluster's own
   * @param unreachable the failure of each folder that could not be read
   */
  private record Attempt(
      long operation,
      boolean fenced,
      long startNanos,
      List<Folder> folders,
      List<StoreClaim> claims,
      List<String> unreachable) {}

  /** Ends the operation with its message. */
  private static final class Refusal extends Exception {
    private static final long serialVersionUID = 1;

    Refusal(String message) {
      super(message);
    }
  }

  TakeOver(LeaderTerm term, StoreConfig config, StoreFence fence) {
    this.term = term;
    this.config = config;
    this.fence = fence;
  }

  void turn(ControlPlaneState state) {
    Operation operation = OperationKind.TAKE_OVER.running(state).stream().findFirst().orElse(null);
    boolean fenced = Lineage.of(state.image()).fenced();
    if (operation == null) {
      return;
    }
    // A leader that has not confirmed its claim may be a clone's.
    if (!fenced && !fence.holds(state)) {
      fence
          .obstacle()
          .ifPresent(why -> end(operation, false, "the leader cannot claim the store: " + why));
      return;
    }
    try {
      if (attempt.filter(a -> a.operation == operation.getId() && a.fenced == fenced).isEmpty()) {
        attempt = Optional.of(survey(state, operation));
        polledNanos = term.nanos();
      }
      Attempt current = attempt.orElseThrow();
      long now = term.nanos();
      boolean watched = current.folders.isEmpty() || now - current.startNanos >= WATCH.toNanos();
      if (watched || now - polledNanos >= POLL_INTERVAL.toNanos()) {
        polledNanos = now;
        requireUnchanged(current.folders);
      }
      if (watched) {
        complete(operation, current);
      }
    } catch (Refusal e) {
      end(operation, false, e.getMessage());
    } catch (IOException e) {
      // If this member is stopping, the next leader starts the operation again.
      if (!Thread.currentThread().isInterrupted()) {
        end(operation, false, e.getMessage() + "; check the store, and take over again");
      }
    }
  }

  /** Finds the folders to take over, including those of the clusters that have claimed them. */
  private Attempt survey(ControlPlaneState state, Operation operation) throws IOException, Refusal {
    Lineage lineage = Lineage.of(state.image());
    boolean gone = Boolean.parseBoolean(operation.getArgumentsOrThrow("original_is_gone"));
    Deque<String> open = new ArrayDeque<>();
    if (lineage.fenced()) {
      open.add(ownUrl(state));
    }
    // Ending the fence of a drill must not also give it the original's objects.
    if (!lineage.fenced() || lineage.takenOver()) {
      lineage.ancestors().forEach(each -> open.add(each.getStoreUrl() + "/" + each.getClusterId()));
    }
    if (open.isEmpty() && !lineage.takenOver()) {
      refuseWithoutOriginal(gone, state);
    }
    List<Folder> folders = new ArrayList<>();
    List<StoreClaim> claims = new ArrayList<>();
    List<String> unreachable = new ArrayList<>();
    Set<String> seen = new HashSet<>(open);
    while (!open.isEmpty() && folders.size() < MAX_FOLDERS) {
      String url = open.remove();
      Folder folder;
      try {
        folder = read(url);
      } catch (IOException e) {
        if (url.equals(ownUrl(state)) || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        requireConfirmed(gone, e.getMessage());
        unreachable.add(e.getMessage());
        continue;
      }
      claims.add(folder.claim);
      String holder = folder.claim.getHolder();
      String claimant = BackupUrl.parse(holder).clusterId().orElse(folder.clusterId);
      if (folder.claim.getSequence() == 0
          || (!claimant.equals(folder.clusterId)
              && folder.lastBackup > folder.claim.getLastBackup())) {
        requireConfirmed(
            gone,
            "cluster %s writes no claims to %s, as with a cluster format below 4"
                .formatted(folder.clusterId, folder.store));
      } else if (claimant.equals(lineage.clusterId()) && !url.equals(ownUrl(state))) {
        continue;
      }
      // The claimant is a successor, or the folder was copied from the store that it uses.
      if (!holder.isEmpty() && !claimant.equals(lineage.clusterId()) && seen.add(holder)) {
        open.add(holder);
      }
      // Claimants are fenced first, because a repeated take-over no longer finds them.
      folders.add(0, folder);
    }
    return new Attempt(
        operation.getId(), lineage.fenced(), term.nanos(), folders, claims, unreachable);
  }

  private static void requireConfirmed(boolean gone, String cause) throws Refusal {
    if (!gone) {
      throw new Refusal(
          "the store does not show whether the original cluster is running: "
              + cause
              + ". Stop all processes of the original for good, and run 'byssus admin take-over"
              + " --original-is-gone'");
    }
  }

  private static void refuseWithoutOriginal(boolean gone, ControlPlaneState state) throws Refusal {
    if (!gone) {
      throw new Refusal(
          ("cluster %s (id %s) is not fenced and has no record of a restore, so there may be"
                  + " nothing to take over; check that --endpoint names the restored cluster. Only"
                  + " if an earlier release restored this cluster, stop the cluster that made the"
                  + " backup for good, and run 'byssus admin take-over --original-is-gone'")
              .formatted(
                  state.image().cluster().orElseThrow().getName(), state.image().clusterId()));
    }
  }

  private Folder read(String url) throws IOException {
    BackupUrl parsed = BackupUrl.parse(url);
    try (ObjectStore store = config.withUrl(parsed.store()).open()) {
      String id = parsed.clusterId().orElseThrow(() -> new IOException(url + " names no cluster"));
      NavigableSet<Long> backups = new BackupStore(store, id).numbers();
      return new Folder(
          store.url(),
          id,
          new ClaimStore(store, id).highest().orElse(StoreClaim.getDefaultInstance()),
          backups.isEmpty() ? 0 : backups.last());
    } catch (ByssusException e) {
      throw new IOException(url + " is not the URL of a store", e);
    }
  }

  private void requireUnchanged(List<Folder> folders) throws IOException, Refusal {
    for (Folder before : folders) {
      if (!read(before.url()).equals(before)) {
        throw running(before);
      }
    }
  }

  private static Refusal running(Folder folder) {
    return new Refusal(
        ("a cluster with the id %s is running: it has just written to %s. Stop all its processes"
                + " for good, and run 'byssus admin take-over' again")
            .formatted(folder.clusterId, folder.url()));
  }

  private void complete(Operation operation, Attempt current) throws IOException, Refusal {
    // Fails if the operation was cancelled.
    term.whileRunning(operation).advance(0);
    ControlPlaneState state = term.state();
    boolean gone = Boolean.parseBoolean(operation.getArgumentsOrThrow("original_is_gone"));
    List<String> unfenced = new ArrayList<>(current.unreachable);
    Displacement displacement = Displacement.of(state, current.claims);
    CompletedTakeOver.Builder result = displacement.toCommand();
    StoreClaim.Builder claim =
        displacement
            .toClaim(state)
            .setToken(new SecureRandom().nextLong())
            .setHolder(ownUrl(state));
    for (Folder folder : current.folders) {
      boolean own = folder.url().equals(ownUrl(state));
      long last =
          Math.max(folder.claim.getSequence(), own ? state.catalog().claim().getSequence() : 0);
      claim.setSequence(last + StoreFence.SKIPPED_SEQUENCES).setLastBackup(folder.lastBackup);
      try (ObjectStore store = config.withUrl(folder.store).open()) {
        if (own) {
          BackupStore backups = new BackupStore(store, folder.clusterId);
          result.setClaim(claim).addAllBackups(readable(backups).backups());
        }
        ClaimStore claims = new ClaimStore(store, folder.clusterId);
        claims.put(claim.build());
        ClaimStore.Name name = ClaimStore.Name.of(claim.build());
        if (claims.list().stream()
            .anyMatch(c -> c.sequence() >= name.sequence() && !c.equals(name))) {
          throw running(folder);
        }
      } catch (IOException e) {
        if (own || !gone || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        unfenced.add(e.getMessage());
      }
    }
    term.submit(
        ControlCommand.newBuilder().setLineage(LineageCommand.newBuilder().setTakeOver(result)));
    end(operation, true, outcome(state, current, unfenced) + displacement.advice(term.state()));
  }

  /** Garbage collection would delete a backup that the catalog lacks. */
  private static BackupSurvey readable(BackupStore backups) throws IOException, Refusal {
    BackupSurvey survey = BackupSurvey.read(backups, backups.numbers());
    if (!survey.damagedFiles().isEmpty()) {
      throw new Refusal(
          survey.damagedFiles().get(0) + "; repair or delete it, and take over again");
    }
    if (survey.backups().stream().mapToLong(each -> each.getSerializedSize()).sum()
        > MAX_COMMAND_BYTES) {
      throw new Refusal(
          "the store has too many backups for a take-over; delete the files of the oldest, such as "
              + backups.url(survey.backups().get(0).getNumber()));
    }
    return survey;
  }

  private static String outcome(ControlPlaneState state, Attempt current, List<String> unfenced) {
    Lineage lineage = Lineage.of(state.image());
    String done =
        !current.fenced
            ? "This cluster now owns the backups and outside objects of the original."
            : lineage.ancestors().isEmpty() || lineage.takenOver()
                ? "This cluster is no longer fenced."
                : "This cluster is no longer fenced. It has not taken over the cluster from which"
                    + " it was restored; repeat the command to do so.";
    boolean readsClaims = current.folders.stream().allMatch(each -> each.claim.getSequence() > 0);
    return done
        + (unfenced.isEmpty() && readsClaims
            ? ""
            : " Never start the original again, because it may not be fenced"
                + (unfenced.isEmpty() ? "." : ": " + unfenced.get(0)));
  }

  private void end(Operation operation, boolean succeeded, String text) {
    term.endOperation(operation, succeeded, text, OperationProgress.getDefaultInstance());
  }

  private String ownUrl(ControlPlaneState state) {
    return config.url() + "/" + state.image().clusterId();
  }

  OperationProgress progress(Operation operation) {
    return attempt
        .filter(current -> current.operation == operation.getId())
        .map(
            current ->
                OperationProgress.newBuilder()
                    .setStep("checking that the owner no longer writes to the store")
                    .setUnit("seconds")
                    .setTotal(WATCH.toSeconds())
                    .setDone(
                        Math.min(
                            WATCH.toSeconds(),
                            Duration.ofNanos(term.nanos() - current.startNanos).toSeconds())))
        .orElse(OperationProgress.newBuilder().setStep("reading the claims in the store"))
        .build();
  }
}
