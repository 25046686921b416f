package io.byssus.changes.service;

import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.ReplayerCalls;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.keys.TableName;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.CatalogServiceGrpc;
import io.byssus.proto.internal.v1.ReadColumnsRequest;
import io.byssus.proto.internal.v1.ReadColumnsResponse;
import io.byssus.runtime.Rpcs;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.SourceDatabases;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Reads table definitions in a replayer for dispatchers, which do not have the databases'
 * passwords.
 */
public final class CatalogService implements BindableService {
  private static final long TIMEOUT_SECONDS = 30;
  private static final String NOT_STARTED = "the replayer has not started the change source";

  private final Map<Integer, SourceDatabases> generations = new ConcurrentHashMap<>();
  private final Set<Integer> busy = ConcurrentHashMap.newKeySet();

  /** Serves the catalog of a change source's generation. */
  public void add(RunnableGeneration source, ReplayerContext context) {
    generations.put(
        source.number(),
        new SourceDatabases(name -> (ChangeSourceSpec) source.spec(), context.secrets()));
  }

  /** Stops serving a generation. */
  public void remove(RunnableGeneration source) {
    generations.remove(source.number());
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(CatalogServiceGrpc.getServiceDescriptor())
        .unary(CatalogServiceGrpc.getReadColumnsMethod(), this::readColumns)
        .build();
  }

  /** Asks the replayers in random order, because a reserved one has no change sources. */
  static ReadColumnsResponse call(DispatcherContext context, ReadColumnsRequest request) {
    return ReplayerCalls.any(
            context,
            Map.of(),
            channel ->
                CatalogServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .readColumns(request),
            failure -> failure.getMessage().contains(NOT_STARTED))
        .orElseThrow(() -> unavailable("no replayer is running"));
  }

  private ReadColumnsResponse readColumns(ReadColumnsRequest request) {
    TableName name;
    try {
      name = TableName.parse(request.getTable());
    } catch (IllegalArgumentException e) {
      throw ByssusException.invalid("table", "is invalid: " + e.getMessage());
    }
    SourceDatabases database = generations.get(request.getGeneration());
    if (database == null) {
      throw unavailable(NOT_STARTED);
    }
    // One connection per source, however many callers there are.
    if (!busy.add(request.getGeneration())) {
      throw unavailable("the database has not responded to an earlier request yet");
    }
    try {
      var response = ReadColumnsResponse.newBuilder();
      database
          .tables("", List.of(name))
          .get(name)
          .columns()
          .values()
          .forEach(
              column ->
                  response.addColumnsBuilder().setName(column.name()).setType(column.exportType()));
      return response.build();
    } catch (IOException e) {
      throw unavailable(e.getMessage());
    } finally {
      busy.remove(request.getGeneration());
    }
  }

  private static ByssusException unavailable(String reason) {
    return new ByssusException(
        ErrorCode.NO_REPLICA,
        "the table's columns cannot be read: "
            + reason
            + "; 'byssus describe' shows the source's status");
  }
}
