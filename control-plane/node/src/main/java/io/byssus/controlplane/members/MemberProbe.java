package io.byssus.controlplane.members;

import com.google.common.primitives.Longs;
import io.byssus.clustermap.PeerChannel;
import io.byssus.clustermap.PeerCredentials;
import io.byssus.clustermap.tls.CertificateName;
import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.internal.v1.DescribeMemberRequest;
import io.byssus.proto.internal.v1.DescribeMemberResponse;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.proto.internal.v1.GroupServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests the descriptions of other members, each over a new connection and without retries. */
public record MemberProbe(PeerCredentials credentials) {
  private static final Logger log = LoggerFactory.getLogger(MemberProbe.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration MAX_TIMEOUT = Duration.ofSeconds(15);

  /** The descriptions of those members that respond under their own id. */
  List<DescribeMemberResponse> describeAll(List<GroupMember> members) {
    List<DescribeMemberResponse> responses = new ArrayList<>();
    for (GroupMember member : members) {
      try {
        DescribeMemberResponse response = describe(member.getAddress());
        if (response.getFile().getSelf().getId().equals(member.getId())) {
          responses.add(response);
        }
      } catch (ByssusException e) {
        log.debug("A member did not describe itself: member={}", member.getId(), e);
      }
    }
    return responses;
  }

  /**
   * @throws ByssusException if the process does not respond, or with TLS has no control-plane
   *     certificate of this cluster for the id that it reports
   */
  public DescribeMemberResponse describe(String address) {
    PeerChannel channel = PeerChannel.open(address, credentials, settings -> {});
    try {
      ClientCall<DescribeMemberRequest, DescribeMemberResponse> call =
          channel.newCall(
              GroupServiceGrpc.getDescribeMemberMethod(),
              CallOptions.DEFAULT.withDeadlineAfter(timeoutMillis(), TimeUnit.MILLISECONDS));
      DescribeMemberResponse response =
          ClientCalls.blockingUnaryCall(call, DescribeMemberRequest.getDefaultInstance());
      if (credentials.isTls()) {
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        requireIdentity(session, response.getFile().getSelf().getId());
      }
      return response;
    } catch (StatusRuntimeException e) {
      throw GrpcErrors.fromGrpc(e, ErrorCode.CONTROL_PLANE_UNAVAILABLE);
    } finally {
      channel.shutdownNow();
    }
  }

  /**
   * A process that has just started can take seconds for its first TLS handshake. An operator's
   * request therefore waits for most of its deadline, and keeps the rest for reporting a failure.
   */
  private static long timeoutMillis() {
    Deadline request = Context.current().getDeadline();
    long available = request == null ? 0 : request.timeRemaining(TimeUnit.MILLISECONDS) * 3 / 4;
    return Longs.constrainToRange(available, TIMEOUT.toMillis(), MAX_TIMEOUT.toMillis());
  }

  /** TLS verifies only the host name, which the certificates of other roles can have too. */
  private static void requireIdentity(SSLSession session, String id) {
    try {
      CertificateName name = CertificateName.of((X509Certificate) session.getPeerCertificates()[0]);
      CertificateName own = CertificateName.of((X509Certificate) session.getLocalCertificates()[0]);
      if (name.role() != CertificateRole.CONTROL_PLANE
          || !name.cluster().equals(own.cluster())
          || !name.covers(id)) {
        throw new CertificateException(
            "it has the certificate of %s instead of %s"
                .formatted(name, new CertificateName(own.cluster(), own.role(), id)));
      }
    } catch (CertificateException | SSLPeerUnverifiedException e) {
      throw new ByssusException(ErrorCode.UNAUTHENTICATED, e.getMessage(), e);
    }
  }
}
