package io.byssus.client;

import io.byssus.client.backups.BackupDescription;
import io.byssus.client.backups.BackupListing;
import io.byssus.client.backups.BackupStatus;
import io.byssus.client.backups.RecoveryPreference;
import io.byssus.client.backups.RestoreSettings;
import io.byssus.client.backups.RestoredCluster;
import io.byssus.client.calls.Durations;
import io.byssus.client.internal.Blocking;
import io.byssus.client.internal.admin.BackupCodec;
import io.byssus.client.internal.admin.OperationCodec;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationProgress;
import io.byssus.clustermap.Backoff;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.BackupServiceGrpc;
import io.byssus.proto.admin.v1.CreateBackupRequest;
import io.byssus.proto.admin.v1.DeleteBackupRequest;
import io.byssus.proto.admin.v1.DeleteBackupResponse;
import io.byssus.proto.admin.v1.DeleteEarlierBackupRequest;
import io.byssus.proto.admin.v1.GetBackupStatusRequest;
import io.byssus.proto.admin.v1.ListBackupsRequest;
import io.byssus.proto.admin.v1.RebuildDefinitionsRequest;
import io.byssus.proto.admin.v1.RebuildNamedDefinitionsRequest;
import io.byssus.proto.admin.v1.RestoreClusterRequest;
import io.byssus.proto.admin.v1.RestoreClusterResponse;
import io.byssus.proto.admin.v1.RestoreEarlierNamespaceRequest;
import io.byssus.proto.admin.v1.RestoreNamespaceRequest;
import io.byssus.proto.admin.v1.TakeOverRequest;
import io.byssus.proto.admin.v1.VerifyBackupRequest;
import io.byssus.proto.admin.v1.VerifyEarlierBackupRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Backs the cluster up to its object store, and recovers from there.
 *
 * <p>A method that returns an operation returns when the operation has started; {@link
 * OperationsClient#await} waits for its end.
 *
 * <pre>{@code
 * OperationDescription backup = client.backups().create(Duration.ofDays(90));
 * OperationDescription ended = client.operations().await(backup.id(), step -> {});
 * }</pre>
 *
 * <p>Every method throws as those of {@link AdminClient} do, and {@link RefusedException} with code
 *
 * <ul>
 *   <li>{@code NO_STORE} if the call needs an object store and the control plane has none;
 *   <li>{@code FORMAT_NOT_RAISED} if the cluster's upgrade is not finished;
 *   <li>{@code NOT_FOUND_IN_CLUSTER} if there is no backup with the given number.
 * </ul>
 */
public final class BackupsClient {
  private static final Duration MIN_KEEP = Duration.ofSeconds(1);
  private static final Duration MIN_POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration RESTORE_OUTAGE_TIMEOUT = Duration.ofMinutes(5);

  private final ByssusClient client;
  private final Duration deadline;

  BackupsClient(ByssusClient client, Duration deadline) {
    this.client = client;
    this.deadline = deadline;
  }

  /** Returns a copy with another deadline for each call, which must be positive. */
  public BackupsClient withDeadline(Duration newDeadline) {
    return new BackupsClient(client, Durations.requirePositive(newDeadline));
  }

  /** As {@link #create(Duration)}, with the control plane's {@code backup-keep}. */
  public OperationDescription create() {
    return create(CreateBackupRequest.getDefaultInstance());
  }

  /**
   * Starts a backup, which contains every write that was acknowledged before this call. If a
   * response is lost, the retry starts a second backup, which shares the files of the first.
   *
   * @param keep how long the backup is kept: 1 second to 100 years
   * @return the operation, whose argument {@code number} is the backup's number
   */
  public OperationDescription create(Duration keep) {
    if (keep.compareTo(MIN_KEEP) < 0) {
      throw InvalidRequestException.of("keep_ms", "must be at least 1 s, got " + keep);
    }
    return create(CreateBackupRequest.newBuilder().setKeepMs(Durations.millis(keep)).build());
  }

  private OperationDescription create(CreateBackupRequest request) {
    return OperationCodec.operation(
        client.call(deadline, BackupServiceGrpc.getCreateBackupMethod(), request).getOperation());
  }

  /** Lists the backups, oldest first, including those in progress. */
  public List<BackupDescription> list() {
    return listAll().own();
  }

  /** As {@link #list}, with the backups of the clusters from which this one was restored. */
  public BackupListing listAll() {
    var request = ListBackupsRequest.getDefaultInstance();
    var response = client.call(deadline, BackupServiceGrpc.getListBackupsMethod(), request);
    return new BackupListing(
        response.getBackupsList().stream().map(BackupCodec::backup).toList(),
        response.getEarlierBackupsList().stream().map(BackupCodec::backup).toList(),
        response.getEarlierProblemsList());
  }

  /**
   * Deletes a backup.
   *
   * @throws InvalidRequestException if it is the only complete backup, or an operation uses it
   */
  public void delete(long number) {
    client
        .change(deadline)
        .make(
            BackupServiceGrpc.getDeleteBackupMethod(),
            DeleteBackupRequest.newBuilder().setNumber(number).build(),
            response -> response,
            ErrorCode.NOT_FOUND_IN_CLUSTER,
            () -> Optional.of(DeleteBackupResponse.getDefaultInstance()));
  }

  /**
   * Starts to check that every object of a backup is in the store. The operation fails if an object
   * is missing or damaged, and its error names the object.
   *
   * @param number the backup; 0: the newest complete one
   * @param deep whether every object is read and hashed, besides checking its presence and size
   */
  public OperationDescription verify(long number, boolean deep) {
    var request = VerifyBackupRequest.newBuilder().setNumber(number).setDeep(deep).build();
    return OperationCodec.operation(
        client.call(deadline, BackupServiceGrpc.getVerifyBackupMethod(), request).getOperation());
  }

  /**
   * Creates the namespace {@code into}, and starts to load it with the records that another
   * namespace had at an earlier time. Repeating the call while that operation runs returns the same
   * operation.
   *
   * @param namespace the name that the namespace had at that time; it may have been deleted since
   * @param at a time within the control plane's {@code log-history}
   * @throws InvalidRequestException if the log does not reach back to that time
   * @throws NamespaceNotFoundException if there was no such namespace
   * @throws AlreadyExistsException if {@code into} exists
   */
  public OperationDescription restoreNamespace(String namespace, Instant at, String into) {
    long atMillis = Durations.millis(Duration.between(Instant.EPOCH, at));
    return restoreNamespace(
        namespace, RestoreNamespaceRequest.newBuilder().setAtMs(atMillis), into);
  }

  /** As {@link #restoreNamespace(String, Instant, String)}, with the records in a backup. */
  public OperationDescription restoreNamespace(String namespace, long backup, String into) {
    return restoreNamespace(
        namespace, RestoreNamespaceRequest.newBuilder().setBackup(backup), into);
  }

  private OperationDescription restoreNamespace(
      String namespace, RestoreNamespaceRequest.Builder source, String into) {
    var method = BackupServiceGrpc.getRestoreNamespaceMethod();
    var request = source.setNamespace(namespace).setInto(into).build();
    return OperationCodec.operation(client.call(deadline, method, request).getOperation());
  }

  /** As {@link #verify}, for one of {@link BackupListing#earlier()}. */
  public OperationDescription verifyEarlier(String url, boolean deep) {
    var method = BackupServiceGrpc.getVerifyEarlierBackupMethod();
    var request = VerifyEarlierBackupRequest.newBuilder().setUrl(url).setDeep(deep).build();
    return OperationCodec.operation(client.call(deadline, method, request).getOperation());
  }

  /**
   * As {@link #restoreNamespace(String, long, String)}, from one of {@link
   * BackupListing#earlier()}.
   */
  public OperationDescription restoreEarlierNamespace(String namespace, String url, String into) {
    var method = BackupServiceGrpc.getRestoreEarlierNamespaceMethod();
    var request =
        RestoreEarlierNamespaceRequest.newBuilder()
            .setNamespace(namespace)
            .setUrl(url)
            .setInto(into)
            .build();
    return OperationCodec.operation(client.call(deadline, method, request).getOperation());
  }

  /**
   * Starts to delete one of {@link BackupListing#earlier()}, with the objects that only it uses.
   *
   * @throws InvalidRequestException before {@link #takeOver}, or if an operation uses the backup
   */
  public OperationDescription deleteEarlier(String url) {
    var method = BackupServiceGrpc.getDeleteEarlierBackupMethod();
    var request = DeleteEarlierBackupRequest.newBuilder().setUrl(url).build();
    return OperationCodec.operation(client.call(deadline, method, request).getOperation());
  }

  /**
   * Starts to make this cluster the owner of the backups and outside objects of the clusters from
   * which it was restored, or to end its fence. The operation watches the store for 30 seconds, and
   * fails if the owner is running. Otherwise it fences the owner.
   *
   * @param originalIsGone confirms that the owner is stopped for good; required if its cluster
   *     format is below 4, or its store is unavailable
   */
  public OperationDescription takeOver(boolean originalIsGone) {
    var request = TakeOverRequest.newBuilder().setOriginalIsGone(originalIsGone).build();
    return OperationCodec.operation(
        client.call(deadline, BackupServiceGrpc.getTakeOverMethod(), request).getOperation());
  }

  /**
   * Starts to replace a log that has lost records, or is lost. Repeating the call while that
   * operation runs returns the same operation.
   *
   * <p>Writes fail until the new log is ready. Afterwards existing clients keep working, but the
   * first session read of each shard throws {@link SessionLostException}. Definitions are frozen
   * until {@link #rebuildDefinitions}.
   *
   * @param prefer the history to keep if a shard has two
   * @param logIsGone confirms that the old log accepts no writes; required if the control plane is
   *     connected to another Kafka cluster
   */
  public OperationDescription recoverLog(RecoveryPreference prefer, boolean logIsGone) {
    var request = BackupCodec.recoverLog(prefer, logIsGone);
    return OperationCodec.operation(
        client.call(deadline, BackupServiceGrpc.getRecoverLogMethod(), request).getOperation());
  }

  /**
   * Initialises a new cluster from a backup of another one, and waits until every shard serves
   * reads. The deadline applies to each poll, not to the whole restore. Definitions are frozen
   * until {@link #rebuildDefinitions}.
   *
   * <p>After the first response, the call tolerates an unreachable cluster for 5 minutes. The
   * restore continues without the caller. A call with equal settings joins it, resumes it after a
   * failure, or returns at once if it has finished.
   *
   * @param progress is called on this thread after each poll
   * @return the new cluster's id
   * @throws AlreadyExistsException if the cluster was initialised in another way
   * @throws RefusedException with code {@code STORE_UNAVAILABLE} or {@code BACKUP_DAMAGED} if the
   *     backup cannot be copied; {@code LOG_REFUSED} if Kafka has topics of a cluster with this
   *     name
   */
  public String restoreCluster(RestoreSettings settings, Consumer<OperationProgress> progress) {
    return restore(settings, progress).id();
  }

  /**
   * As {@link #restoreCluster}, and also returns how much of the old cluster's log was replayed.
   * {@link RestoreSettings#backupUrl} decides whether the log is used.
   */
  public RestoredCluster restore(RestoreSettings settings, Consumer<OperationProgress> progress) {
    RestoreClusterRequest request = BackupCodec.restoreCluster(settings, UUID.randomUUID());
    Backoff polls = new Backoff(MIN_POLL_INTERVAL, MAX_POLL_INTERVAL);
    var method = BackupServiceGrpc.getRestoreClusterMethod();
    RestoreClusterResponse response = client.call(deadline, method, request);
    boolean alreadyRestored = response.getAlreadyRestored();
    long respondedNanos = System.nanoTime();
    while (true) {
      progress.accept(OperationCodec.progress(response.getProgress()));
      if (response.getDone()) {
        return new RestoredCluster(
            response.getClusterId(),
            alreadyRestored,
            response.getLogReplay().getComplete(),
            response.getLogReplay().getNotesList());
      }
      try {
        polls.sleep();
        response = client.call(deadline, method, request);
        respondedNanos = System.nanoTime();
      } catch (UnavailableException | DeadlineExceededException e) {
        if (e.code() == ErrorCode.LOG_UNAVAILABLE
            || System.nanoTime() - respondedNanos > RESTORE_OUTAGE_TIMEOUT.toNanos()) {
          throw e;
        }
        RestoreClusterResponse.Builder waiting = response.toBuilder();
        waiting.getProgressBuilder().setStep("waiting for the cluster: " + e.getMessage());
        response = waiting.build();
      } catch (InterruptedException e) {
        throw Blocking.interrupted(e);
      }
    }
  }

  /**
   * Starts a new generation of every definition that a recovery or restore has frozen.
   *
   * @return the definitions that are being rebuilt, as {@code KIND/NAME}, in dependency order;
   *     empty if none is frozen, also if an attempt whose response was lost has started the rebuild
   */
  public List<String> rebuildDefinitions() {
    var method = BackupServiceGrpc.getRebuildDefinitionsMethod();
    var request = RebuildDefinitionsRequest.getDefaultInstance();
    return List.copyOf(client.call(deadline, method, request).getDefinitionsList());
  }

  /**
   * As {@link #rebuildDefinitions()}, for the named definitions only. One that is not frozen is
   * skipped.
   *
   * @param definitions at least one, as {@code KIND/NAME}, such as {@code View/orders}
   * @throws RefusedException with code {@code DEFINITION_NOT_FOUND}; {@code DEFINITION_FROZEN} if
   *     one reads from a frozen definition that is not named. Nothing is rebuilt in these cases.
   */
  public List<String> rebuildDefinitions(List<String> definitions) {
    var method = BackupServiceGrpc.getRebuildNamedDefinitionsMethod();
    var request =
        RebuildNamedDefinitionsRequest.newBuilder().addAllDefinitions(definitions).build();
    return List.copyOf(client.call(deadline, method, request).getDefinitionsList());
  }

  /** Returns the state of backups and log trimming. Also succeeds without a store. */
  public BackupStatus status() {
    var request = GetBackupStatusRequest.getDefaultInstance();
    return BackupCodec.status(
        client.call(deadline, BackupServiceGrpc.getGetBackupStatusMethod(), request));
  }
}
