package io.byssus.mergequeue.worker;

import io.byssus.clustermap.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running check and all processes that it starts.
 *
 * <p>The worker cannot signal processes of another user or in a container, and cannot signal
 * anything after it is killed. A supervisor script behind the prefix therefore ends the processes,
 * when the command exits or when the worker's end of standard input closes.
 */
final class CheckProcess {
  private static final Logger log = LoggerFactory.getLogger(CheckProcess.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Takes an id and the command. The command runs in the foreground, because a shell makes
   * background commands ignore SIGINT. The first line of input shows that the prefix forwards it.
   * Daemons that have left the session are found by the id in their environment.
   *
   * <p>A worker that was started with {@code nohup} or {@code &} passes on ignored signals. A shell
   * can neither trap nor reset those, so {@code env} resets them if it supports that.
   */
  private static final String SUPERVISOR =
      """
      trap : INT TERM HUP
      exec 3<&0 4>&1 </dev/null
      session=$($(command -v setsid) sh -c '
        echo $$
        exec >&4 4>&-
        ( (trap "" INT TERM HUP
           read -r line && { read -r line; kill -s KILL -- -$$ $$; }) <&3 >/dev/null 2>&1 & )
        export BYSSUS_CHECK_ID="$1" GIT_CONFIG_GLOBAL="$PWD/%s"
        reset=$(env --default-signal echo env --default-signal 2>/dev/null)
        exec $reset sh -c "$2" 3<&-' sh "$1" "$2")
      status=$?
      exec 2>/dev/null
      kill -s KILL -- "-$session"
      round=0
      while [ $((round += 1)) -le 100 ]; do
        left=$({ grep -lF "BYSSUS_CHECK_ID=$1" /proc/[0-9]*/environ
                 grep -lE "[)] [^Z] [0-9]+ [0-9]+ $session " /proc/[0-9]*/stat; } | cut -d/ -f3)
        [ -n "$left" ] || break
        kill -s KILL $left
      done
      exit $status
      """
          .formatted(CheckRepository.GLOBAL_CONFIG);

  private final Process process;
  private final CheckOutput output;
  private final Thread reader;
  private final CountDownLatch ended = new CountDownLatch(1);

  private CheckProcess(Process process, CheckOutput output) {
    this.process = process;
    this.output = output;
    this.reader = Threads.unstarted("check-output", this::read);
  }

  /** Starts a shell command. The caller must call {@link #await}. */
  static CheckProcess start(
      String command,
      Path folder,
      Map<String, String> variables,
      CheckIsolation isolation,
      CheckOutput output)
      throws IOException {
    // As arguments, because sudo and container runtimes drop the environment.
    List<String> arguments = new ArrayList<>(List.of("env"));
    variables.forEach((name, value) -> arguments.add(name + "=" + value));
    arguments.addAll(List.of("sh", "-c", SUPERVISOR, "sh", UUID.randomUUID().toString(), command));
    CheckProcess check = new CheckProcess(isolation.command(folder, arguments).start(), output);
    check.reader.start();
    var _ = check.process.onExit().thenRun(check.ended::countDown);
    try {
      OutputStream input = check.process.getOutputStream();
      input.write('\n');
      input.flush();
    } catch (IOException e) {
      log.debug("The check has exited or closed its input; its exit code is reported", e);
    }
    return check;
  }

  private void read() {
    byte[] chunk = new byte[8192];
    try (InputStream in = process.getInputStream()) {
      for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
        output.append(chunk, length);
      }
    } catch (IOException e) {
      output.append("\n[the remaining output could not be read: " + e.getMessage() + "]\n");
    }
  }

  /** Waits until all of its processes have ended. Returns why it failed, or an empty string. */
  String await(Duration timeout) throws InterruptedException {
    boolean inTime;
    try {
      inTime = ended.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } finally {
      terminate();
    }
    Threads.join(reader, STOP_TIMEOUT);
    if (!inTime) {
      return "it did not end within " + timeout.toString().substring(2).toLowerCase(Locale.ROOT);
    }
    int exit = process.waitFor();
    String lastLine = output.lastLine();
    return exit == 0 ? "" : "exit code " + exit + (lastLine.isEmpty() ? "" : ": " + lastLine);
  }

  /** Makes {@link #await} end the processes. Does not block. */
  void stop() {
    ended.countDown();
  }

  private void terminate() {
    List<ProcessHandle> descendants = process.descendants().toList();
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      log.debug("The check has closed its input", e);
    }
    CompletableFuture<Process> exit = process.onExit();
    exit.completeOnTimeout(process, STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
    if (process.isAlive()) {
      log.warn(
          "A check did not stop within {} s and may leave processes behind; the command in"
              + " --check-prefix must forward its standard input, because the worker stops a check"
              + " by closing that input",
          STOP_TIMEOUT.toSeconds());
      process.toHandle().destroyForcibly();
    }
    descendants.forEach(ProcessHandle::destroyForcibly);
  }
}
