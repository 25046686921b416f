package io.byssus.systemtests.counting;

import static org.awaitility.Awaitility.await;

import io.byssus.client.ByssusClient;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.proxy.FaultProxy;
import io.byssus.testkit.proxy.ProxyLoop;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Objects;

/** What all runs share. */
record Site(
    TestCluster cluster, ByssusClient client, Databases databases, Lake lake, ProxyLoop proxies) {
  /** Forwards one loopback port to another. */
  FaultProxy forward(int port, int target) {
    InetAddress host = InetAddress.getLoopbackAddress();
    // A closed proxy releases its port only at the loop's next selection.
    return await("port " + port + " is free")
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .ignoreException(BindException.class)
        .until(
            () ->
                proxies.open(
                    new InetSocketAddress(host, port), new InetSocketAddress(host, target)),
            Objects::nonNull);
  }

  void writeSecret(String file, String content) throws IOException {
    Files.writeString(cluster.directory().resolve("secrets").resolve(file), content);
  }
}
