package io.byssus.mergequeue.run;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.runtime.Meters;
import java.util.Map;

/**
 * Where a queue that this process runs is found by those who are called for it.
 *
 * @param names the queue's
 * @param live all queues that this process runs, by name
 * @param paused whether its definition is paused, so that workers get no work
 */
record QueueHost(
    QueueNames names, ReplayerContext context, Map<String, LiveQueue> live, boolean paused) {
  LiveQueue open(QueueView view) {
    var meters = new Meters(context.metrics(), "definition", names.queue());
    LiveQueue queue =
        new LiveQueue(new EventLog(names.events(), context.kafka()), view, meters, paused);
    live.put(names.queue(), queue);
    return queue;
  }

  void close(LiveQueue queue) {
    live.remove(names.queue(), queue);
    queue.close();
  }
}
