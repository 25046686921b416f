package io.byssus.cli;

import io.byssus.cli.access.AccessCommand;
import io.byssus.cli.access.TokenCommand;
import io.byssus.cli.access.WhoAmICommand;
import io.byssus.cli.admin.AdminCommand;
import io.byssus.cli.admin.AdminStatusCommand;
import io.byssus.cli.backup.BackupCommand;
import io.byssus.cli.certs.CertsCommand;
import io.byssus.cli.changes.ChangesCommand;
import io.byssus.cli.changes.ChangesDeadLettersCommand;
import io.byssus.cli.contexts.ContextCommand;
import io.byssus.cli.contexts.LoginCommand;
import io.byssus.cli.core.CommandPlugin;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Failures;
import io.byssus.cli.core.Streams;
import io.byssus.cli.core.Subcommand;
import io.byssus.cli.definitions.ApplyCommand;
import io.byssus.cli.definitions.DeleteCommand;
import io.byssus.cli.definitions.DescribeCommand;
import io.byssus.cli.definitions.DiffCommand;
import io.byssus.cli.definitions.GetCommand;
import io.byssus.cli.definitions.PauseCommand;
import io.byssus.cli.definitions.ResumeCommand;
import io.byssus.cli.definitions.RollbackCommand;
import io.byssus.cli.definitions.SchemaCommand;
import io.byssus.cli.kv.KvCommand;
import io.byssus.cli.mq.MqCommand;
import io.byssus.cli.namespaces.NamespacesCommand;
import io.byssus.cli.operations.OperationsCommand;
import io.byssus.cli.roles.LocalCommand;
import io.byssus.cli.roles.RoleCommand;
import io.byssus.cli.signals.SignalsCommand;
import io.byssus.cli.suggest.SuggestCommand;
import io.byssus.cli.transfer.ExportCommand;
import io.byssus.cli.transfer.ImportCommand;
import io.byssus.cli.views.ViewsCommand;
import io.byssus.controlplane.node.ControlPlaneMain;
import io.byssus.dispatcher.DispatcherMain;
import io.byssus.replayer.ReplayerMain;
import io.byssus.server.ServerMain;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The tree of commands. */
@Command(
    name = "byssus",
    description = "A key-value store for derived data, on a Kafka log.",
    commandListHeading = "%nEveryday commands:%n",
    footerHeading = "%n",
    footer = "'byssus help COMMAND' explains a command; 'byssus help help' lists exit codes.")
public final class ByssusCommand {
  private ByssusCommand() {}

  /** The command line with all its commands, on these streams. */
  public static CommandLine on(Streams streams) {
    CommandLine byssus = new CommandLine(new ByssusCommand());
    clientCommands().forEach(byssus::addSubcommand);
    pluginCommands().forEach(byssus::addSubcommand);
    roles().forEach((name, role) -> byssus.addSubcommand(name, role.get()));
    var help = new CommandLine(new HelpCommand());
    help.getCommandSpec()
        .usageMessage()
        .exitCodeListHeading("%nExit codes of all commands:%n")
        .exitCodeList(ExitCodes.help());
    byssus.addSubcommand(new CompletionCommand()).addSubcommand(help);
    return configure(byssus, streams);
  }

  /** Runs a command line. Builds only the command that it names, since building all is slow. */
  public static int execute(Streams streams, String... arguments) {
    String name = arguments.length == 0 ? "" : arguments[0];
    Supplier<CommandLine> role = roles().get(name);
    Object named = role == null ? clientCommands().get(name) : role.get();
    if (named == null) {
      named =
          pluginCommands().stream()
              .filter(
                  command -> command.getClass().getAnnotation(Command.class).name().equals(name))
              .findFirst()
              .orElse(null);
    }
    if (named == null) {
      return on(streams).execute(arguments);
    }
    CommandLine byssus = new CommandLine(new ByssusCommand()).addSubcommand(name, named);
    return configure(byssus, streams).execute(arguments);
  }

  private static List<Object> pluginCommands() {
    return ServiceLoader.load(CommandPlugin.class).stream()
        .sorted(Comparator.comparing(provider -> provider.type().getName()))
        .map(provider -> provider.get().command())
        .toList();
  }

  private static Map<String, Supplier<CommandLine>> roles() {
    Map<String, Supplier<CommandLine>> roles = new LinkedHashMap<>();
    roles.put("control-plane", () -> role("a control-plane member", ControlPlaneMain::run));
    roles.put("server", () -> role("a server", ServerMain::run));
    roles.put("dispatcher", () -> role("a dispatcher", DispatcherMain::run));
    roles.put(
        "replayer", () -> role("a replayer, which computes derived data,", ReplayerMain::run));
    return roles;
  }

  private static Map<String, Class<?>> clientCommands() {
    Map<String, Class<?>> commands = new LinkedHashMap<>();
    commands.put("local", LocalCommand.class);
    commands.put("status", AdminStatusCommand.class);
    commands.put("namespaces", NamespacesCommand.class);
    commands.put("kv", KvCommand.class);
    commands.put("changes", ChangesCommand.class);
    commands.put("signals", SignalsCommand.class);
    commands.put("mq", MqCommand.class);
    commands.put("views", ViewsCommand.class);
    commands.put("export", ExportCommand.class);
    commands.put("import", ImportCommand.class);
    commands.put("suggest", SuggestCommand.class);
    commands.put("apply", ApplyCommand.class);
    commands.put("get", GetCommand.class);
    commands.put("describe", DescribeCommand.class);
    commands.put("diff", DiffCommand.class);
    commands.put("delete", DeleteCommand.class);
    commands.put("pause", PauseCommand.class);
    commands.put("resume", ResumeCommand.class);
    commands.put("rollback", RollbackCommand.class);
    commands.put("dead-letters", ChangesDeadLettersCommand.class);
    commands.put("schema", SchemaCommand.class);
    commands.put("protos", ProtosCommand.class);
    commands.put("backup", BackupCommand.class);
    commands.put("operations", OperationsCommand.class);
    commands.put("access", AccessCommand.class);
    commands.put("token", TokenCommand.class);
    commands.put("login", LoginCommand.class);
    commands.put("whoami", WhoAmICommand.class);
    commands.put("admin", AdminCommand.class);
    commands.put("certs", CertsCommand.class);
    commands.put("context", ContextCommand.class);
    commands.put("version", VersionCommand.class);
    return commands;
  }

  private static CommandLine configure(CommandLine byssus, Streams streams) {
    CommandSpec top = byssus.getCommandSpec();
    var sections = top.usageMessage().sectionMap();
    sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroups::render);
    sections.remove(UsageMessageSpec.SECTION_KEY_OPTION_LIST);
    everyCommand(byssus);
    return byssus
        .setOut(new PrintWriter(streams.out(), true))
        .setErr(new PrintWriter(streams.err(), true))
        .setExecutionStrategy(Subcommand.executionOn(streams))
        .setExecutionExceptionHandler(new Failures(streams))
        .setParameterExceptionHandler(new UsageErrors())
        .setExpandAtFiles(false)
        .setUsageHelpWidth(100);
  }

  private static CommandLine role(String what, RoleCommand.Role role) {
    CommandLine command = new CommandLine(new RoleCommand(role));
    command
        .getCommandSpec()
        .usageMessage()
        .description(
            "Runs " + what + " until SIGTERM, using your Kafka cluster.",
            "If the configuration is invalid, lists all problems and exits with code 2.");
    return command;
  }

  private static void everyCommand(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    if (spec.optionsMap().containsKey("--version")) {
      // Of a record, where a record is written.
      spec.addOption(
          OptionSpec.builder("-h", "--help")
              .usageHelp(true)
              .description("Show this help message and exit.")
              .build());
    } else {
      spec.mixinStandardHelpOptions(true);
      spec.versionProvider(new ByssusVersion());
    }
    spec.usageMessage().customSynopsis(synopsis(spec));
    // An alias lists its command a second time.
    command.getSubcommands().values().stream().distinct().forEach(ByssusCommand::everyCommand);
  }

  /** On one line: what must be given, while the options are listed below. */
  private static String synopsis(CommandSpec spec) {
    if (!spec.subcommands().isEmpty()) {
      return spec.qualifiedName() + " COMMAND";
    }
    String required =
        spec.options().stream()
            // In a group they are required only where the group is used.
            .filter(option -> option.required() && option.group() == null)
            .map(option -> " " + option.longestName() + "=" + option.paramLabel())
            .collect(Collectors.joining());
    return new Help(spec, Help.defaultColorScheme(Help.Ansi.OFF))
        .abbreviatedSynopsis()
        .strip()
        .replace(" [OPTIONS]", required + " [OPTIONS]");
  }
}
