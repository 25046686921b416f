package io.byssus.controlplane.raft;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import java.util.List;

/**
 * Loads only those configurations that are still in the Raft log. JRaft keeps a second copy of each
 * configuration entry, and leaves it behind when it truncates an uncommitted end of the log.
 *
 * <p>A failed write halts the member before JRaft receives the result; see {@link HaltFence}.
 */
final class GuardedLogStorage extends RocksDBLogStorage {
  private final HaltSwitch halt;
  private volatile boolean loaded;

  GuardedLogStorage(String path, RaftOptions options, HaltSwitch halt) {
    super(path, options);
    this.halt = halt;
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

  @Override
  public int appendEntries(List<LogEntry> entries) {
    int appended = super.appendEntries(entries);
    written(appended == entries.size());
    return appended;
  }

  @Override
  public boolean truncatePrefix(long firstIndexKept) {
    return written(super.truncatePrefix(firstIndexKept));
  }

  @Override
  public boolean truncateSuffix(long lastIndexKept) {
    return written(super.truncateSuffix(lastIndexKept));
  }

  @Override
  public boolean reset(long nextLogIndex) {
    return written(super.reset(nextLogIndex));
  }

  private boolean written(boolean succeeded) {
    if (!succeeded) {
      halt.halt(HaltReason.DISK_FAILED, "the Raft log could not be written", null);
    }
    return succeeded;
  }

  boolean isLoaded() {
    return loaded;
  }

  @Override
  protected boolean onInitLoaded() {
    loaded = true;
    return true;
  }

  /** JRaft also returns null for an unreadable entry, whose configuration must be kept. */
  private boolean wasTruncated(LogId id) {
    LogEntry entry = getEntry(id.getIndex());
    return entry == null ? id.getIndex() > getLastLogIndex() : !entry.getId().equals(id);
  }
}
