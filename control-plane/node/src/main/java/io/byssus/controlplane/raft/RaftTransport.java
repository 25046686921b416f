package io.byssus.controlplane.raft;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.GrpcRaftRpcFactory;
import com.alipay.sofa.jraft.rpc.impl.GrpcServer;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.alipay.sofa.jraft.util.SPI;
import com.google.protobuf.Message;
import io.byssus.clustermap.PeerChannel;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.runtime.access.NodeSecurity;
import io.byssus.runtime.config.HostPort;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.util.MutableHandlerRegistry;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * JRaft's gRPC transport with two changes: servers listen only on their configured address, and
 * clients and servers can use TLS. JRaft finds it as a service of higher priority than its own; one
 * object serves all members of the JVM.
 */
@SPI(name = "byssus", priority = 100)
public final class RaftTransport extends GrpcRaftRpcFactory {
  static final int MAX_MESSAGE_BYTES = 16 * 1024 * 1024;

  /** The parsers that the superclass keeps to itself. */
  private final Map<String, Message> parsers = new ConcurrentHashMap<>();

  /** For JRaft's service loader. */
  public RaftTransport() {}

  @Override
  public void registerProtobufSerializer(String className, Object... args) {
    super.registerProtobufSerializer(className, args);
    parsers.put(className, (Message) args[0]);
  }

  /** Remembers whose client is to be made: {@link #createRpcClient} is called next with it. */
  @Override
  public ConfigHelper<RpcClient> defaultJRaftClientConfigHelper(RpcOptions options) {
    return options instanceof NodeOptions node
            && node.getServiceFactory() instanceof GuardedRaftServices services
        ? new ForMember(services)
        : null;
  }

  private record ForMember(GuardedRaftServices services) implements ConfigHelper<RpcClient> {
    @Override
    public void config(RpcClient client) {}
  }

  @Override
  public RpcClient createRpcClient(ConfigHelper<RpcClient> helper) {
    if (helper instanceof ForMember(GuardedRaftServices services)) {
      return new RaftClient(services.credentials(), this::method, services.responses());
    }
    return super.createRpcClient(helper);
  }

  /** The factory of this JVM. */
  public static RaftTransport instance() {
    return (RaftTransport) RpcFactoryHelper.rpcFactory();
  }

  public RpcClient client(PeerCredentials credentials) {
    return new RaftClient(credentials, this::method, new FollowerResponses());
  }

  /** JRaft serves each request class as a service with one method. */
  private MethodDescriptor<Message, Message> method(Message request) {
    String name = request.getClass().getName();
    return MethodDescriptor.newBuilder(
            ProtoUtils.marshaller(parsers.get(name)),
            ProtoUtils.marshaller(getMarshallerRegistry().findResponseInstanceByRequest(name)))
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(name + "/_call")
        .build();
  }

  /** Creates a member's server, which admits only control-plane certificates if TLS is enforced. */
  RpcServer server(HostPort listen, NodeSecurity security, HaltSwitch halt) {
    MutableHandlerRegistry handlers = new MutableHandlerRegistry();
    NettyServerBuilder server =
        security
            .serverFor(
                CertificateRole.CONTROL_PLANE, new InetSocketAddress(listen.host(), listen.port()))
            .fallbackHandlerRegistry(handlers)
            .intercept(new HaltFence(halt))
            .directExecutor()
            .maxInboundMessageSize(MAX_MESSAGE_BYTES);
    // A RaftClient sends keep-alive pings.
    server
        .permitKeepAliveTime(PeerChannel.KEEP_ALIVE.toMillis() / 2, TimeUnit.MILLISECONDS)
        .permitKeepAliveWithoutCalls(true)
        .keepAliveTime(30, TimeUnit.SECONDS)
        .keepAliveTimeout(10, TimeUnit.SECONDS);
    return new GrpcServer(server.build(), handlers, parsers, getMarshallerRegistry());
  }
}
