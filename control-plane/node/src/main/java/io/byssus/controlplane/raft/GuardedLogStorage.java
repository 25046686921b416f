package io.byssus.controlplane.raft;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;

/**
 * Loads only those configurations that are still in the Raft log. JRaft keeps a second copy of each
 * configuration entry, and leaves it behind when it truncates an uncommitted end of the log.
 */
final class GuardedLogStorage extends RocksDBLogStorage {
  GuardedLogStorage(String path, RaftOptions options) {
    super(path, options);
  }

  @Override
  public boolean init(LogStorageOptions options) {
    LogStorageOptions filtered = new LogStorageOptions();
    filtered.setGroupId(options.getGroupId());
    filtered.setLogEntryCodecFactory(options.getLogEntryCodecFactory());
    filtered.setConfigurationManager(
        new ConfigurationManager() {
          @Override
          public boolean add(ConfigurationEntry entry) {
            return !wasTruncated(entry.getId()) && options.getConfigurationManager().add(entry);
          }
        });
    return super.init(filtered);
  }

  /** JRaft also returns null for an unreadable entry, whose configuration must be kept. */
  private boolean wasTruncated(LogId id) {
    LogEntry entry = getEntry(id.getIndex());
    return entry == null ? id.getIndex() > getLastLogIndex() : !entry.getId().equals(id);
  }
}
