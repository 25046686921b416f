package io.byssus.spark.namespaces;

import io.byssus.client.ByssusClient;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.Key;
import io.byssus.client.LoadOptions;
import io.byssus.client.LoadPath;
import io.byssus.client.NamespaceLoad;
import io.byssus.client.OperationOptions;
import io.byssus.client.PartUploader;
import io.byssus.client.UploadTarget;
import io.byssus.client.UploadedPart;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.spark.HashPartitioner;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.JavaPairRDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.apache.spark.util.LongAccumulator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Tuple2;
import scala.math.BigInt;
import scala.reflect.ClassTag;

/**
 * Replaces a namespace by a load from files. The rows are shuffled by shard, so that tasks upload
 * few and large parts. The driver commits the parts of one attempt of each task, so other attempts
 * cannot change the result.
 */
record FileOverwrite(NamespaceOverwrite overwrite, LoadPath path) {
  private static final Logger log = LoggerFactory.getLogger(FileOverwrite.class);
  private static final int MAX_TASKS_PER_SHARD = 16;

  /** Spark gives a source of unknown size the largest long, and scales that for a projection. */
  private static final long UNKNOWN_BYTES = 1L << 50;

  private record Uploaded(long rows, List<UploadedPart> parts) implements Serializable {}

  static LoadPath path(CaseInsensitiveStringMap options) {
    String via = options.getOrDefault("via", "").strip();
    return switch (via) {
      case "" -> LoadPath.AUTO;
      case "files" -> LoadPath.FILES;
      case "log" -> LoadPath.LOG;
      default ->
          throw new IllegalArgumentException("option via must be files or log, got '" + via + "'");
    };
  }

  /** Replaces the namespace; false if the query must be written through the log instead. */
  boolean tryLoad(Dataset<Row> query) {
    SparkContext spark = query.sparkSession().sparkContext();
    // Unlike Spark's own spill files, the SDK's spool file is not encrypted.
    if (path == LoadPath.AUTO && spark.conf().getBoolean("spark.io.encryption.enabled", false)) {
      return false;
    }
    LoadOptions options = LoadOptions.defaults().withPath(path).withProgress(FileOverwrite::report);
    BigInt bytes = query.queryExecution().optimizedPlan().stats().sizeInBytes();
    if (bytes.isValidLong() && bytes.longValue() < UNKNOWN_BYTES) {
      options = options.withExpectedBytes(bytes.longValue());
    }
    try (ByssusClient client = overwrite.where().connect()) {
      Optional<NamespaceLoad> started =
          client.loads().startFromFiles(overwrite.where().namespace(), options);
      if (started.isEmpty()) {
        return false;
      }
      try (NamespaceLoad load = started.get()) {
        List<Uploaded> tasks = upload(query, spark, load);
        tasks.forEach(task -> load.addParts(task.parts()));
        overwrite.commit(
            load, tasks.stream().mapToLong(Uploaded::rows).sum(), FileOverwrite::report);
      }
      return true;
    }
  }

  private static void report(String progress) {
    log.info("Loading from files: {}", progress);
  }

  private List<Uploaded> upload(Dataset<Row> query, SparkContext spark, NamespaceLoad load) {
    UploadTarget target = load.uploadTarget();
    int perShard =
        Math.max(
            1, Math.min(MAX_TASKS_PER_SHARD, spark.defaultParallelism() / target.shardCount()));
    int taskCount = perShard * target.shardCount();
    LongAccumulator finished = spark.longAccumulator();
    load.trackInput(() -> (double) finished.sum() / taskCount);
    long version = NamespaceWrite.Writers.defaultVersion(load.staging());
    Tasks tasks =
        new Tasks(overwrite.where(), overwrite.columns(), target, version, perShard, finished);
    var keyed = query.queryExecution().toRdd().toJavaRDD().mapToPair(tasks::keyed);
    // These class tags let Spark shuffle with Kryo, whatever the job's serializer is.
    ClassTag<Integer> keys = ClassTag.apply(int.class);
    ClassTag<byte[]> values = ClassTag.apply(byte[].class);
    return JavaPairRDD.fromRDD(keyed.rdd(), keys, values)
        .partitionBy(new HashPartitioner(taskCount))
        .mapPartitions(tasks::upload)
        .collect();
  }

  /** Runs on the executors. */
  private record Tasks(
      NamespaceOptions where,
      RecordColumns columns,
      UploadTarget target,
      long version,
      int perShard,
      LongAccumulator finished)
      implements Serializable {

    /** Rows with the same key go to the same task, so those of one input task keep their order. */
    Tuple2<Integer, byte[]> keyed(InternalRow row) {
      Key key = columns.key(row);
      byte[] partitionKey = key.partitionKey();
      byte[] sortKey = key.sortKey();
      byte[] value = columns.value(row, key);
      int size =
          Long.BYTES + 2 * Integer.BYTES + partitionKey.length + sortKey.length + value.length;
      ByteBuffer record = ByteBuffer.allocate(size).putLong(columns.version(row, version));
      record.putInt(partitionKey.length).put(partitionKey).putInt(sortKey.length).put(sortKey);
      int slice = Math.floorMod(Arrays.hashCode(partitionKey), perShard);
      return new Tuple2<>(target.shard(key) * perShard + slice, record.put(value).array());
    }

    Iterator<Uploaded> upload(Iterator<Tuple2<Integer, byte[]>> records) {
      finished.add(1);
      if (!records.hasNext()) {
        return List.<Uploaded>of().iterator();
      }
      Path local = SparkEnv.get().blockManager().diskBlockManager().localDirs()[0].toPath();
      LoadOptions options =
          LoadOptions.defaults().withSpoolDirectory(local).withProgress(FileOverwrite::report);
      try (ByssusClient client = where.connect();
          PartUploader uploader = client.loads().uploader(target, options)) {
        long rows = 0;
        for (; records.hasNext(); rows++) {
          put(uploader, ByteBuffer.wrap(records.next()._2()));
        }
        return List.of(new Uploaded(rows, uploader.finish())).iterator();
      }
    }

    private void put(PartUploader uploader, ByteBuffer record) {
      long rowVersion = record.getLong();
      Key key = Key.of(take(record, record.getInt()), take(record, record.getInt()));
      OperationOptions options = OperationOptions.defaults();
      try {
        uploader.put(
            key,
            take(record, record.remaining()),
            target.versioned() ? options.withVersion(rowVersion) : options);
      } catch (InvalidRequestException e) {
        throw new IllegalArgumentException(key + " was not written: " + e.getMessage(), e);
      }
    }

    private static byte[] take(ByteBuffer record, int length) {
      byte[] bytes = new byte[length];
      record.get(bytes);
      return bytes;
    }
  }
}
