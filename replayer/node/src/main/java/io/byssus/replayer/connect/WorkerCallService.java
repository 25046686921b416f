package io.byssus.replayer.connect;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.FenceTasksRequest;
import io.byssus.proto.internal.v1.FenceTasksResponse;
import io.byssus.proto.internal.v1.ReplayerServiceGrpc;
import io.byssus.proto.internal.v1.StoreTaskConfigsRequest;
import io.byssus.proto.internal.v1.StoreTaskConfigsResponse;
import io.byssus.runtime.Rpcs;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.connect.runtime.rest.errors.BadRequestException;
import org.apache.kafka.connect.runtime.rest.errors.ConnectRestException;
import org.apache.kafka.connect.util.Callback;

/** What the other workers ask of this one where it leads their group. Connect checks who asks. */
public final class WorkerCallService implements BindableService {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final TypeReference<List<Map<String, String>>> TASKS = new TypeReference<>() {};

  private final ConnectHost connect;

  /** Answers for the worker of a process. */
  public WorkerCallService(ConnectHost connect) {
    this.connect = connect;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(ReplayerServiceGrpc.getServiceDescriptor())
        .async(ReplayerServiceGrpc.getFenceTasksMethod(), this::fenceTasks)
        .async(ReplayerServiceGrpc.getStoreTaskConfigsMethod(), this::storeTaskConfigs)
        .build();
  }

  private CompletableFuture<FenceTasksResponse> fenceTasks(FenceTasksRequest request) {
    var result = new CompletableFuture<FenceTasksResponse>();
    worker()
        .fenceTasks(
            request.getConnector(),
            completing(result, FenceTasksResponse.getDefaultInstance()),
            SignedCall.fence(request.getConnector()).signedBy(request.getSignature()));
    return result;
  }

  private CompletableFuture<StoreTaskConfigsResponse> storeTaskConfigs(
      StoreTaskConfigsRequest request) {
    List<Map<String, String>> tasks;
    try {
      tasks = JSON.readValue(request.getConfigurations().toByteArray(), TASKS);
    } catch (IOException e) {
      throw new ByssusException(ErrorCode.INVALID_REQUEST, "configurations: " + e.getMessage(), e);
    }
    var result = new CompletableFuture<StoreTaskConfigsResponse>();
    worker()
        .storeTaskConfigs(
            request.getConnector(),
            tasks,
            completing(result, StoreTaskConfigsResponse.getDefaultInstance()),
            SignedCall.tasks(request.getConnector(), request.getConfigurations())
                .signedBy(request.getSignature()));
    return result;
  }

  private ConnectWorker worker() {
    return connect
        .worker()
        .orElseThrow(
            () ->
                new ByssusException(
                    ErrorCode.NOT_LEADER, "no Kafka Connect worker runs in this replayer"));
  }

  private static <T> Callback<Void> completing(CompletableFuture<T> result, T response) {
    return (error, nothing) -> {
      if (error == null) {
        result.complete(response);
      } else {
        result.completeExceptionally(failure(error));
      }
    };
  }

  private static ByssusException failure(Throwable error) {
    boolean refused =
        error instanceof BadRequestException
            || (error instanceof ConnectRestException rest && rest.statusCode() == 403);
    return new ByssusException(
        refused ? ErrorCode.INVALID_REQUEST : ErrorCode.NOT_LEADER,
        String.valueOf(error.getMessage()),
        error);
  }
}
