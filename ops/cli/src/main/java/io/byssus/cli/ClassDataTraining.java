package io.byssus.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Empty;
import io.byssus.cli.core.Logging;
import io.byssus.cli.core.Streams;
import io.byssus.proto.definitions.v1.ApplyDefinitionsResponse;
import io.byssus.proto.definitions.v1.Definition;
import io.byssus.proto.definitions.v1.DefinitionChange;
import io.byssus.proto.definitions.v1.DefinitionServiceGrpc;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.GetDefinitionResponse;
import io.grpc.BindableService;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * Runs typical commands against a stub on loopback, so that the JVM loads their classes. The
 * launcher runs it once per build and JDK to create the class-data archive that commands start
 * from. The stub has one view, and otherwise responds with empty messages; the commands' results
 * are ignored.
 */
public final class ClassDataTraining {
  private static final List<String> COMMANDS =
      List.of(
          "kv put t key value",
          "kv get t key",
          "kv scan t key --json",
          "status",
          "namespaces list",
          "signals send t -",
          "signals query s user",
          "views get v key",
          "get",
          "apply -f - --wait 1s",
          "describe View v",
          "diff -f -");
  private static final String DEFINITION =
      "{apiVersion: byssus/v1, kind: Sink, metadata: {name: s}, spec: {from: s}}";

  private ClassDataTraining() {}

  /** Takes no arguments. */
  public static void main(String[] arguments) throws IOException {
    Logging.quiet();
    Streams.ofProcess();
    Server stub =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new OneView())
            .fallbackHandlerRegistry(new EmptyAnswers())
            .build()
            .start();
    PrintStream discarded = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
    var input = new ByteArrayInputStream(DEFINITION.getBytes(UTF_8));
    Streams streams = new Streams(input, discarded, discarded, false);
    String options = " --timeout 1s --endpoint 127.0.0.1:" + stub.getPort();
    for (String command : COMMANDS) {
      input.reset();
      ByssusCommand.execute(streams, (command + options).split(" "));
    }
    ByssusCommand.execute(streams, "--help");
    stub.shutdownNow();
    System.exit(0);
  }

  /** Lets {@code apply --wait} run to its end. */
  private static final class OneView implements BindableService {
    @Override
    public ServerServiceDefinition bindService() {
      Definition.Builder view = Definition.newBuilder().setKind("View").setName("v");
      view.addGenerationsBuilder()
          .setState(GenerationState.SERVING)
          .putNamespaces("v", "v")
          .addStatusBuilder()
          .addPartsBuilder()
          .setPart("documents");
      var applied = ApplyDefinitionsResponse.newBuilder();
      applied.addAppliedBuilder().setDefinition(view).setChange(DefinitionChange.CREATED);
      var described = GetDefinitionResponse.newBuilder().setDefinition(view);
      return ServerServiceDefinition.builder(DefinitionServiceGrpc.SERVICE_NAME)
          .addMethod(DefinitionServiceGrpc.getApplyDefinitionsMethod(), always(applied.build()))
          .addMethod(DefinitionServiceGrpc.getGetDefinitionMethod(), always(described.build()))
          .build();
    }
  }

  private static <Q, R> ServerCallHandler<Q, R> always(R response) {
    return (call, headers) -> {
      call.sendHeaders(new Metadata());
      call.sendMessage(response);
      call.close(Status.OK, new Metadata());
      return new ServerCall.Listener<>() {};
    };
  }

  private static final class EmptyAnswers extends HandlerRegistry {
    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
      MethodDescriptor.Marshaller<Empty> empty = ProtoUtils.marshaller(Empty.getDefaultInstance());
      return ServerMethodDefinition.create(
          MethodDescriptor.newBuilder(empty, empty)
              .setType(MethodDescriptor.MethodType.UNKNOWN)
              .setFullMethodName(name)
              .build(),
          always(Empty.getDefaultInstance()));
    }
  }
}
