package io.byssus.runtime;

import io.byssus.model.CallHeaders;
import io.byssus.proto.kv.v1.Criticality;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Keeps one caller from excluding the others at the limit on open calls. A burst of calls reaches
 * that limit even if a quota is about to refuse all of them.
 *
 * <p>While more than half of the limit is in use, admitted calls are counted by caller. A caller
 * with few of them is admitted beyond the limit, which is then exceeded by at most a quarter.
 * Thread-safe.
 */
final class BusyCallers {
  private final int maxCalls;
  private final Map<Object, Integer> counts = new HashMap<>();

  /** The open calls that were admitted beyond the limit. */
  private int spared;

  BusyCallers(int maxCalls) {
    this.maxCalls = maxCalls;
  }

  /**
   * Identifies a caller before authentication, by its token, certificate or name. A false claim
   * gains no more than a place that is given up when authentication fails.
   */
  static Object claimedBy(ServerCall<?, ?> call, Metadata headers) {
    String token = headers.get(CallHeaders.AUTHORIZATION);
    if (token != null) {
      return token;
    }
    SSLSession tls = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    String name = String.valueOf(headers.get(CallHeaders.CALLER_NAME));
    try {
      return tls == null ? name : tls.getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException noCertificate) {
      return name;
    }
  }

  /** Whether calls are counted by caller at this number of open calls. */
  boolean counts(int openCalls) {
    return openCalls > maxCalls / 2;
  }

  /** The number of counted calls up to which a caller is admitted beyond the limit. */
  int fewCalls() {
    return maxCalls / 8;
  }

  /** Whether a call of this caller is admitted although the limit is reached. */
  synchronized boolean spares(Object caller, Criticality criticality) {
    return criticality != Criticality.SHEDDABLE
        && counts.getOrDefault(caller, 0) < fewCalls()
        && spared < maxCalls / 4;
  }

  /** Counts an admitted call until the result is run for the first time. */
  synchronized Runnable add(Object caller, boolean beyondLimit) {
    counts.merge(caller, 1, Integer::sum);
    spared += beyondLimit ? 1 : 0;
    var ended = new AtomicBoolean();
    return () -> {
      if (!ended.getAndSet(true)) {
        remove(caller, beyondLimit);
      }
    };
  }

  private synchronized void remove(Object caller, boolean beyondLimit) {
    counts.compute(caller, (same, count) -> count == 1 ? null : count - 1);
    spared -= beyondLimit ? 1 : 0;
  }
}
