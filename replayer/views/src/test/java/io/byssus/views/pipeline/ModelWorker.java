package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;

/** Computes the notified documents, and emits those that have changed. */
final class ModelWorker extends ModelTask<RowKey> {
  private final DocumentBuilder builder;

  /** Only steps read and change it. */
  private final EmittedDocuments emitted;

  ModelWorker(ViewModel model, int partition) {
    super(model, "worker", model.notifications, partition);
    builder = new DocumentBuilder(model.view.plan(), this, model.view.template());
    emitted =
        model.keeps(ViewRule.FORGET_AT_TAKEOVER)
            ? new EmittedDocuments()
            : model.machines.get(partition).get(owner % 2);
  }

  @Override
  boolean isLinearizable() {
    return model.keeps(ViewRule.LINEARIZABLE_DOCUMENTS);
  }

  @Override
  protected void round() {
    Batch<RowKey> batch = poll();
    Map<RowKey, Optional<byte[]>> documents = builder.build(new LinkedHashSet<>(batch.records()));
    Map<RowKey, Optional<byte[]>> changed =
        model.keeps(ViewRule.COMPARED_WITH_EMITTED)
            ? step(() -> emitted.changed(documents))
            : step(() -> unlikeServed(documents));
    if (!model.keeps(ViewRule.REMEMBER_AFTER_COMMIT)) {
      step(() -> remember(changed));
    }
    if (!model.keeps(ViewRule.TRANSACTIONS)) {
      changed.forEach((id, document) -> step(() -> emit(id, document)));
    }
    step(() -> commitTransaction(batch, changed));
  }

  private boolean commitTransaction(Batch<RowKey> batch, Map<RowKey, Optional<byte[]>> changed) {
    if (model.mayFail() && model.random.nextInt(20) == 0) {
      trace(() -> "fails to commit, and begins the batch again");
      return false;
    }
    if (!commit(batch)) {
      return false;
    }
    if (model.keeps(ViewRule.TRANSACTIONS)) {
      changed.forEach(this::emit);
    }
    return remember(changed);
  }

  private boolean emit(RowKey id, Optional<byte[]> document) {
    trace(() -> "emits " + id.partitionKey() + ": " + document.map(String::new).orElse("nothing"));
    model.results.append(id, new ViewModel.Result(id, document.map(ByteString::copyFrom), seen()));
    return true;
  }

  private boolean remember(Map<RowKey, Optional<byte[]>> documents) {
    emitted.remember(documents);
    return true;
  }

  private Map<RowKey, Optional<byte[]>> unlikeServed(Map<RowKey, Optional<byte[]>> documents) {
    Map<RowKey, Optional<byte[]>> changed = new LinkedHashMap<>(documents);
    changed
        .entrySet()
        .removeIf(
            document ->
                model
                    .served
                    .get(document.getKey().partitionKey(), "", true)
                    .value()
                    .equals(document.getValue().map(ByteString::copyFrom)));
    return changed;
  }
}
