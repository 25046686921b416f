package io.byssus.systemtests.console;

import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.CommandResult;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.SmallDisk;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The console and {@code admin status} while a server's disk fills up. */
@Tag("slow")
final class DiskPagesTest {
  @RegisterExtension static final Browser BROWSER = new Browser();

  private SmallDisk disk;
  private TestCluster cluster;

  @AfterEach
  void stop() throws IOException {
    // The page must stop polling before the cluster stops.
    BROWSER.open("about:blank");
    if (disk != null) {
      disk.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void aDiskIsReportedAsItFillsUp() throws Exception {
    cluster =
        TestCluster.start(
            "disk-pages",
            2,
            config -> {
              disk = SmallDisk.mount(config.directory().resolve("server-1/data"), 512);
              return config
                  .withNodes(1, 1, 1)
                  .withEmbedded(NodeRole.KAFKA, NodeRole.CONTROL_PLANE)
                  .withHttp();
            });
    check(80, "is healthy", 0, "note: the disk of server-1 is 80% full");
    check(95, "has a fault", 1, "risk: the disk of server-1 is 95% full");
    check(100, "has a fault", 1, "fault: the disk of server-1 is full");
    BROWSER.awaitText("tr", "server-1", "Disk full");
    disk.free();
    BROWSER.click("Overview");
    BROWSER.awaitText(".health", "The cluster is healthy");
  }

  private void check(int percent, String health, int exitCode, String finding) throws IOException {
    disk.fillTo(percent);
    String endpoint = " --endpoint " + cluster.processes().address("dispatcher-1");
    BROWSER.await(() -> CommandResult.run("admin status" + endpoint).expect(exitCode, finding));
    BROWSER.open(cluster.processes().httpUrl("dispatcher-1") + "/#");
    BROWSER.awaitText(".health", "The cluster " + health);
    BROWSER.awaitText(".stat", "Fullest disk");
    BROWSER.awaitCount(".shard-row .cell", 2);
    BROWSER.screenshot("disk-" + percent + "-overview");
    BROWSER.click("Nodes");
    BROWSER.awaitText("tr", "server-1", percent + "%");
    BROWSER.screenshot("disk-" + percent + "-nodes");
    System.out.println(CommandResult.run("admin status" + endpoint).output());
    System.out.println(CommandResult.run("admin nodes" + endpoint).output());
  }
}
