package io.byssus.views.run;

import io.byssus.client.Condition;
import io.byssus.client.Namespace;
import io.byssus.client.WriteOptions;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.tables.ViewNames;
import io.byssus.views.pipeline.ViewLayout;
import java.util.Optional;

/** Keeps the {@link ViewLayout} of a generation among its mirrored rows. */
final class LayoutStore {

  private final Namespace rows;

  /** Requires the namespace of the mirrored rows. */
  LayoutStore(ReplayerContext context, ViewNames names) {
    this.rows = context.client().namespace(names.rowNamespace());
  }

  /**
   * The stored layout; empty if the generation has not begun, or was begun by a release of format
   * 2.
   */
  Optional<ViewLayout> read() {
    return rows.get(ViewLayout.KEY, StoredRows.LINEARIZABLE)
        .map(found -> ViewLayout.fromJson(found.value()));
  }

  /** Stores a layout, unless another replayer has stored one. */
  void propose(ViewLayout layout) {
    WriteOptions ifAbsent =
        WriteOptions.defaults().withVersion(1).withCondition(Condition.absent());
    rows.put(ViewLayout.KEY, layout.toJson(), ifAbsent);
  }
}
