package io.byssus.changes.binlog;

import io.byssus.changes.columns.CharacterSets;
import io.byssus.changes.columns.ExactValues;
import io.byssus.changes.database.CopyRequest;
import io.byssus.changes.database.DebeziumStream;
import io.byssus.changes.database.LogEnd;
import io.byssus.changes.database.LogPosition;
import io.byssus.changes.database.TableCopy;
import io.byssus.changes.database.TableNotice;
import io.byssus.keys.TableName;
import io.byssus.runtime.Await;
import io.byssus.tables.origin.DatabaseException;
import io.debezium.DebeziumException;
import io.debezium.bean.StandardBeanNames;
import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.debezium.config.Field;
import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.connector.binlog.BinlogConnectorConfig;
import io.debezium.connector.binlog.BinlogEventMetadataProvider;
import io.debezium.connector.binlog.BinlogSourceTask;
import io.debezium.connector.binlog.jdbc.BinlogConnectorConnection;
import io.debezium.connector.common.CdcSourceTaskContext;
import io.debezium.connector.common.DebeziumHeaderProducer;
import io.debezium.connector.mariadb.MariaDbConnector;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.connector.mariadb.MariaDbErrorHandler;
import io.debezium.connector.mariadb.MariaDbOffsetContext;
import io.debezium.connector.mariadb.MariaDbPartition;
import io.debezium.connector.mariadb.MariaDbTaskContext;
import io.debezium.connector.mariadb.Module;
import io.debezium.connector.mariadb.metrics.MariaDbChangeEventSourceMetricsFactory;
import io.debezium.connector.mariadb.metrics.MariaDbStreamingChangeEventSourceMetrics;
import io.debezium.document.DocumentReader;
import io.debezium.heartbeat.HeartbeatFactory;
import io.debezium.jdbc.DefaultMainConnectionProvidingConnectionFactory;
import io.debezium.jdbc.MainConnectionProvidingConnectionFactory;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.pipeline.ErrorHandler;
import io.debezium.pipeline.EventDispatcher;
import io.debezium.pipeline.notification.NotificationService;
import io.debezium.pipeline.signal.SignalProcessor;
import io.debezium.pipeline.spi.Offsets;
import io.debezium.relational.CustomConverterRegistry;
import io.debezium.relational.TableId;
import io.debezium.schema.SchemaFactory;
import io.debezium.snapshot.SnapshotterService;
import io.debezium.spi.snapshot.Snapshotter;
import io.debezium.spi.topic.TopicNamingStrategy;
import io.debezium.util.Clock;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Captures MariaDB or MySQL: the parts of Debezium's {@code MariaDbConnectorTask}, in its order,
 * with those of this package in place of the ones that lose something. Compare the two when
 * Debezium is upgraded.
 */
final class BinlogTask extends BinlogSourceTask<MariaDbPartition, MariaDbOffsetContext>
    implements DebeziumStream {
  private static final String LOGGED_AS = "mariadb-connector-task";

  private final Set<TableId> rechecks = ConcurrentHashMap.newKeySet();
  private final Set<TableId> unknownCascades = ConcurrentHashMap.newKeySet();
  private MariaDbConnectorConfig config;
  private MariaDbTaskContext taskContext;
  private ChangeEventQueue<DataChangeEvent> queue;
  private BinlogConnectorConnection connection;
  private BinlogConnectorConnection secondConnection;
  private ErrorHandler errorHandler;
  private ExactSchema schema;
  private Configuration jdbc;
  private ServerConnections server;
  private BinlogProgress progress;
  private BinlogClient binlog;
  private BinlogStart start;
  private HistoryOrder historyOrder;
  private VisibleCommits commits;
  private TopicNamingStrategy<TableId> topicNames;
  private boolean away;

  @Override
  public CdcSourceTaskContext<? extends CommonConnectorConfig> preStart(Configuration settings) {
    config = BinlogConfig.of(settings, () -> historyOrder);
    taskContext = new MariaDbTaskContext(settings, config);
    return taskContext;
  }

  @Override
  protected ChangeEventSourceCoordinator<MariaDbPartition, MariaDbOffsetContext> start(
      Configuration settings) {
    jdbc =
        settings
            .edit()
            .withDefault("database.responseBuffering", "adaptive")
            .withDefault("database.fetchSize", 10_000)
            .withDefault("database.useCursorFetch", config.useCursorFetch())
            .build();
    server = new ServerConnections(jdbc, config);
    var connections =
        new DefaultMainConnectionProvidingConnectionFactory<BinlogConnectorConnection>(
            server::open);
    connection = connections.mainConnection();
    Offsets<MariaDbPartition, MariaDbOffsetContext> positions =
        getPreviousOffsets(
            new MariaDbPartition.Provider(config, jdbc), new MariaDbOffsetContext.Loader(config));
    locate(positions);
    registerServiceProviders(config.getServiceRegistry());
    // Each names the topics of any id.
    @SuppressWarnings("unchecked")
    TopicNamingStrategy<TableId> topics =
        config.getTopicNamingStrategy(BinlogConnectorConfig.TOPIC_NAMING_STRATEGY);
    topicNames = topics;
    commits = new VisibleCommits(System::nanoTime);
    var values =
        new ExactValues(config, new CharacterSets(new BinlogDatabase(settings.asMap())::connect));
    schema =
        new ExactSchema(
            config,
            values,
            topics,
            connection.isTableIdCaseSensitive(),
            config.getServiceRegistry().tryGetService(CustomConverterRegistry.class),
            taskContext);
    secondConnection = connections.newConnection();
    registerBeans(values, positions);
    SnapshotterService snapshots =
        config.getServiceRegistry().tryGetService(SnapshotterService.class);
    check(snapshots.getSnapshotter(), positions);
    return coordinator(connections, positions, topics, snapshots);
  }

  private void locate(Offsets<MariaDbPartition, MariaDbOffsetContext> positions) {
    binlog = new BinlogClient(jdbc);
    Map<String, Object> stored =
        context.offsetStorageReader().offset(positions.getTheOnlyPartition().getSourcePartition());
    try {
      ServerState state = new ServerState(connection.connection());
      historyOrder = new HistoryOrder(state.supportsGtids());
      start = new BinlogStart(binlog, state, jdbc, stored, positions.getTheOnlyOffset());
      // It connects again when it is needed, and the server ends idle sessions.
      connection.close();
    } catch (SQLException e) {
      throw new DebeziumException("the database cannot be reached: " + e.getMessage(), e);
    }
  }

  private void registerBeans(
      ExactValues values, Offsets<MariaDbPartition, MariaDbOffsetContext> positions) {
    var beans = config.getBeanRegistry();
    beans.add(StandardBeanNames.CONFIGURATION, jdbc);
    beans.add(StandardBeanNames.CONNECTOR_CONFIG, config);
    beans.add(StandardBeanNames.DATABASE_SCHEMA, schema);
    beans.add(StandardBeanNames.JDBC_CONNECTION, secondConnection);
    beans.add(StandardBeanNames.VALUE_CONVERTER, values);
    beans.add(StandardBeanNames.OFFSETS, positions);
    beans.add(StandardBeanNames.CDC_SOURCE_TASK_CONTEXT, taskContext);
  }

  private void check(
      Snapshotter snapshotter, Offsets<MariaDbPartition, MariaDbOffsetContext> positions) {
    validateBinlogConfiguration(snapshotter, connection, config);
    try {
      // Reading the schema's history may take longer than the server keeps an idle connection.
      connection.close();
      validateSchemaHistory(
          config, (partition, offset, settings) -> true, positions, schema, snapshotter);
    } catch (SQLException e) {
      throw new DebeziumException("the database cannot be reached: " + e.getMessage(), e);
    }
  }

  private ChangeEventSourceCoordinator<MariaDbPartition, MariaDbOffsetContext> coordinator(
      MainConnectionProvidingConnectionFactory<BinlogConnectorConnection> connections,
      Offsets<MariaDbPartition, MariaDbOffsetContext> positions,
      TopicNamingStrategy<TableId> topics,
      SnapshotterService snapshots) {
    queue =
        new ChangeEventQueue.Builder<DataChangeEvent>()
            .pollInterval(config.getPollInterval())
            .maxBatchSize(config.getMaxBatchSize())
            .maxQueueSize(config.getMaxQueueSize())
            .maxQueueSizeInBytes(config.getMaxQueueSizeInBytes())
            .loggingContextSupplier(() -> taskContext.configureLoggingContext(LOGGED_AS))
            .build();
    errorHandler = new MariaDbErrorHandler(config, queue, errorHandler);
    var metadata = new BinlogEventMetadataProvider();
    var signals =
        new SignalProcessor<>(
            MariaDbConnector.class,
            config,
            Map.of(),
            getAvailableSignalChannels(),
            DocumentReader.defaultReader(),
            positions);
    var dispatcher =
        new EventDispatcher<MariaDbPartition, TableId>(
            config,
            topics,
            schema,
            queue,
            config.getTableFilters().dataCollectionFilter(),
            DataChangeEvent::new,
            null,
            metadata,
            new HeartbeatFactory<>()
                .getScheduledHeartbeat(
                    config, server::open, new BinlogHeartbeatErrorHandler(), queue),
            config.schemaNameAdjuster(),
            signals,
            config.getServiceRegistry().tryGetService(DebeziumHeaderProducer.class));
    progress = new BinlogProgress(() -> errorHandler.getProducerThrowable() != null);
    binlog.registerLifecycleListener(progress);
    server.watch(binlog);
    var metrics =
        new MariaDbStreamingChangeEventSourceMetrics(
            taskContext, queue, metadata, schema::dataCollectionIds, binlog);
    var coordinator =
        new ChangeEventSourceCoordinator<>(
            positions,
            errorHandler,
            MariaDbConnector.class,
            config,
            new ExactSources(
                new ExactSources.Parts(
                    config,
                    connections,
                    errorHandler,
                    dispatcher,
                    Clock.system(),
                    schema,
                    taskContext,
                    metrics,
                    queue,
                    snapshots,
                    binlog,
                    rechecks,
                    unknownCascades,
                    context.offsetStorageReader())),
            new MariaDbChangeEventSourceMetricsFactory(metrics),
            dispatcher,
            schema,
            signals,
            new NotificationService<>(
                getNotificationChannels(),
                config,
                SchemaFactory.get(),
                dispatcher::enqueueNotification),
            snapshots);
    coordinator.start(taskContext, queue, metadata);
    return coordinator;
  }

  @Override
  public boolean isResumable(Map<String, ?> offset) {
    return offset.containsKey("file");
  }

  @Override
  public LogPosition position(Struct source) {
    return new BinlogPosition(
        source.getString("file"),
        source.getInt64("pos"),
        source.getString("gtid"),
        source.getInt32("row"),
        server.id());
  }

  @Override
  public boolean isAway() {
    return away;
  }

  @Override
  public boolean isKnown(TableName table) {
    return schema.tableFor(id(table)) != null;
  }

  private static TableId id(TableName table) {
    return new TableId(table.database(), null, table.table());
  }

  @Override
  public Optional<TableCopy> copy(CopyRequest request) throws DatabaseException {
    TableId id = id(request.table());
    if (!schema.isSelected(id)) {
      return Optional.empty();
    }
    var copy = new BinlogTableCopy(request, server, progress, queue, schema, id);
    boolean open = false;
    try {
      open = copy.open(config, commits, topicNames.dataChangeTopic(id));
      return open ? Optional.of(copy) : Optional.empty();
    } catch (SQLException e) {
      throw BinlogDatabase.failure(e);
    } finally {
      if (!open) {
        // The catalog may differ from the known definition by a statement that was not logged.
        rechecks.add(id);
        copy.close();
      }
    }
  }

  @Override
  public boolean missesCascades(TableName table) {
    return unknownCascades.contains(id(table));
  }

  @Override
  public Optional<LogEnd> end() throws DatabaseException {
    return Optional.of(server.end(position -> new BinlogBarrier(position, progress, queue)));
  }

  @Override
  protected List<SourceRecord> doPoll() throws InterruptedException {
    List<SourceRecord> records = take();
    for (SourceRecord record : records) {
      start.complete(record);
      commits.returned(
          record instanceof TableNotice notice
              ? topicNames.dataChangeTopic(id(notice.table()))
              : record.topic());
    }
    boolean reported = away;
    away = records.isEmpty() && progress.hasEnded();
    // The status must show the loss before an attempt to connect blocks this thread.
    server.check(away && reported);
    return records;
  }

  private List<SourceRecord> take() throws InterruptedException {
    try {
      return queue.poll().stream().map(DataChangeEvent::getRecord).toList();
    } catch (ConnectException e) {
      if (!progress.isCutOff()) {
        throw e;
      }
      // The task fails once the server is reachable, and its successor reads the queued changes.
      Await.pause(config.getPollInterval());
      return List.of();
    }
  }

  @Override
  protected void doStop() {
    ServerConnections.close(connection);
    ServerConnections.close(secondConnection);
    if (schema != null) {
      server.stop();
      schema.close();
    }
  }

  @Override
  protected Optional<ErrorHandler> getErrorHandler() {
    return Optional.ofNullable(errorHandler);
  }

  @Override
  protected Iterable<Field> getAllConfigurationFields() {
    return MariaDbConnectorConfig.ALL_FIELDS;
  }

  @Override
  protected String connectorName() {
    return Module.name();
  }

  @Override
  public String version() {
    return Module.version();
  }
}
