package io.byssus.cli.core;

import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * A command that uses the standard streams. {@link #call} returns the exit code. A command that
 * needs one client for its whole run extends {@link ClientCommand}.
 */
public abstract class Subcommand implements Callable<Integer> {
  /** The standard streams, set before {@link #call} runs. */
  protected Streams streams;

  /** The picocli model of this command. */
  @Spec protected CommandSpec spec;

  /** Returns the strategy that runs the selected command on these streams. */
  public static IExecutionStrategy executionOn(Streams streams) {
    return parsed -> {
      for (CommandLine selected : parsed.asCommandLineList()) {
        if (selected.getCommandSpec().userObject() instanceof Subcommand command) {
          command.streams = streams;
        }
      }
      int code = new CommandLine.RunLast().execute(parsed);
      for (CommandSpec mixin :
          parsed.asCommandLineList().getLast().getCommandSpec().mixins().values()) {
        if (mixin.userObject() instanceof Epilogue epilogue) {
          epilogue.print(streams);
        }
      }
      return code;
    };
  }

  /** A mixin that prints after its command has returned. */
  public interface Epilogue {
    /** Prints to standard error. */
    void print(Streams streams);
  }

  /** Returns an exception that prints the synopsis and this message, and exits with code 2. */
  protected final ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
