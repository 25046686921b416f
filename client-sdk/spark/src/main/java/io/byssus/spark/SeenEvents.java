package io.byssus.spark;

import io.byssus.client.ByssusClient;
import io.byssus.client.Condition;
import io.byssus.client.Key;
import io.byssus.client.OperationOptions;
import io.byssus.client.StreamedWriter;
import io.byssus.client.WriteResult;
import io.byssus.client.WriterOptions;
import io.byssus.spark.namespaces.NamespaceOptions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.util.TaskCompletionListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves out events whose id was seen in another hour, for as long as a namespace keeps records:
 * for clients that give an event another time when they send it again.
 *
 * <p>The first write of an id owns the event. The record holds the event's place in Kafka, so that
 * a run which does the same again finds its own events to be its own.
 */
final class SeenEvents implements MapPartitionsFunction<Row, Row> {
  private static final Logger log = LoggerFactory.getLogger(SeenEvents.class);
  private static final int CHUNK = 5_000;
  private static final WriterOptions OPTIONS =
      WriterOptions.defaults()
          .withDeadline(Duration.ofMinutes(2))
          .withWaitForDiskSpace(why -> log.warn("Waiting for disk space: {}", why));

  private final NamespaceOptions where;

  private SeenEvents(NamespaceOptions where) {
    this.where = where;
  }

  /**
   * The rows that are the first of their id.
   *
   * @param events with the column {@code fresh}: 0 for those that were found to be first before
   */
  static Dataset<Row> filter(Dataset<Row> events, NamespaceOptions where) {
    return events.mapPartitions(new SeenEvents(where), events.encoder());
  }

  @Override
  public Iterator<Row> call(Iterator<Row> events) {
    if (!events.hasNext()) {
      return events;
    }
    ByssusClient client = where.client().build();
    TaskCompletionListener end = task -> client.close();
    TaskContext.get().addTaskCompletionListener(end);
    StreamedWriter writer = client.namespace(where.namespace()).writer(OPTIONS);
    return new Iterator<>() {
      private Iterator<Row> first = Collections.emptyIterator();

      @Override
      public boolean hasNext() {
        while (!first.hasNext() && events.hasNext()) {
          List<Row> chunk = new ArrayList<>();
          while (events.hasNext() && chunk.size() < CHUNK) {
            chunk.add(events.next());
          }
          first = claim(writer, chunk).iterator();
        }
        return first.hasNext();
      }

      @Override
      public Row next() {
        return first.next();
      }
    };
  }

  private static List<Row> claim(StreamedWriter writer, List<Row> events) {
    List<CompletableFuture<WriteResult>> claims = new ArrayList<>();
    for (Row event : events) {
      claims.add(put(writer, event, Condition.absent()));
    }
    // What is there already may be this event's own record, of a run that was killed.
    for (int i = 0; i < claims.size(); i++) {
      if (!claims.get(i).join().tookEffect()) {
        claims.set(i, put(writer, events.get(i), Condition.valueEquals(place(events.get(i)))));
      }
    }
    List<Row> first = new ArrayList<>();
    for (int i = 0; i < claims.size(); i++) {
      if (isKnown(events.get(i)) || claims.get(i).join().tookEffect()) {
        first.add(events.get(i));
      }
    }
    return first;
  }

  private static boolean isKnown(Row event) {
    return event.<Integer>getAs("fresh") == 0;
  }

  private static CompletableFuture<WriteResult> put(
      StreamedWriter writer, Row event, Condition condition) {
    return writer.put(
        Key.of(event.<String>getAs("event_id")),
        place(event).getBytes(StandardCharsets.UTF_8),
        OperationOptions.defaults().withCondition(condition));
  }

  private static String place(Row event) {
    return event.getAs("topic") + "/" + event.getAs("partition") + "/" + event.getAs("offset");
  }
}
