package io.byssus.cli.definitions;

import picocli.CommandLine.Parameters;

/** The definition that a command is about. */
final class DefinitionNameArguments {
  @Parameters(
      index = "0",
      paramLabel = "KIND",
      converter = KindText.class,
      completionCandidates = KindText.Names.class,
      description = KindText.HELP)
  private String kind;

  @Parameters(index = "1", paramLabel = "NAME", description = "The definition's name.")
  private String name;

  String kind() {
    return kind;
  }

  String name() {
    return name;
  }
}
