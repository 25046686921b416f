package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.views.pipeline.RowIndexer.Changes;
import io.byssus.views.pipeline.RowIndexer.Move;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Runs the indexer. Where a rule is left out, it takes the indexer's steps itself. */
final class ModelIndexer extends ModelTask<ModelDatabase.Change> {
  private final RowIndexer indexer;
  private boolean ownRowsRead;

  ModelIndexer(ViewModel model, int partition) {
    super(model, "indexer", model.changes, partition);
    indexer = new RowIndexer(model.view.plan(), this, this, ViewModel.PAGE_SIZE);
  }

  @Override
  boolean isLinearizable() {
    return model.keeps(ownRowsRead ? ViewRule.LINEARIZABLE_LOOK_UP : ViewRule.LINEARIZABLE_OWN_ROW);
  }

  @Override
  protected void round() {
    ownRowsRead = false;
    Batch<ModelDatabase.Change> batch = poll();
    if (!model.keeps(ViewRule.NOTIFY_BEFORE_COMMIT) && !step(() -> commit(batch))) {
      return;
    }
    Map<RowId, RowState> latest = new LinkedHashMap<>();
    List<RowState> earlier = new ArrayList<>();
    for (int i = 0; i < batch.records().size(); i++) {
      RowState state = state(batch.records().get(i), batch.start() + i + 1L);
      Optional.ofNullable(latest.put(state.row(), state)).ifPresent(earlier::add);
    }
    boolean quiet = batch.start() < model.quietUntil[partition];
    if (model.keepsAll()) {
      indexer.index(List.of(new Changes(List.copyOf(latest.values()), earlier, quiet)));
    } else {
      indexWithoutRule(List.copyOf(latest.values()), earlier, quiet);
    }
    if (model.keeps(ViewRule.NOTIFY_BEFORE_COMMIT)) {
      step(() -> commit(batch));
    }
  }

  private RowState state(ModelDatabase.Change change, long version) {
    int table = model.view.plan().tables().indexOf(change.table());
    Optional<ByteString> row = change.row();
    return new RowState(
        new RowId(table, new RowKey(Long.toString(change.key()), "")), version, row);
  }

  private void indexWithoutRule(List<RowState> latest, List<RowState> earlier, boolean quiet) {
    List<Move> moves =
        indexer.read(
            List.of(
                new Changes(
                    latest,
                    model.keeps(ViewRule.SKIPPED_KEYS)
                        ? earlier
                        : earlier.stream()
                            .map(
                                state ->
                                    new RowState(state.row(), state.version(), Optional.empty()))
                            .toList(),
                    quiet)));
    ownRowsRead = true;
    List<Move> sought =
        moves.stream()
            .filter(
                move ->
                    !quiet
                        || move.state().json().isPresent()
                        || model.keeps(ViewRule.DELETIONS_NOTIFY))
            .map(
                move ->
                    model.keeps(ViewRule.OLD_KEYS)
                        ? move
                        : new Move(
                            move.state(),
                            quiet,
                            move.settled(),
                            move.existed(),
                            move.now(),
                            Set.of()))
            .toList();
    if (model.keeps(ViewRule.WRITE_BEFORE_LOOK_UP)) {
      write(indexer.writes(moves));
      send(indexer.affected(sought));
    } else {
      Affected affected = indexer.affected(sought);
      write(indexer.writes(moves));
      send(affected);
    }
    write(indexer.leftovers(moves));
  }
}
