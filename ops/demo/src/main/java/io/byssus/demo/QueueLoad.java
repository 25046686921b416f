package io.byssus.demo;

import io.byssus.client.ByssusClient;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.mergequeue.NewChange;
import io.byssus.demo.MergeQueueProject.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Keeps a merge queue busy with changes, some of which fail their checks. */
public final class QueueLoad {
  private static final int WAITING = 6;

  /** The pauses make the checks long enough to be watched. */
  @SuppressWarnings("InlineFormatString")
  private static final String DEFINITION =
      """
      apiVersion: byssus/v1
      kind: MergeQueue
      metadata: {name: %s}
      spec:
        repository: %s
        depth: 4
        checks:
          - {name: lint, command: sleep 4; sh -n check.sh && echo check.sh has no syntax errors}
          - {name: build, command: sleep 7; sh check.sh && echo every used function is defined}
          - {name: test, command: sleep 9; grep -c define src/base.txt src/function-*.txt | tail -n 20}
      """;

  private final MergeQueueProject project;
  private final MergeQueueClient queue;
  private int proposed;

  /** Creates a repository in a new folder, and applies its queue. The caller starts the workers. */
  public QueueLoad(ByssusClient client, String name, Path repository)
      throws IOException, InterruptedException {
    project = MergeQueueProject.create(repository, List.of());
    client.definitions().apply(DEFINITION.formatted(name, repository));
    queue = client.mergeQueue(name);
  }

  /** Enqueues a change, unless enough are waiting. */
  public void step() throws IOException, InterruptedException {
    if (queue.status().waiting().size() < WAITING) {
      int number = ++proposed;
      Kind kind = number % 7 == 3 ? Kind.BROKEN : number % 11 == 6 ? Kind.FLAKY : Kind.PLAIN;
      var change = project.propose(kind, number, "dev-" + (1 + number % 5));
      queue.enqueue(NewChange.of(change.commit(), change.title(), change.author()));
    }
  }
}
