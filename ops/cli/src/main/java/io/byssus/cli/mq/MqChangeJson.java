package io.byssus.cli.mq;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.client.mergequeue.QueuedChange;

/** Changes of merge queues, as programs read them. */
final class MqChangeJson {
  private MqChangeJson() {}

  static ObjectNode of(QueuedChange change) {
    ObjectNode object =
        JsonNodeFactory.instance
            .objectNode()
            .put("number", change.number())
            .put("state", change.state().name())
            .put("commit", change.commit())
            .put("title", change.title())
            .put("author", change.author())
            .put("needs", change.needs())
            .put("priority", change.priority())
            .put("source", change.source())
            .put("enqueued", change.enqueued().toString())
            .put("reason", change.reason())
            .put("landed_as", change.landedAs());
    for (QueuedChange.Check check : change.checks()) {
      object.withObjectProperty("checks").put(check.name(), check.state().name());
    }
    return object;
  }
}
