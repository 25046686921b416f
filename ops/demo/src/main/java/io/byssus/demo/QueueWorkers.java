package io.byssus.demo;

import io.byssus.cluster.ChildProcess;
import io.byssus.cluster.JavaCommand;
import io.byssus.cluster.JvmShape;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Workers of a merge queue, each {@code byssus mq worker} in a process of its own. */
public final class QueueWorkers implements AutoCloseable {
  private static final int HEAP_MEBIBYTES = 96;

  private final List<ChildProcess> workers = new ArrayList<>();
  private final List<JavaCommand> commands = new ArrayList<>();

  /**
   * Workers that are not started yet.
   *
   * @param main the main class
   * @param endpoint dispatchers, with commas between
   * @param folder for their files
   * @param count how many there are
   * @param checks how many candidates each checks at the same time
   */
  public QueueWorkers(
      String main, String endpoint, String queue, Path folder, int count, int checks) {
    for (int i = 1; i <= count; i++) {
      String name = "worker-" + i;
      workers.add(new ChildProcess(name, folder.resolve(name + ".log")));
      commands.add(
          new JavaCommand(
              JvmShape.shortLived(HEAP_MEBIBYTES),
              Map.of(),
              main,
              List.of(
                  "mq",
                  "worker",
                  queue,
                  "--endpoint=" + endpoint,
                  "--name=" + name,
                  "--checks=" + checks,
                  "--data=" + folder.resolve(name),
                  "--exit-with-stdin")));
    }
  }

  /** Starts one; the first is 0. */
  public void start(int worker) throws IOException {
    workers.get(worker).start(commands.get(worker).words(), commands.get(worker).environment());
  }

  /** Starts all that are not running. */
  public void startAll() throws IOException {
    for (int i = 0; i < workers.size(); i++) {
      if (!workers.get(i).isAlive()) {
        start(i);
      }
    }
  }

  /** Ends one by SIGKILL; its name. */
  public String kill(int worker) {
    workers.get(worker).kill();
    return workers.get(worker).name();
  }

  /** How many there are. */
  public int count() {
    return workers.size();
  }

  /** The ends of their logs, for people. */
  public String logTails(int lines) {
    StringBuilder tails = new StringBuilder();
    for (ChildProcess worker : workers) {
      tails.append("--- ").append(worker.name()).append('\n');
      tails.append(worker.logTail(lines)).append('\n');
    }
    return tails.toString();
  }

  @Override
  public void close() {
    workers.forEach(ChildProcess::close);
  }
}
