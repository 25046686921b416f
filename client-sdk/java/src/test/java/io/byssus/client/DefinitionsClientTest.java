package io.byssus.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.client.definitions.AppliedDefinition;
import io.byssus.client.definitions.DefinitionChange;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.DefinitionProblem;
import io.byssus.client.definitions.GenerationState;
import io.byssus.client.definitions.PartDescription;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.definitions.v1.ApplyDefinitionsRequest;
import io.byssus.proto.definitions.v1.ApplyDefinitionsResponse;
import io.byssus.proto.definitions.v1.Definition;
import io.byssus.proto.definitions.v1.DefinitionServiceGrpc.DefinitionServiceImplBase;
import io.byssus.proto.definitions.v1.DeleteDefinitionRequest;
import io.byssus.proto.definitions.v1.DeleteDefinitionResponse;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GetDefinitionRequest;
import io.byssus.proto.definitions.v1.GetDefinitionResponse;
import io.byssus.proto.definitions.v1.ListDefinitionsRequest;
import io.byssus.proto.definitions.v1.ListDefinitionsResponse;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.RollbackDefinitionRequest;
import io.byssus.proto.definitions.v1.RollbackDefinitionResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
@Tag("integration")
final class DefinitionsClientTest {
  private final OneSink dispatcher = new OneSink();
  private Server server;
  private ByssusClient client;

  @BeforeEach
  void start() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(dispatcher)
            .build()
            .start();
    client = ByssusClient.connect("127.0.0.1:" + server.getPort());
  }

  @AfterEach
  void stop() {
    client.close();
    server.shutdownNow();
  }

  @Test
  void aTextIsAppliedAndItsProblemsHaveTheirPlaces() {
    AppliedDefinition applied = client.definitions().apply("fine").get(0);
    assertEquals(DefinitionChange.CHANGED, applied.change());
    assertEquals(List.of("a warning"), applied.warnings());
    assertEquals(DefinitionChange.UNKNOWN, client.definitions().validate("fine").get(0).change());
    InvalidRequestException refused =
        assertThrows(InvalidRequestException.class, () -> client.definitions().apply("wrong"));
    assertEquals(
        List.of(new DefinitionProblem(3, 14, "no: name")),
        DefinitionProblem.of(refused.problems()));
  }

  @Test
  void aDefinitionIsToldWithItsGenerationsAndParts() {
    DefinitionDescription sink = client.definitions().get("Sink", "films");
    assertEquals(3, sink.current().orElseThrow().number());
    assertEquals(2, sink.serving().orElseThrow().number());
    assertEquals(GenerationState.KEPT, sink.generations().get(2).state());
    assertEquals(
        List.of(
            new PartDescription(
                "replayer-1",
                "sakila.film",
                true,
                "",
                0,
                7,
                "",
                List.of("so"),
                false,
                OptionalDouble.empty(),
                "TABLE",
                "RUNNING",
                "")),
        sink.generations().get(0).parts());
    assertEquals(2, client.definitions().list().size());
  }

  @Test
  void aRollbackNamesItsGenerationSoThatItCanBeRepeated() {
    client.definitions().rollback("Sink", "films");
    assertEquals(1, dispatcher.rolledBackTo.get());
  }

  @Test
  void aDeletionThatWasCarriedOutAndNotAnsweredSucceeds() {
    client.definitions().delete("Sink", "films");
    RefusedException none =
        assertThrows(RefusedException.class, () -> client.definitions().delete("Sink", "films"));
    assertEquals(ErrorCode.DEFINITION_NOT_FOUND, none.code());
  }

  /** A dispatcher with one definition; it does not answer the first deletion. */
  private static final class OneSink extends DefinitionServiceImplBase {
    final AtomicInteger rolledBackTo = new AtomicInteger();
    private final AtomicInteger deletions = new AtomicInteger();

    private static Definition sink() {
      Definition.Builder sink = Definition.newBuilder().setKind("Sink").setName("films");
      sink.addGenerations(generation(3, io.byssus.proto.definitions.v1.GenerationState.BUILDING));
      sink.getGenerationsBuilder(0)
          .addStatusBuilder()
          .setNodeId("replayer-1")
          .addPartsBuilder()
          .setPart("sakila.film")
          .setRole(PartStatus.Role.TABLE)
          .setState(PartStatus.State.RUNNING)
          .setRunning(true)
          .setLagRecords(7)
          .addWarnings("so");
      return sink.addGenerations(
              generation(2, io.byssus.proto.definitions.v1.GenerationState.SERVING))
          .addGenerations(
              generation(1, io.byssus.proto.definitions.v1.GenerationState.KEPT)
                  .setKeptUntilMs(9_000))
          .build();
    }

    private static Generation.Builder generation(
        int number, io.byssus.proto.definitions.v1.GenerationState state) {
      return Generation.newBuilder().setNumber(number).setState(state);
    }

    @Override
    public void applyDefinitions(
        ApplyDefinitionsRequest request, StreamObserver<ApplyDefinitionsResponse> caller) {
      if (request.getYaml().equals("wrong")) {
        caller.onError(GrpcErrors.toGrpc(ByssusException.invalid("yaml", "3:14: no: name")));
        return;
      }
      ApplyDefinitionsResponse.Builder answer = ApplyDefinitionsResponse.newBuilder();
      answer
          .addAppliedBuilder()
          .setDefinition(sink())
          .setChangeValue(request.getValidateOnly() ? 99 : 2)
          .addWarnings("a warning");
      answer(caller, answer.build());
    }

    @Override
    public void getDefinition(
        GetDefinitionRequest request, StreamObserver<GetDefinitionResponse> caller) {
      answer(caller, GetDefinitionResponse.newBuilder().setDefinition(sink()).build());
    }

    @Override
    public void listDefinitions(
        ListDefinitionsRequest request, StreamObserver<ListDefinitionsResponse> caller) {
      ListDefinitionsResponse.Builder page =
          ListDefinitionsResponse.newBuilder().addDefinitions(sink());
      answer(caller, page.setNextPageToken(request.getPageToken().isEmpty() ? "2" : "").build());
    }

    @Override
    public void deleteDefinition(
        DeleteDefinitionRequest request, StreamObserver<DeleteDefinitionResponse> caller) {
      caller.onError(
          deletions.incrementAndGet() == 1
              ? Status.UNAVAILABLE.withDescription("connection reset").asException()
              : GrpcErrors.toGrpc(new ByssusException(ErrorCode.DEFINITION_NOT_FOUND, "none")));
    }

    @Override
    public void rollbackDefinition(
        RollbackDefinitionRequest request, StreamObserver<RollbackDefinitionResponse> caller) {
      rolledBackTo.set(request.getGeneration());
      answer(caller, RollbackDefinitionResponse.newBuilder().setDefinition(sink()).build());
    }

    private static <T> void answer(StreamObserver<T> caller, T answer) {
      caller.onNext(answer);
      caller.onCompleted();
    }
  }
}
