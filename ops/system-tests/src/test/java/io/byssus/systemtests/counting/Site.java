package io.byssus.systemtests.counting;

import io.byssus.client.ByssusClient;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.proxy.FaultProxy;
import io.byssus.testkit.proxy.ProxyLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;

/** What all runs share. */
record Site(
    TestCluster cluster, ByssusClient client, Databases databases, Lake lake, ProxyLoop proxies) {
  /** Forwards one loopback port to another. */
  FaultProxy forward(int port, int target) throws IOException {
    InetAddress host = InetAddress.getLoopbackAddress();
    return proxies.open(new InetSocketAddress(host, port), new InetSocketAddress(host, target));
  }

  void writeSecret(String file, String content) throws IOException {
    Files.writeString(cluster.directory().resolve("secrets").resolve(file), content);
  }
}
