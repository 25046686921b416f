package io.byssus.client;

import io.byssus.client.changes.ChangeOptions;
import io.byssus.proto.changes.v1.ChangeServiceGrpc;
import io.byssus.proto.changes.v1.SubscribeRequest;
import io.byssus.proto.changes.v1.SubscriptionStart;
import io.byssus.proto.changes.v1.TakeSnapshotRequest;
import io.byssus.proto.changes.v1.TakeSnapshotResponse;
import java.util.List;

/**
 * The changes of a change source, or of a definition's table such as {@code Segment/planners}. From
 * {@link ByssusClient#changes}. Only a change source takes snapshots.
 */
public final class Changes {
  private final ByssusClient client;
  private final String source;

  Changes(ByssusClient client, String source) {
    this.client = client;
    this.source = source;
  }

  /** The name of the change source, or {@code KIND/NAME}. */
  public String source() {
    return source;
  }

  /** Subscribes to changes. Nothing is asked of the cluster before the first batch is taken. */
  public ChangeSubscription subscribe(ChangeOptions options) {
    return new ChangeSubscription(
        client,
        ChangeServiceGrpc.getSubscribeMethod(),
        cursor ->
            SubscribeRequest.newBuilder()
                .setSource(source)
                .addAllTables(options.tables())
                .setKeyPrefix(options.keyPrefix())
                .setCursor(cursor)
                .setStart(options.latest() ? SubscriptionStart.LATEST : SubscriptionStart.EARLIEST)
                .build(),
        options);
  }

  /**
   * Has all tables read anew from the database, beside the changes that go on: after a part of its
   * log was purged. Returns when it is asked for.
   *
   * @throws RefusedException with code {@code DEFINITION_NOT_FOUND} where there is no such source
   */
  public void takeSnapshot() {
    takeSnapshot("");
  }

  /**
   * Has one table read anew, or some of its rows, where the database has changed what its log
   * lacks.
   *
   * @param table as DATABASE.TABLE
   * @param partitionKeys of the rows, as they are in the store: at most 1,000; none: all rows
   */
  public void takeSnapshot(String table, String... partitionKeys) {
    TakeSnapshotRequest request =
        TakeSnapshotRequest.newBuilder()
            .setSource(source)
            .setTable(table)
            .addAllPartitionKeys(List.of(partitionKeys))
            .build();
    // A repeat has the same rows read once more, which is harmless.
    TakeSnapshotResponse response =
        client.call(
            client.defaults().writeDeadline(), ChangeServiceGrpc.getTakeSnapshotMethod(), request);
    client.warn(response.getWarningsList());
  }
}
