package io.byssus.views.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Follows the references that an indexer has left for later. */
final class ModelPager extends ModelTask<ReferencePage> {
  ModelPager(ViewModel model, int partition) {
    super(model, "pager", model.pages, partition);
  }

  @Override
  boolean isLinearizable() {
    return model.keeps(ViewRule.LINEARIZABLE_LOOK_UP);
  }

  @Override
  protected void round() {
    Batch<ReferencePage> batch = poll();
    var follower = new PageFollower(model.view.plan(), this, this, ViewModel.PAGE_SIZE);
    List<ReferencePage> taken = new ArrayList<>(batch.records());
    List<CompletableFuture<Void>> open = new ArrayList<>();
    taken.forEach(page -> open.add(follower.add(page)));
    while (!open.stream().allMatch(CompletableFuture::isDone)) {
      follower.step();
      // More pages arrive while those before them are followed.
      int next = batch.start() + taken.size();
      for (ReferencePage page :
          step(() -> topic.partitions.get(partition).stream().skip(next).limit(1).toList())) {
        taken.add(page);
        open.add(follower.add(page));
      }
    }
    step(() -> commit(new Batch<>(batch.start(), taken)));
  }
}
