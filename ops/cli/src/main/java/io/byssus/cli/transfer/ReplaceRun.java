package io.byssus.cli.transfer;

import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.imports.BadRowException;
import io.byssus.cli.imports.ImportPoint;
import io.byssus.cli.imports.ResumeFile;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.LoadOptions;
import io.byssus.client.LoadPath;
import io.byssus.client.NamespaceLoad;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.RefusedException;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.admin.NamespaceSwitch;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * One {@code import --replace}: loads a staging namespace and commits it. After a failure, the
 * staging namespace is deleted unless {@code --resume} can continue the load.
 */
record ReplaceRun(
    ByssusClient client,
    String namespace,
    LoadOptions options,
    Optional<ResumeFile> resume,
    PrintStream err) {
  /** A switch takes a few heartbeats, which is not worth a message. */
  private static final Duration USUAL_WAIT = Duration.ofSeconds(15);

  /** Writes the whole input. */
  interface Loader {
    /** Returns why the input must not replace the namespace; empty if it may. */
    Optional<String> load(NamespaceLoad load) throws IOException, BadRowException;
  }

  /** Returns the exit code. */
  int run(Loader loader) throws IOException, BadRowException {
    try (NamespaceLoad load = open()) {
      try {
        Optional<String> objection = write(load, loader);
        if (objection.isPresent()) {
          err.println("byssus: namespace " + namespace + " was not replaced: " + objection.get());
          return ExitCodes.FAILED;
        }
        report(commit(load));
      } finally {
        if (resume.isPresent()) {
          load.suspend();
        }
      }
    }
    if (resume.isPresent()) {
      resume.get().delete();
    }
    return ExitCodes.OK;
  }

  private NamespaceLoad open() throws IOException {
    Optional<ResumeFile.Content> saved =
        resume.isPresent() ? resume.get().load() : Optional.empty();
    if (saved.isEmpty()) {
      return client.loads().start(namespace, options);
    }
    if (!saved.get().replaces()) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "the --resume file belongs to an import without --replace; remove the file");
    }
    if (options.path() == (saved.get().files() ? LoadPath.LOG : LoadPath.FILES)) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "the --resume file belongs to a load via %s; use the same options, or remove the file"
              .formatted(saved.get().files() ? "files" : "log"));
    }
    try {
      return saved.get().files()
          ? resumeFiles(saved.get())
          : client.loads().resume(namespace, saved.get().namespace());
    } catch (NamespaceNotFoundException | RefusedException e) {
      if (e.code() == ErrorCode.NAMESPACE_NOT_FOUND || e.code() == ErrorCode.NAMESPACE_CHANGED) {
        err.println("the load cannot be resumed; remove the --resume file to start again");
      }
      throw e;
    }
  }

  private NamespaceLoad resumeFiles(ResumeFile.Content saved) {
    if (!saved.cluster().equals(client.admin().describeCluster().id())) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "the --resume file belongs to an import into another cluster; remove the file");
    }
    NamespaceLoad load = client.loads().resumeFiles(namespace, saved.namespace(), options);
    err.println("resuming: the input is read again, and only missing parts are uploaded");
    return load;
  }

  private Optional<String> write(NamespaceLoad load, Loader loader)
      throws IOException, BadRowException {
    try {
      if (load.usesFiles() && resume.isPresent()) {
        String cluster = client.admin().describeCluster().id();
        resume
            .get()
            .save(
                new ResumeFile.Content(
                    cluster, load.staging().id(), ImportPoint.START, true, true));
      }
      return loader.load(load);
    } catch (IOException | BadRowException | RuntimeException e) {
      err.println("namespace " + namespace + " was not replaced");
      if (e instanceof ByssusClientException failure
          && failure.code() == ErrorCode.NAMESPACE_NOT_FOUND) {
        // Reports why the staging namespace is gone.
        load.renew();
      }
      throw e;
    }
  }

  private NamespaceSwitch commit(NamespaceLoad load) {
    try {
      long quietUntil = System.nanoTime() + USUAL_WAIT.toNanos();
      return load.commit(
          reason -> {
            if (load.usesFiles()) {
              err.println(reason);
            } else if (System.nanoTime() - quietUntil >= 0) {
              err.println("waiting: " + reason);
            }
          });
    } catch (ByssusClientException e) {
      if (ExitCodes.of(e.code()) == ExitCodes.UNAVAILABLE) {
        err.println(
            ("the switch was not confirmed; it was made only if 'byssus namespaces describe"
                    + " %s' shows id %d")
                .formatted(namespace, load.staging().id()));
      }
      throw e;
    }
  }

  private void report(NamespaceSwitch result) {
    err.println(
        "namespace %s now serves table %d%s"
            .formatted(
                namespace,
                result.current().id(),
                result
                    .previous()
                    .flatMap(NamespaceDescription::deleteAt)
                    .map(
                        until ->
                            "; until %s, 'byssus namespaces rollback %s' switches back"
                                .formatted(until.truncatedTo(ChronoUnit.SECONDS), namespace))
                    .orElse("")));
  }
}
