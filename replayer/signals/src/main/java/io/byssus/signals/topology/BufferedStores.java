package io.byssus.signals.topology;

import io.byssus.engine.streams.CommitHook;
import io.byssus.signals.state.PartitionStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.processor.api.ProcessingContext;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.Stores;

/** State stores whose writes are buffered until the next commit. */
final class BufferedStores {
  /** The buffer of one partition's timers or tracked rows. */
  static final long SMALL_BUFFER_BYTES = Runtime.getRuntime().maxMemory() / 4_096;

  static final String HOOK_SUFFIX = "-commits";

  private BufferedStores() {}

  /** Adds stores to a topology, and returns the names to connect to their processor. */
  static String[] add(
      StreamsBuilder builder,
      Function<String, KeyValueBytesStoreSupplier> suppliers,
      String... stores) {
    List<String> connected = new ArrayList<>();
    for (String store : stores) {
      builder.addStateStore(CommitHook.builder(store + HOOK_SUFFIX));
      builder.addStateStore(
          Stores.keyValueStoreBuilder(
              suppliers.apply(store), Serdes.ByteArray(), Serdes.ByteArray()));
      connected.add(store + HOOK_SUFFIX);
      connected.add(store);
    }
    return connected.toArray(String[]::new);
  }

  /** Opens a store with an empty buffer. A processor calls this whenever it is initialized. */
  static PartitionStore open(ProcessingContext context, String name, long maxBufferedBytes) {
    return open(context, name, maxBufferedBytes, () -> {});
  }

  /** Opens a store, and also runs an action before each commit. */
  static PartitionStore open(
      ProcessingContext context, String name, long maxBufferedBytes, Runnable beforeCommit) {
    var store = new PartitionStore(context.getStateStore(name), maxBufferedBytes);
    context
        .<CommitHook>getStateStore(name + HOOK_SUFFIX)
        .beforeCommit(
            () -> {
              beforeCommit.run();
              store.flush();
            });
    return store;
  }
}
