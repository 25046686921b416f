package io.byssus.cli.certs;

import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.model.ByssusException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The certificates of a release of the chart in {@code ops/deploy/chart}: one for each role. */
record HelmRelease(String namespace, String name) {
  private static final Pattern TEXT =
      Pattern.compile("([a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?)/([a-z](?:[a-z0-9-]{0,22}[a-z0-9])?)");

  static HelmRelease parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      throw ByssusException.invalid(
          "--helm-release",
          "must be NAMESPACE/RELEASE, where RELEASE begins with a letter and has at most 24"
              + " characters of a-z, 0-9 and '-', got '"
              + text
              + "'");
    }
    return new HelmRelease(parts.group(1), parts.group(2));
  }

  List<NodeFiles.Node> nodes(List<String> dispatcherHosts) {
    return Arrays.stream(CertificateRole.values())
        .filter(CertificateRole::isNode)
        .map(role -> node(role, dispatcherHosts))
        .toList();
  }

  private NodeFiles.Node node(CertificateRole role, List<String> dispatcherHosts) {
    String service = name + "-" + role.text();
    String host = service + "." + namespace + ".svc";
    List<String> hosts = new ArrayList<>();
    if (role == CertificateRole.DISPATCHER) {
      hosts.addAll(List.of(service, service + "." + namespace, host, host + ".cluster.local"));
      hosts.add(service + "-init." + namespace + ".svc");
      hosts.addAll(dispatcherHosts);
      // For kubectl port-forward.
      hosts.addAll(List.of("localhost", "127.0.0.1"));
    } else {
      hosts.add("*." + host);
    }
    return new NodeFiles.Node(role, service + "-", hosts.stream().distinct().toList());
  }
}
