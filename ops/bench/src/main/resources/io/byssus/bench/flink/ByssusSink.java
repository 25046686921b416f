package io.byssus.bench.flink;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.OperationOptions;
import io.byssus.client.StreamedWriter;
import io.byssus.client.WriteListener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.operators.ProcessingTimeService;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.WriterInitContext;

/**
 * Writes at least once: a checkpoint waits until all earlier writes are acknowledged. Each write
 * replaces a whole record, so a replay ends with the same values.
 */
record ByssusSink(String dispatcher) implements Sink<Row> {
  /** Rows are collected up to these limits. Writing each one at once is slower. */
  private static final int BATCH_ROWS = 2_000;

  private static final long LINGER_MS = 100;

  @Override
  public SinkWriter<Row> createWriter(WriterInitContext context) {
    return new Writer(ByssusClient.connect(dispatcher), context.getProcessingTimeService());
  }

  private static final class Writer implements SinkWriter<Row> {
    private final ByssusClient client;
    private final ProcessingTimeService time;
    private final List<Row> batch = new ArrayList<>();
    private boolean timerSet;
    private final Map<String, StreamedWriter> writers = new HashMap<>();
    private volatile Exception failure;
    private final WriteListener listener =
        (result, failed) -> {
          if (failed != null) {
            failure = failed;
          }
        };

    Writer(ByssusClient client, ProcessingTimeService time) {
      this.client = client;
      this.time = time;
    }

    @Override
    public void write(Row row, Context context) {
      batch.add(row);
      if (batch.size() >= BATCH_ROWS) {
        sendBatch();
      } else if (!timerSet) {
        timerSet = true;
        time.registerTimer(
            time.getCurrentProcessingTime() + LINGER_MS,
            now -> {
              timerSet = false;
              sendBatch();
            });
      }
    }

    private void sendBatch() {
      batch.forEach(this::send);
      batch.clear();
    }

    private void send(Row row) {
      StreamedWriter writer =
          writers.computeIfAbsent(row.namespace, name -> client.namespace(name).writer());
      Key key = Key.of(row.user, row.at);
      if (row.json == null) {
        writer.delete(key, OperationOptions.defaults(), listener);
      } else {
        writer.put(key, row.json.getBytes(UTF_8), OperationOptions.defaults(), listener);
      }
    }

    @Override
    public void flush(boolean endOfInput) throws IOException {
      sendBatch();
      writers.values().forEach(StreamedWriter::flush);
      if (failure != null) {
        throw new IOException("a write to Byssus failed", failure);
      }
    }

    @Override
    public void close() {
      writers.values().forEach(StreamedWriter::close);
      client.close();
    }
  }
}
