package io.byssus.client;

import io.byssus.client.changes.ChangeOptions;
import io.byssus.proto.changes.v1.ChangeServiceGrpc;
import io.byssus.proto.changes.v1.ListColumnsRequest;
import io.byssus.proto.changes.v1.ListTablesRequest;
import io.byssus.proto.changes.v1.SubscribeRequest;
import io.byssus.proto.changes.v1.SubscriptionStart;
import io.byssus.proto.changes.v1.TakeSnapshotRequest;
import io.byssus.proto.changes.v1.TakeSnapshotResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
    return open(options, false);
  }

  /**
   * Reads the changes that exist now, for callers that update a copy periodically. Unlike {@link
   * #subscribe}, the result ends.
   *
   * <p>It also has the ends of partial snapshots: a {@code SNAPSHOT_ENDED} whose key is a JSON
   * array of strings applies only to its generation's rows whose first key column is one of them.
   * With a dispatcher that does not support {@link #tables}, this method behaves like {@link
   * #subscribe}.
   */
  public ChangeSubscription catchUp(ChangeOptions options) {
    return open(options, true);
  }

  /** Lists the tables that match one of the patterns, or all tables, as changes name them. */
  public List<String> tables(List<String> patterns) {
    var request = ListTablesRequest.newBuilder().setSource(source).addAllTables(patterns).build();
    var response =
        client.call(
            client.defaults().writeDeadline(), ChangeServiceGrpc.getListTablesMethod(), request);
    client.warn(response.getWarningsList());
    return List.copyOf(response.getTablesList());
  }

  /**
   * Reads the columns of a captured table from its database, in order, each with a type of Spark
   * SQL.
   */
  public Map<String, String> columns(String table) {
    var request = ListColumnsRequest.newBuilder().setSource(source).setTable(table).build();
    Map<String, String> columns = new LinkedHashMap<>();
    client
        .call(client.defaults().writeDeadline(), ChangeServiceGrpc.getListColumnsMethod(), request)
        .getColumnsList()
        .forEach(column -> columns.put(column.getName(), column.getType()));
    return columns;
  }

  private ChangeSubscription open(ChangeOptions options, boolean catchUp) {
    return new ChangeSubscription(
        client,
        ChangeServiceGrpc.getSubscribeMethod(),
        cursor ->
            SubscribeRequest.newBuilder()
                .setSource(source)
                .addAllTables(options.tables())
                .setKeyPrefix(options.keyPrefix())
                .setCursor(cursor)
                .setCatchUp(catchUp)
                .setStart(options.latest() ? SubscriptionStart.LATEST : SubscriptionStart.EARLIEST)
                .build(),
        options);
  }

  /**
   * Requests a snapshot of all tables. Changes continue to arrive, and are skipped only if the
   * database's log is unreadable. Returns once the request is stored.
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
