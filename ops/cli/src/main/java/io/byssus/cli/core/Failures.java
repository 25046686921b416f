package io.byssus.cli.core;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.DefinitionFiles.BadDefinitions;
import io.byssus.client.ByssusClientException;
import io.byssus.client.IndeterminateException;
import io.byssus.client.SessionLostException;
import io.byssus.cluster.ClusterFailure;
import io.byssus.mergequeue.worker.GitException;
import io.byssus.model.ByssusException;
import io.byssus.runtime.config.ConfigException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParseResult;

/**
 * Tells what went wrong, on standard error: a sentence for people, or with {@code --json} the
 * object {@code {"error": {"code": …, "message": …}}}; and makes an exit code of it. A fault of the
 * command itself is shown with its stack.
 */
public final class Failures implements IExecutionExceptionHandler {
  private final Streams streams;

  public Failures(Streams streams) {
    this.streams = streams;
  }

  /** A failure as programs read it. */
  public static ObjectNode json(String code, String message) {
    ObjectNode error = JsonNodeFactory.instance.objectNode();
    error.put("code", code);
    error.put("message", message);
    return error;
  }

  @Override
  public int handleExecutionException(
      Exception failure, CommandLine command, ParseResult arguments) {
    if (failure instanceof ByssusClientException refused) {
      // The field of the request is the argument of a command.
      String message =
          String.valueOf(refused.getMessage())
              .replace("spec.name ", "NAME ")
              .replace("from_node ", "--from ")
              .replace("to_node ", "--to ")
              .replace("node_id ", "SERVER ")
              .replace("keep_ms ", "--keep ")
              .replace("lifetime_ms ", "--lifetime ")
              .replace("provider.keys_", "--keys-")
              .replace("provider.issuer ", "--issuer ")
              .replace("provider.audience ", "--audience ")
              .replace("at_ms ", "--at ")
              .replace("backup_url ", "--from-backup ")
              .replace("prefer and log_is_gone ", "--prefer and --log-is-gone ")
              .replaceFirst("^into ", "--into ");
      if (refused instanceof SessionLostException) {
        message += "; if you gave --session FILE, delete that file";
      }
      tell(
          arguments,
          refused.code().name(),
          message + NameHints.of(refused.code(), message, command));
      return refused instanceof IndeterminateException
          ? ExitCodes.INDETERMINATE
          : ExitCodes.of(refused.code());
    }
    if (failure instanceof ByssusException refused) {
      String message = refused.getMessage();
      tell(
          arguments,
          refused.code().name(),
          message + NameHints.of(refused.code(), message, command));
      return ExitCodes.of(refused.code());
    }
    if (failure instanceof ConfigException) {
      tell(arguments, "USAGE", failure.getMessage());
      return ExitCodes.USAGE;
    }
    if (failure instanceof BadDefinitions) {
      // Its lines begin with their places, as editors and people know them from compilers.
      tell(arguments, "INVALID_REQUEST", "", failure.getMessage());
      return ExitCodes.USAGE;
    }
    if (failure instanceof NoSuchFileException missing) {
      tell(arguments, "USAGE", "there is no file " + missing.getMessage());
      return ExitCodes.USAGE;
    }
    if (failure instanceof ClusterFailure
        || failure instanceof IOException
        || failure instanceof GitException) {
      tell(arguments, "FAILED", failure.getMessage());
      return ExitCodes.FAILED;
    }
    failure.printStackTrace(streams.err());
    return ExitCodes.FAILED;
  }

  private void tell(ParseResult arguments, String code, String message) {
    tell(arguments, code, "byssus: ", message);
  }

  private void tell(ParseResult arguments, String code, String prefix, String message) {
    streams.out().flush();
    ParseResult command = arguments;
    while (command.hasSubcommand()) {
      command = command.subcommand();
    }
    if (command.hasMatchedOption("--json")) {
      ObjectNode object = JsonNodeFactory.instance.objectNode();
      object.set("error", json(code, message));
      streams.err().println(object);
    } else {
      streams.err().println(prefix + message);
    }
  }
}
