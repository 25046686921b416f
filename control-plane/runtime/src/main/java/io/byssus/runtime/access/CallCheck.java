package io.byssus.runtime.access;

import com.google.protobuf.Message;
import io.byssus.clustermap.tls.CertificateName;
import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Permission;
import io.byssus.runtime.RequestId;
import io.byssus.runtime.SecurityMode;
import java.util.List;

/**
 * Applies a method's rule to one call. Each check throws a {@link ByssusException} if it fails and
 * is enforced; if it fails in permissive mode, it only writes to the audit log.
 */
final class CallCheck {
  private final Port port;
  private final MethodRule rule;
  private final Credentials credentials;
  private final String requestId = RequestId.current().orElse("");
  private final boolean enforced;
  private Identity identity = Identity.ANONYMOUS;
  private Caller caller;
  private boolean named;
  private volatile boolean reported;

  /**
   * What all calls of a port share.
   *
   * @param nodesOnly whether users must go through a dispatcher
   */
  record Port(
      SecurityMode mode,
      boolean nodesOnly,
      Authenticator authenticator,
      NamespaceIds namespaces,
      AuditLog audit) {}

  CallCheck(Port port, MethodRule rule, Credentials credentials) {
    this.port = port;
    this.rule = rule;
    this.credentials = credentials;
    this.enforced = port.mode() == SecurityMode.ENFORCE || rule.declared().getAlwaysEnforced();
  }

  /** Authenticates the caller, and checks everything that does not depend on a request. */
  Caller begin() {
    boolean trusted = true;
    try {
      if (port.nodesOnly() && credentials.authorization().isPresent()) {
        // These nodes never receive the policy, so a retry would not help.
        throw Authenticator.refused("this port accepts no tokens; connect to a dispatcher");
      }
      identity = port.authenticator().authenticate(credentials, false);
      trusted = isAdmittedNode();
    } catch (ByssusException e) {
      deny(e);
    }
    caller = new Caller(port.mode(), identity, trusted, port.authenticator()::policy, this::deny);
    if (rule.declared().getResource().equals(Permission.CLUSTER)) {
      caller.require(Permission.cluster(rule.declared().getLevel()));
    }
    return caller;
  }

  /** Returns false for a caller that needs the rule's permission instead. */
  private boolean isAdmittedNode() {
    CertificateRole role =
        identity.certificate().map(CertificateName::role).orElse(CertificateRole.USER);
    if (rule.nodes().contains(role)) {
      return true;
    }
    if (!rule.isForUsers()) {
      throw denied("is internal to the cluster");
    }
    if (port.nodesOnly() && role != CertificateRole.DISPATCHER) {
      throw denied("is available only through a dispatcher; connect to one");
    }
    return port.nodesOnly();
  }

  /** Checks one request, before its handler receives it. */
  void request(Message request) {
    if (rule.namesOwnNode()) {
      List<?> nodes = rule.names(request);
      if (nodes.size() != 1
          || identity.certificate().filter(own -> own.covers((String) nodes.get(0))).isEmpty()) {
        deny(denied("requires the certificate of the node that the request names"));
      }
      return;
    }
    // The later messages of a stream belong to the resource that its first message named.
    if (caller.isTrusted() || rule.namePath().isEmpty() || (named && rule.lacksName(request))) {
      return;
    }
    for (Object name : rule.names(request)) {
      if (name instanceof Integer id) {
        port.namespaces().require(caller, rule.declared().getLevel(), id);
      } else if (rule.type(request).equals(Permission.NAMESPACE)) {
        caller.require(port.namespaces().named(rule.declared().getLevel(), (String) name));
      } else {
        caller.require(
            new Permission(rule.declared().getLevel(), rule.type(request), (String) name));
      }
    }
    named = true;
  }

  /** Repeats the checks so far, with the current policy, certificates and time. */
  void repeat() {
    if (!enforced) {
      return;
    }
    Identity renewed;
    try {
      renewed = port.authenticator().authenticate(credentials, true);
    } catch (ByssusException e) {
      deny(e);
      return;
    }
    caller.recheck(renewed);
  }

  /** Fails if the rule leaves the check to the handler, and the handler has made none. */
  void response() {
    if (rule.declared().getInHandler() && !caller.isTrusted() && !caller.wasChecked()) {
      deny(
          new ByssusException(
              ErrorCode.INTERNAL_FAULT,
              "the handler of " + rule.method() + " did not check the caller's permission"));
    }
  }

  /** Writes the call to the audit log if its rule requires that. */
  void ended(String result) {
    // A dispatcher has already recorded the calls that it forwards.
    if (rule.isAudited() && !port.nodesOnly() && !(enforced && reported)) {
      port.audit().ended(described(), caller.resources(), result);
    }
  }

  boolean isEnforced() {
    return enforced;
  }

  Identity identity() {
    return identity;
  }

  private void deny(ByssusException reason) {
    if (port.mode() != SecurityMode.PREPARE || enforced) {
      reported = true;
      port.audit().denied(described(), reason, enforced);
    }
    if (enforced) {
      throw reason;
    }
  }

  private ByssusException denied(String reason) {
    return new ByssusException(
        ErrorCode.PERMISSION_DENIED,
        identity.principal() + " may not call " + rule.method() + ", which " + reason);
  }

  private AuditLog.Call described() {
    return new AuditLog.Call(
        identity.principal(), credentials.peerHost(), rule.method(), requestId);
  }
}
