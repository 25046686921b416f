package io.byssus.mergequeue.worker;

import io.byssus.mergequeue.worker.Git.Result;
import io.byssus.proto.mergequeue.v1.QueueSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A clone for one check, with submodules and its own global git configuration. The worker runs no
 * git command in it after the check has started.
 */
final class CheckRepository implements AutoCloseable {
  /** The file that {@code GIT_CONFIG_GLOBAL} names for the check, relative to the clone. */
  static final String GLOBAL_CONFIG = ".git/global-config";

  private static final Logger log = LoggerFactory.getLogger(CheckRepository.class);
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(10);
  private static final String NO_PUSH = "/dev/null/checks-do-not-push";

  private final Path folder;
  private final CheckIsolation isolation;

  /** Takes ownership of a folder from {@link WorkerFolder#worktree}. */
  CheckRepository(Path folder, CheckIsolation isolation) {
    this.folder = folder;
    this.isolation = isolation;
  }

  /**
   * Runs a command behind the prefix, so that a wrong prefix stops the worker instead of failing
   * the checks of good changes.
   */
  static void requireUsablePrefix(Path workerFolder, CheckIsolation isolation)
      throws IOException, InterruptedException {
    if (!isolation.hasPrefix()) {
      return;
    }
    // Other users can enter a clone if they have its random name, but cannot list the names.
    Files.setPosixFilePermissions(workerFolder, PosixFilePermissions.fromString("rwx--x--x"));
    try (var probe = new CheckRepository(WorkerFolder.worktree(workerFolder), isolation)) {
      probe.share();
      String problem = probe.run("touch \"$(pwd -P)/probe\"", isolation);
      if (!problem.isEmpty() || !Files.exists(probe.folder.resolve("probe"))) {
        throw new IOException(
            "--check-prefix must run its arguments in the current directory with write access, but"
                + " a test command in "
                + probe.folder
                + (problem.isEmpty() ? " created no file there" : " failed with " + problem));
      }
    }
  }

  Path folder() {
    return folder;
  }

  /**
   * Checks out a candidate.
   *
   * @param base the tip of the branch, which becomes {@code origin/BRANCH}
   * @return git's errors if the commit itself may be at fault, which fails the check
   */
  Optional<String> checkOut(Git source, QueueSettings settings, String commit, String base)
      throws GitException, IOException, InterruptedException {
    // Another user or a container cannot read the worker's objects.
    Git git = source.cloneTo(folder, isolation.hasPrefix() ? "--no-hardlinks" : "--shared");
    String url = settings.getRepository();
    String shown = isolation.isNone() ? url : url.replaceFirst("^(https?://)[^/]*@", "$1");
    git.get("config", "remote.origin.url", shown);
    git.get("config", "remote.origin.pushurl", NO_PUSH);
    git.get("update-ref", "refs/remotes/origin/" + settings.getBranch(), base);
    Result checkout = git.run("checkout", "--quiet", "--force", "--detach", commit);
    // Git can exit with 0 although it could not read a file's object.
    if ((!checkout.succeeded() || !checkout.errors().isEmpty()) && source.isDamaged()) {
      throw Git.failure("checkout", checkout);
    }
    if (checkout.errors().contains("invalid path") || checkout.errors().contains("name too long")) {
      return Optional.of("git checkout failed: " + checkout.message());
    }
    if (!checkout.succeeded()) {
      // If the tip can be checked out, the commit is at fault, as with a missing LFS object.
      if (git.run("checkout", "--quiet", "--force", "--detach", base).succeeded()) {
        return Optional.of("git checkout failed: " + checkout.message());
      }
      throw Git.failure("checkout", checkout);
    }
    if (Files.exists(folder.resolve(".gitmodules"))) {
      Result updated =
          git.run(
              List.of("submodule", "update", "--init", "--recursive", "--progress"),
              submoduleSettings(url, shown),
              "");
      if (!updated.succeeded()) {
        return Optional.of("git submodule update failed: " + updated.message());
      }
      git.get("submodule", "foreach", "--recursive", "git config remote.origin.pushurl " + NO_PUSH);
    }
    Files.writeString(folder.resolve(GLOBAL_CONFIG), globalConfig());
    if (isolation.hasPrefix()) {
      share();
    }
    return Optional.empty();
  }

  /** Adds one setting to those that the worker's environment passes to git. */
  private static Map<String, String> submoduleSettings(String url, String shown) {
    Map<String, String> environment = new HashMap<>();
    boolean local = url.startsWith("/") || url.startsWith("file:");
    if (local || !url.equals(shown)) {
      int index = Integer.parseInt(System.getenv().getOrDefault("GIT_CONFIG_COUNT", "0"));
      environment.put("GIT_CONFIG_COUNT", Integer.toString(index + 1));
      // Local submodules for a local repository; else the URL's credentials for the same server.
      environment.put(
          "GIT_CONFIG_KEY_" + index,
          local ? "protocol.file.allow" : "url." + server(url) + ".insteadOf");
      environment.put("GIT_CONFIG_VALUE_" + index, local ? "always" : server(shown));
    }
    return environment;
  }

  private static String server(String url) {
    return url.replaceFirst("^(https?://[^/]*).*", "$1/");
  }

  /** A check that is not isolated reads the user's settings, but writes to this file. */
  private String globalConfig() {
    if (!isolation.isNone()) {
      return "[safe]\ndirectory = *\n";
    }
    Map<String, String> environment = System.getenv();
    String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
    List<String> files =
        environment.containsKey("GIT_CONFIG_GLOBAL")
            ? List.of(environment.get("GIT_CONFIG_GLOBAL"))
            : List.of(
                environment.getOrDefault("XDG_CONFIG_HOME", home + "/.config") + "/git/config",
                home + "/.gitconfig");
    StringBuilder config = new StringBuilder("[include]\n");
    for (String file : files) {
      if (Files.isRegularFile(Path.of(file)) && Files.isReadable(Path.of(file))) {
        config.append("path = \"" + file.replaceAll("[\\\\\"]", "\\\\$0") + "\"\n");
      }
    }
    return config.toString();
  }

  /** Gives the user behind the prefix the worker's access to the clone. */
  private void share() throws IOException, InterruptedException {
    String problem = run("chmod -R go=u .", CheckIsolation.NONE);
    if (!problem.isEmpty()) {
      throw new IOException("Failed to share " + folder + " with the check's user: " + problem);
    }
  }

  private String run(String command, CheckIsolation as) throws IOException, InterruptedException {
    CheckOutput output = new CheckOutput(OutputStream.nullOutputStream());
    return CheckProcess.start(command, folder, Map.of(), as, output).await(COMMAND_TIMEOUT);
  }

  /** Removes the clone. The check's user removes what is read-only or belongs to that user. */
  @Override
  public void close() {
    if (WorkerFolder.tryRemove(folder)) {
      return;
    }
    try {
      run("chmod -R u+rwX .; find . -mindepth 1 -delete", isolation);
    } catch (IOException e) {
      log.warn("Failed to start the removal of {}", folder, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    WorkerFolder.remove(folder);
  }
}
