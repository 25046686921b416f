package io.byssus.systemtests.replace;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Lists;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.LoadOptions;
import io.byssus.client.LoadPath;
import io.byssus.client.NamespaceLoad;
import io.byssus.client.OperationOptions;
import io.byssus.client.PartUploader;
import io.byssus.client.UploadedPart;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Loads one of the {@link Generations} after another from files. Some are resumed or aborted. */
final class RepeatedLoads {
  static final String NAMESPACE = "tariffs";

  private static final LoadOptions FILES = LoadOptions.defaults().withPath(LoadPath.FILES);
  private static final int PARTS_PER_SHARD = 3;

  /** The staging namespace of the running load. */
  volatile int stagingId;

  /** Whether that load has uploaded its parts. */
  volatile boolean uploaded;

  /** The last table whose commit has returned. */
  volatile int served;

  final AtomicLong records = new AtomicLong();

  private final ByssusClient client;
  private final Generations generations;
  private int generation;

  RepeatedLoads(ByssusClient client, Generations generations) {
    this.client = client;
    this.generations = generations;
  }

  void next() {
    generation++;
    try (NamespaceLoad first = client.loads().start(NAMESPACE, FILES)) {
      uploaded = false;
      stagingId = first.staging().id();
      upload(first);
      if (generation % 3 == 2) {
        first.suspend();
        try (NamespaceLoad resumed = client.loads().resumeFiles(NAMESPACE, stagingId, FILES)) {
          upload(resumed);
          commit(resumed);
        }
      } else if (generation % 5 != 3) {
        commit(first);
      }
    }
  }

  private void upload(NamespaceLoad load) {
    List<Key> keys = generations.keys(generation);
    for (List<Key> chunk : Lists.partition(keys, keys.size() / PARTS_PER_SHARD)) {
      chunk.forEach(key -> load.put(key, Generations.value(generation, key)));
      load.flush();
    }
  }

  private void commit(NamespaceLoad load) {
    generations.commit(generation);
    uploaded = true;
    load.commit();
    served = generation;
    records.addAndGet(generations.keys(generation).size());
  }

  /** The planted fault: a loader that loses one part of its list. */
  void nextWithoutOnePart() {
    generation++;
    try (NamespaceLoad load = client.loads().start(NAMESPACE, FILES);
        PartUploader uploader = client.loads().uploader(load.uploadTarget(), FILES)) {
      for (Key key : generations.keys(generation)) {
        byte[] value = Generations.value(generation, key).getBytes(UTF_8);
        uploader.put(key, value, OperationOptions.defaults());
      }
      List<UploadedPart> parts = uploader.finish();
      load.addParts(parts.subList(1, parts.size()));
      commit(load);
    }
  }
}
