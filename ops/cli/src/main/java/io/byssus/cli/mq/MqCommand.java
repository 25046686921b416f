package io.byssus.cli.mq;

import picocli.CommandLine.Command;

/** {@code byssus mq}: merge queues. */
@Command(
    name = "mq",
    description = {
      "Runs merge queues, which land (merge) changes on a git branch in order.",
      "Checks run on the exact commit that is then pushed. A queue is declared by a definition of"
          + " kind MergeQueue."
    },
    subcommands = {
      MqEnqueueCommand.class,
      MqStatusCommand.class,
      MqLogCommand.class,
      MqCancelCommand.class,
      MqPrioritiseCommand.class,
      MqPauseCommand.class,
      MqResumeCommand.class,
      MqReportCommand.class,
      MqWorkerCommand.class,
      MqGithubCommand.class,
      MqReplayCommand.class,
      MqAuditCommand.class
    })
public final class MqCommand {}
