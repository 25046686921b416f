package io.byssus.cli.definitions;

import picocli.CommandLine.Parameters;

/** The optional kind and name of a definition; each is null if it is not given. */
final class OptionalNameArguments {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "KIND",
      converter = KindText.class,
      completionCandidates = KindText.Names.class,
      description = KindText.HELP)
  String kind;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NAME",
      description = "The definition's name.")
  String name;
}
