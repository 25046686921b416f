package io.byssus.systemtests.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.byssus.cli.ByssusCommand;
import io.byssus.cli.core.Streams;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The page of commands, from their picocli models. An argument that has the same meaning in several
 * commands gets its own heading, to which those commands link.
 */
final class CommandReference {
  static final String COMMON_OPTIONS = "Common options";

  private static final List<String> COMMON_NAMES =
      List.of(
          "--endpoint",
          "--context",
          "--tls",
          "--token-file",
          "--caller-name",
          "--timeout",
          "--json");

  // A shorter meaning is easier to read in place than behind a link.
  private static final int MIN_SHARED_OPTION_WORDS = 5;
  private static final int MIN_SHARED_PARAMETER_WORDS = 8;

  /** An example without options or special syntax. */
  private static final Pattern PLAIN_EXAMPLE = Pattern.compile("byssus( \\w[\\w.-]*)+");

  private record Argument(String name, String label, String meaning) {
    static Argument of(ArgSpec argument) {
      String meaning = text(argument.description());
      if (argument instanceof OptionSpec option) {
        String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
        return new Argument(
            option.longestName(), String.join(", ", option.names()) + value, meaning);
      }
      return new Argument(argument.paramLabel(), argument.paramLabel(), meaning);
    }

    boolean isOption() {
      return name.startsWith("-");
    }

    boolean isWorthALink() {
      return Page.words(meaning)
          >= (isOption() ? MIN_SHARED_OPTION_WORDS : MIN_SHARED_PARAMETER_WORDS);
    }

    String item() {
      return Page.item(label, "", meaning);
    }
  }

  private final Page page =
      new Page(
          "Commands",
          "Every command takes `--help`, which may show more examples. A synopsis omits"
              + " optional options other than `--json`. Exit codes are listed with"
              + " the [errors](errors.md).");
  private final List<CommandLine> commands = new ArrayList<>();
  private final Map<List<Object>, CommandLine> firstSpellings = new HashMap<>();
  private final Map<Argument, String> sharedHeadings = new HashMap<>();
  private final List<Argument> common;

  private CommandReference(CommandLine byssus) {
    CommandSpec status = byssus.getSubcommands().get("status").getCommandSpec();
    common = COMMON_NAMES.stream().map(status::findOption).map(Argument::of).toList();
    children(byssus).forEach(this::collect);
    findSharedArguments();
  }

  static Page generate() {
    CommandLine byssus = byssus();
    return new CommandReference(byssus).write(byssus);
  }

  static CommandLine byssus() {
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
    return ByssusCommand.on(new Streams(InputStream.nullInputStream(), nowhere, nowhere, false));
  }

  /** The subcommands that the help lists. */
  static Stream<CommandLine> children(CommandLine command) {
    return command.getSubcommands().values().stream()
        .distinct()
        .filter(child -> !child.getCommandSpec().usageMessage().hidden())
        .filter(child -> !child.getCommandName().equals("help"));
  }

  private void collect(CommandLine command) {
    commands.add(command);
    if (firstSpellings.putIfAbsent(identity(command), command) == null) {
      children(command).forEach(this::collect);
    }
  }

  private static List<Object> identity(CommandLine command) {
    return List.of(command.getCommandSpec().userObject().getClass(), command.getCommandName());
  }

  private CommandLine firstSpelling(CommandLine command) {
    return firstSpellings.get(identity(command));
  }

  private void findSharedArguments() {
    Map<Argument, List<String>> users = new LinkedHashMap<>();
    for (CommandLine command : commands) {
      if (firstSpelling(command).equals(command)) {
        for (Argument argument : arguments(command)) {
          users
              .computeIfAbsent(argument, unused -> new ArrayList<>())
              .add(name(command).substring("byssus ".length()));
        }
      }
    }
    users.entrySet().removeIf(use -> use.getValue().size() < 2 || !use.getKey().isWorthALink());
    users.forEach(
        (argument, names) -> {
          boolean ambiguous =
              users.keySet().stream().filter(other -> other.label.equals(argument.label)).count()
                  > 1;
          String qualifier = ambiguous ? " (" + String.join(", ", names) + ")" : "";
          sharedHeadings.put(argument, Page.code(argument.label) + qualifier);
        });
  }

  /** The parameters and then the options that need an explanation under this command. */
  private List<Argument> arguments(CommandLine command) {
    return command.getCommandSpec().args().stream()
        .filter(CommandReference::isListed)
        .map(Argument::of)
        .filter(argument -> !common.contains(argument))
        .filter(argument -> !isSelfExplanatory(argument.label, argument.meaning))
        .sorted(Comparator.comparing(Argument::isOption))
        .toList();
  }

  /** Whether the meaning only restates the label, as "The name of the View." does for VIEW. */
  static boolean isSelfExplanatory(String label, String meaning) {
    return meaning.matches("(?i)The (name of the \\w*)?" + Pattern.quote(label) + "('s name)?\\.");
  }

  static boolean isListed(ArgSpec argument) {
    return !argument.hidden()
        && !(argument instanceof OptionSpec option && (option.usageHelp() || option.versionHelp()));
  }

  private Page write(CommandLine byssus) {
    page.paragraph(
        children(byssus)
            .map(command -> Page.link(command.getCommandName(), name(command)))
            .collect(joining(", ")));
    page.heading(2, COMMON_OPTIONS);
    page.paragraph(
        "Commands that call a cluster take these options; `--json` only if their synopsis has it.");
    page.list(common.stream().map(Argument::item).toList());
    commands.forEach(this::writeCommand);
    page.heading(2, "Shared arguments");
    page.paragraph("Each applies to the commands that link to it.");
    sharedHeadings.keySet().stream()
        .sorted(Comparator.comparing(Argument::name).thenComparing(sharedHeadings::get))
        .forEach(
            argument -> {
              page.heading(3, sharedHeadings.get(argument));
              page.paragraph(argument.meaning);
            });
    return page;
  }

  private void writeCommand(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    page.heading(name(command).split(" ", -1).length, name(command));
    if (!firstSpelling(command).equals(command)) {
      String first = name(firstSpelling(command));
      page.paragraph("The same as " + Page.link(Page.code(first), first) + ".");
      return;
    }
    page.paragraph(text(spec.usageMessage().description()));
    for (String alias : spec.aliases()) {
      page.paragraph("Also spelled " + Page.code(alias) + ".");
    }
    if (spec.subcommands().isEmpty()) {
      String json = spec.findOption("--json") == null ? "" : " [--json]";
      String synopsis = command.getHelp().synopsis(0).strip().replace(" [OPTIONS]", "");
      page.paragraph(Page.code(synopsis + json));
    }
    List<String> items = new ArrayList<>();
    List<String> links = new ArrayList<>();
    for (Argument argument : arguments(command)) {
      String heading = sharedHeadings.get(argument);
      if (heading == null) {
        items.add(argument.item());
      } else {
        links.add(Page.link(Page.code(argument.name), heading));
      }
    }
    if (!links.isEmpty()) {
      items.add("Shared: " + String.join(", ", links));
    }
    page.list(items);
    page.block(examples(spec));
  }

  /** The footer of the help, without its caption and the examples that restate the synopsis. */
  private static String examples(CommandSpec spec) {
    String footer = String.join("\n", spec.usageMessage().footer()).strip();
    String examples = footer.replaceFirst("^Examples?:\n", "");
    if (examples.equals(footer)) {
      return footer;
    }
    return examples
        .lines()
        .map(line -> line.replaceFirst("^ {2}", ""))
        .filter(line -> !PLAIN_EXAMPLE.matcher(line).matches())
        .collect(joining("\n"));
  }

  private static String name(CommandLine command) {
    return command.getCommandSpec().qualifiedName();
  }

  static String text(String[] lines) {
    String joined = String.join(" ", lines).replace("%n", " ").replace("%%", "%");
    // Defaults below the home directory would make the page depend on who generates it.
    return Page.plain(joined.replace(System.getProperty("user.home") + "/", "~/"));
  }
}
