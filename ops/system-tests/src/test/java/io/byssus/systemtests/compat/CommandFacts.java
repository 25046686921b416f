package io.byssus.systemtests.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Commands with their options and arguments, exit codes, and error reasons. */
final class CommandFacts {
  private CommandFacts() {}

  static void collect(Build build, PublicApi api) throws ReflectiveOperationException {
    addCommand("command byssus", commandLine(build, OutputStream.nullOutputStream()), api);

    Class<?> exitCodes = build.internal("ExitCodes");
    for (Field code : exitCodes.getDeclaredFields()) {
      if (code.getType() == int.class) {
        code.setAccessible(true);
        api.add("exit-code " + code.getName(), "is " + code.get(null));
      }
    }
    Class<?> errors = build.load("io.byssus.model.ErrorCode");
    for (Object error : errors.getEnumConstants()) {
      String subject = "error " + error;
      api.add(subject, "has the number " + errors.getMethod("number").invoke(error));
      api.add(subject, "has the gRPC status " + errors.getMethod("status").invoke(error));
      api.add(subject, "has the exit code " + Build.call(exitCodes, "of", error));
    }
  }

  /** The {@code byssus} command of a build, writing its standard output to {@code out}. */
  static CommandLine commandLine(Build build, OutputStream out)
      throws ReflectiveOperationException {
    Constructor<?> streams =
        build
            .internal("Streams")
            .getDeclaredConstructor(
                InputStream.class, PrintStream.class, PrintStream.class, boolean.class);
    streams.setAccessible(true);
    return (CommandLine)
        Build.call(
            build.internal("ByssusCommand"),
            "on",
            streams.newInstance(
                InputStream.nullInputStream(),
                new PrintStream(out, true, UTF_8),
                System.err,
                false));
  }

  private static void addCommand(String subject, CommandLine command, PublicApi api) {
    CommandSpec spec = command.getCommandSpec();
    api.add(subject, "exists");
    for (OptionSpec option : spec.options()) {
      for (String name : option.names()) {
        addArgument(subject, option.arity().max() == 0 ? name : name + "=VALUE", option, api);
      }
    }
    for (PositionalParamSpec argument : spec.positionalParameters()) {
      addArgument(subject, "argument " + (argument.index().min() + 1), argument, api);
    }
    command.getSubcommands().forEach((name, child) -> addCommand(subject + " " + name, child, api));
  }

  private static void addArgument(String subject, String name, ArgSpec argument, PublicApi api) {
    api.add(subject, "accepts " + name);
    if (argument.isMultiValue()) {
      api.add(subject, "accepts " + name + " more than once");
    }
    if (argument.completionCandidates() != null) {
      for (String value : argument.completionCandidates()) {
        api.add(subject, "accepts " + value + " for " + name);
      }
    }
    // A member of a group is required only if the group is used.
    if (argument.required() && argument.group() == null) {
      api.require(subject, name);
    }
  }
}
