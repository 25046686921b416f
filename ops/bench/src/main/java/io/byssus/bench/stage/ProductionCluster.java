package io.byssus.bench.stage;

import io.byssus.client.admin.ClusterSettings;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Three brokers, three servers with a replica of every shard each, and the benchmark's records.
 *
 * @param processes those of Byssus and Kafka
 */
public record ProductionCluster(LoadedNamespace records, List<ProcessHandle> processes) {
  private static final int SERVERS = 3;

  /** Starts and loads a cluster with the default number of shards, which ends with the stage. */
  public static ProductionCluster start(Stage stage) throws Exception {
    int shards = ClusterSettings.shardsFor(SERVERS);
    stage.report("starting 3 brokers and 3 servers with " + shards + " shards");
    Set<ProcessHandle> others = ProcessHandle.current().children().collect(Collectors.toSet());
    ProcessesConfig config =
        OwnCluster.config(stage.newFolder("cluster"), stage.main())
            .withThreeBrokers()
            .withNodes(1, SERVERS, 1);
    ClusterProcesses cluster = OwnCluster.start(config, shards, stage.own(new Closing()));
    stage.report("loading " + stage.records().count() + " records");
    return new ProductionCluster(
        stage.own(LoadedNamespace.load(cluster.addresses(NodeRole.DISPATCHER), stage.records())),
        ProcessHandle.current().children().filter(child -> !others.contains(child)).toList());
  }
}
