package io.byssus.cli;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Help;

/**
 * Lists the top-level commands on one screen: the everyday ones with a summary, then the others.
 */
final class CommandGroups {
  private static final List<String> EVERYDAY =
      List.of(
          "local       Run a cluster on this machine; --sample adds a database",
          "status      Show the health of the cluster",
          "namespaces  Create and list namespaces, the key-value tables",
          "kv          Read and write records",
          "suggest     Print definitions for your database",
          "apply       Create or change definitions",
          "get         List definitions",
          "describe    Show the progress and problems of a definition",
          "views       Read the documents of views",
          "signals     Read the results computed from events");

  private static final List<List<String>> GROUPS =
      List.of(
          List.of("Data", "import", "export", "changes", "dead-letters", "mq"),
          List.of("Definitions", "diff", "pause", "resume", "rollback", "delete", "schema"),
          List.of("Access", "login", "whoami", "token", "access", "certs", "context"),
          List.of("Operations", "admin", "backup", "operations"),
          List.of("Processes", "control-plane", "server", "dispatcher", "replayer"));

  private CommandGroups() {}

  /** Commands that no group names, such as those of plug-ins, come last. */
  static String render(Help help) {
    Set<String> others = new LinkedHashSet<>(help.subcommands().keySet());
    var text = new StringBuilder();
    for (String line : EVERYDAY) {
      others.remove(line.substring(0, line.indexOf(' ')));
      text.append("  %s%n".formatted(line));
    }
    text.append("%nMore commands:%n".formatted());
    for (List<String> group : GROUPS) {
      List<String> names = group.subList(1, group.size());
      names.forEach(others::remove);
      text.append(row(group.get(0), names));
    }
    return text + row("Other", others);
  }

  private static String row(String title, Collection<String> names) {
    return "  %-13s%s%n".formatted(title + ":", String.join(", ", names));
  }
}
