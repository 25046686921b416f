package io.byssus.controlplane.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.byssus.clustermap.PeerCredentials;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GuardedLogStorageTest {
  private static final PeerId SELF = new PeerId("127.0.0.1", 7403);

  @TempDir Path directory;

  @AutoClose("shutdown")
  private LogStorage log;

  @BeforeEach
  void truncateAnUncommittedConfiguration() {
    open();
    appendConfiguration(1, 1);
    appendConfiguration(2, 1);
    assertTrue(log.truncateSuffix(1));
  }

  @Test
  void aConfigurationAfterTheEndOfTheLogIsNotLoaded() {
    assertEquals(new LogId(1, 1), restart().getLastConfiguration().getId());
  }

  @Test
  void aConfigurationThatACommandReplacedIsNotLoadedButLaterOnesAre() {
    LogEntry command = new LogEntry(EntryType.ENTRY_TYPE_DATA);
    command.setId(new LogId(2, 2));
    assertTrue(log.appendEntry(command));
    appendConfiguration(3, 2);

    ConfigurationManager loaded = restart();

    assertEquals(new LogId(1, 1), loaded.get(2).getId());
    assertEquals(new LogId(3, 2), loaded.getLastConfiguration().getId());
  }

  private void appendConfiguration(long index, long term) {
    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
    entry.setId(new LogId(index, term));
    entry.setPeers(List.of(SELF));
    assertTrue(log.appendEntry(entry));
  }

  private ConfigurationManager restart() {
    log.shutdown();
    return open();
  }

  private ConfigurationManager open() {
    var services =
        new GuardedRaftServices(
            PeerCredentials.PLAINTEXT, new HaltSwitch(), UnaryOperator.identity());
    LogStorageOptions options = new LogStorageOptions();
    options.setGroupId(RaftGroup.GROUP);
    options.setConfigurationManager(new ConfigurationManager());
    options.setLogEntryCodecFactory(services.createLogEntryCodecFactory());
    log = services.createLogStorage(directory.toString(), new RaftOptions());
    assertTrue(log.init(options));
    return options.getConfigurationManager();
  }
}
