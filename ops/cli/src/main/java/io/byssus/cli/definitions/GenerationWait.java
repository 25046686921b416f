package io.byssus.cli.definitions;

import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.StatusPoll;
import io.byssus.cli.core.Streams;
import io.byssus.cli.core.TransferProgress;
import io.byssus.cli.text.ProgressLine;
import io.byssus.client.DefinitionsClient;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationState;
import io.byssus.client.definitions.PartDescription;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.runtime.Await;
import io.byssus.runtime.PollInterval;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Waits until generations serve, and says on standard error what it waits for. */
public final class GenerationWait {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);
  private static final long PAUSE_NANOS = Duration.ofSeconds(2).toNanos();

  /** Replayers hear of a generation with their next heartbeat, and report with the one after it. */
  private static final long SILENCE_NANOS = Duration.ofSeconds(10).toNanos();

  /** The first change source of a replayer also starts Kafka Connect. */
  private static final long START_NANOS = Duration.ofMinutes(1).toNanos();

  private static final int MOST_PARTS_TOLD = 3;

  private final DefinitionsClient definitions;
  private final ProgressLine err;
  private final LongSupplier nanos;
  private final Set<String> warned = new HashSet<>();

  public GenerationWait(DefinitionsClient definitions, Streams streams, LongSupplier nanos) {
    this.definitions = definitions;
    this.err = new ProgressLine(streams.err(), streams.errTerminal(), PROGRESS_INTERVAL, nanos);
    this.nanos = nanos;
  }

  /** A generation that does not serve yet, and what was said of it. */
  private static final class Awaited {
    final String kind;
    final String name;
    final Optional<String> yaml;
    Optional<Integer> generation;
    boolean reconnecting;

    /** Whether a webhook serves, but its replaced generation can still notify new changes. */
    boolean handingOver;

    /** Generations are numbered across the cluster, so the number of an only one would confuse. */
    boolean first;

    long heardAt;
    long toldAt;
    String told = "";

    /** What the generation is doing; empty if that is unknown, or a problem. */
    String progress = "";

    Awaited(DefinitionDescription applied, long now) {
      kind = applied.kind();
      name = applied.name();
      yaml = applied.current().map(GenerationDescription::yaml);
      follow(applied);
      heardAt = now;
      toldAt = now - PAUSE_NANOS;
    }

    void follow(DefinitionDescription definition) {
      generation = number(definition);
      first = definition.generations().size() == 1;
      reconnecting = definition.current().filter(GenerationDescription::isReconnecting).isPresent();
    }

    @Override
    public String toString() {
      return kind + " " + name;
    }
  }

  /** Waits for the generations that hold now; returns the exit code. */
  public int await(List<DefinitionDescription> applied, Duration patience)
      throws InterruptedException {
    try {
      return poll(applied, patience);
    } finally {
      err.erase();
    }
  }

  private int poll(List<DefinitionDescription> applied, Duration patience)
      throws InterruptedException {
    long begin = nanos.getAsLong();
    long end = begin + patience.toNanos();
    List<Awaited> waiting = new ArrayList<>();
    applied.forEach(each -> waiting.add(new Awaited(each, nanos.getAsLong())));
    // A new address that leads to another database rebuilds the source and its dependents.
    boolean mayRebuild = waiting.stream().anyMatch(each -> each.reconnecting);
    var poll = new StatusPoll(err::println);
    var interval = new PollInterval(POLL_INTERVAL, nanos);
    int exit = ExitCodes.OK;
    while (true) {
      List<Awaited> reconnecting = waiting.stream().filter(each -> each.reconnecting).toList();
      for (Awaited each : reconnecting.isEmpty() ? List.copyOf(waiting) : reconnecting) {
        Optional<DefinitionDescription> status =
            poll.call(() -> definitions.get(each.kind, each.name));
        if (status.isEmpty()) {
          // Each further call could take its whole timeout, and overrun the deadline.
          break;
        }
        DefinitionDescription now = status.get();
        if (mayRebuild) {
          follow(each, now);
        }
        if (!number(now).equals(each.generation)) {
          err.println(
              each
                  + " was changed concurrently by another client, so this command stopped waiting"
                  + " for it; 'byssus describe' shows its status");
          waiting.remove(each);
          exit = ExitCodes.CONFLICT;
        } else if (now.pause().isPresent()) {
          err.println(FrozenText.pauseNotice(now).orElseThrow());
          waiting.remove(each);
          GenerationDescription current = now.current().orElseThrow();
          if (current.state() != GenerationState.SERVING || current.isReconnecting()) {
            exit = ExitCodes.CONFLICT;
          }
        } else if (serves(each, now.current().orElseThrow(), waiting)) {
          waiting.remove(each);
        } else if (now.current().orElseThrow().frozen()) {
          err.println(
              each
                  + " is frozen, so it is not built until 'byssus admin rebuild-definitions'"
                  + " (in a restore drill, with --drill)");
          waiting.remove(each);
          exit = ExitCodes.CONFLICT;
        } else if (takeOverReason(now).isPresent() && nanos.getAsLong() - begin > SILENCE_NANOS) {
          // No sooner: the report may be from before the take-over.
          err.println(each + " waits for a take-over: " + takeOverReason(now).get());
          waiting.remove(each);
          exit = ExitCodes.CONFLICT;
        } else if (isRefused(now) && nanos.getAsLong() - begin > SILENCE_NANOS) {
          // No sooner: the report may be from before a table was corrected.
          printIfNew(each, doing(now.current().orElseThrow().parts()), nanos.getAsLong());
          err.println(
              each
                  + " cannot be built; correct the definition or its tables, and apply it again"
                  + now.serving()
                      .map(old -> ". Generation " + old.number() + " still serves reads")
                      .orElse(""));
          return ExitCodes.USAGE;
        }
      }
      if (waiting.isEmpty()) {
        return exit;
      }
      if (nanos.getAsLong() - end >= 0) {
        poll.requireStatus();
        waiting.forEach(
            each ->
                err.println(
                    each
                        + (reconnecting.isEmpty()
                            ? each.handingOver
                                ? " waits for its handover, and --wait has timed out; the handover"
                                    + " continues,"
                                : " is not serving yet, and --wait has timed out; the build"
                                    + " continues,"
                            : " waits for new connection settings, and --wait has timed out;"
                                + " replayers keep trying them,")
                        + " and 'byssus describe "
                        + each
                        + "' shows the progress"));
        return ExitCodes.UNAVAILABLE;
      }
      waiting.stream()
          .filter(each -> !each.progress.isEmpty())
          .findFirst()
          .ifPresentOrElse(each -> err.show(progressLine(each, waiting.size() - 1)), err::erase);
      Await.pause(interval.next());
    }
  }

  private static String progressLine(Awaited awaited, int others) {
    return "waiting for "
        + awaited
        + (others == 0 ? "" : " and " + others + " more")
        + ": "
        + awaited.progress;
  }

  /** Follows a definition to a generation that was built for the same text. */
  private void follow(Awaited awaited, DefinitionDescription now) {
    boolean rebuilt = !number(now).equals(awaited.generation);
    if (rebuilt && !now.current().map(GenerationDescription::yaml).equals(awaited.yaml)) {
      return;
    }
    if (rebuilt && awaited.reconnecting) {
      err.println(
          awaited + " is rebuilt, because capture cannot continue in the database at its address");
    }
    awaited.follow(now);
  }

  private static Optional<String> takeOverReason(DefinitionDescription definition) {
    return definition.current().orElseThrow().parts().stream()
        .filter(part -> part.reason().equals(Reason.TAKE_OVER_REQUIRED.name()))
        .map(PartDescription::error)
        .findFirst();
  }

  private static boolean isRefused(DefinitionDescription definition) {
    return definition.current().orElseThrow().parts().stream().anyMatch(PartDescription::refused);
  }

  private static Optional<Integer> number(DefinitionDescription definition) {
    return definition.current().map(GenerationDescription::number);
  }

  private boolean serves(Awaited awaited, GenerationDescription generation, List<Awaited> waiting) {
    generation.parts().stream()
        .flatMap(part -> part.warnings().stream())
        .map(warning -> "warning: " + awaited + ": " + warning)
        .filter(warned::add)
        .forEach(err::println);
    boolean serving = generation.state() == GenerationState.SERVING && !generation.isReconnecting();
    awaited.handingOver = serving && awaitsHandover(generation);
    if (serving && !awaited.handingOver) {
      if (generation.parts().stream().anyMatch(GenerationWait::hasProblem)) {
        err.println(
            "warning: %1$s has errors, which 'byssus describe %1$s' lists: %2$s"
                .formatted(awaited, doing(generation.parts())));
      }
      String state = generation.stopReason().isPresent() ? " is stopped" : " serves";
      err.println(awaited + state + (awaited.first ? "" : ", generation " + generation.number()));
      return true;
    }
    if (generation.frozen()) {
      return false;
    }
    long now = nanos.getAsLong();
    Optional<Awaited> source = waiting.stream().filter(other -> reads(generation, other)).findAny();
    awaited.progress = "";
    if (generation.parts().stream().anyMatch(GenerationWait::hasProblem)) {
      awaited.heardAt = now;
      report(awaited, doing(generation.parts()), now);
    } else if (!generation.parts().isEmpty()) {
      awaited.heardAt = now;
      awaited.progress = doing(generation.parts());
    } else if (source.isPresent()) {
      awaited.heardAt = now;
    } else if (now - awaited.heardAt > START_NANOS) {
      report(
          awaited,
          "no replayer reports that it is running this definition; 'byssus admin nodes' lists the"
              + " running replayers",
          now);
    } else if (now - awaited.heardAt > SILENCE_NANOS) {
      awaited.progress = "it has not started yet";
    }
    return false;
  }

  /** A part that is starting also reports an error. */
  private static boolean hasProblem(PartDescription part) {
    return !part.error().isEmpty() && !part.reason().equals(Reason.NOT_STARTED.name());
  }

  private static boolean awaitsHandover(GenerationDescription generation) {
    return generation.parts().stream()
        .anyMatch(part -> part.reason().equals(Reason.AWAITING_HANDOVER.name()));
  }

  private static boolean reads(GenerationDescription generation, Awaited other) {
    return generation.inputs().stream()
        .anyMatch(input -> input.kind().equals(other.kind) && input.name().equals(other.name));
  }

  /** What parts report: first what is wrong. */
  private static String doing(List<PartDescription> parts) {
    List<String> errors =
        parts.stream()
            .filter(GenerationWait::hasProblem)
            .map(part -> DescribeCommand.place(part) + ": " + part.error())
            .toList();
    List<String> doing =
        parts.stream().map(GenerationWait::progress).filter(Objects::nonNull).distinct().toList();
    List<String> told = errors.isEmpty() ? doing : errors;
    String more =
        told.size() > MOST_PARTS_TOLD ? ", and " + (told.size() - MOST_PARTS_TOLD) + " more" : "";
    return told.isEmpty()
        ? "it is running, but not serving yet"
        : told.stream().limit(MOST_PARTS_TOLD).collect(Collectors.joining("; ")) + more;
  }

  private static String progress(PartDescription part) {
    if (!part.error().isEmpty()) {
      return part.error();
    }
    if (!part.progress().isEmpty()) {
      return part.progress();
    }
    return part.lagRecords() == 0
        ? null
        : part.part()
            + ", "
            + TransferProgress.number(part.lagRecords())
            + (part.lagRecords() == 1 ? " record" : " records")
            + " left to process";
  }

  private void report(Awaited awaited, String what, long now) {
    if (now - awaited.toldAt >= PAUSE_NANOS) {
      printIfNew(awaited, what, now);
    }
  }

  private void printIfNew(Awaited awaited, String what, long now) {
    if (!what.equals(awaited.told)) {
      err.println("waiting for " + awaited + ": " + what);
      awaited.told = what;
      awaited.toldAt = now;
    }
  }
}
