package io.byssus.systemtests.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.TextFormat;
import io.byssus.cli.core.ExitCodes;
import io.byssus.model.ErrorCode;
import io.byssus.proto.access.v1.AccessRule;
import io.byssus.proto.definitions.v1.PartStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The pages of RPCs and errors, from the comments of the {@code .proto} files. */
final class ProtocolPages {
  private static final String SOURCES = "proto/src/main/protobuf/byssus";
  private static final String COMMENT = "((?:^ *//.*\\n)*+)";
  private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");
  private static final Pattern SERVICE =
      Pattern.compile("(?m)" + COMMENT + "^service (\\w+) \\{((?s:.*?))^}");
  private static final Pattern RPC =
      Pattern.compile(
          "(?m)"
              + COMMENT
              + "^ *rpc (\\w+)\\((stream )?[\\w.]+\\)\\s+returns \\((stream )?"
              + "[^{]*\\{\\s*option \\(byssus.access.v1.access\\) = \\{([^}]*)");

  private ProtocolPages() {}

  static Page rpcs(Path root) throws IOException {
    Page page =
        new Page(
            "RPCs",
            "Every dispatcher serves these gRPC services. The `.proto` files, in `proto` of the"
                + " distribution and `proto/src/main/protobuf` of the sources, describe each field."
                + " If security is enforced, each call needs its listed"
                + " [permission](../operations/access.md#roles). A permission without a resource"
                + " applies to the definitions that the call affects or returns.");
    for (Path file : publicFiles(root.resolve(SOURCES))) {
      String source = Files.readString(file);
      String name = PACKAGE.matcher(source).results().findFirst().orElseThrow().group(1);
      for (MatchResult service : SERVICE.matcher(source).results().toList()) {
        page.heading(2, name + "." + service.group(2));
        page.paragraph(text(service.group(1)).replace(" Served by every dispatcher.", ""));
        addMethods(page, RPC.matcher(service.group(3)).results().toList());
      }
    }
    return page;
  }

  static Page errors(Path root) throws IOException {
    Page page =
        new Page(
            "Errors",
            "A failed call carries a `google.rpc.ErrorInfo` with the domain `byssus` and one of"
                + " these reasons. Names and numbers never change.");
    StringBuilder source = new StringBuilder();
    for (Path file : publicFiles(root.resolve(SOURCES).resolve("error"))) {
      source.append(Files.readString(file));
    }
    List<List<String>> rows = new ArrayList<>();
    for (ErrorCode code : ErrorCode.values()) {
      Matcher value = Pattern.compile("(?m)" + COMMENT + "^ *" + code + " = ").matcher(source);
      assertTrue(value.find(), code + " is not in the .proto file");
      rows.add(
          List.of(
              Page.code(code.name()),
              Integer.toString(code.number()),
              Page.code(code.status().name()),
              Integer.toString(ExitCodes.of(code)),
              text(value.group(1)).replaceFirst("^" + code.status() + "\\. ", "")));
    }
    page.table(List.of("reason", "number", "gRPC status", "exit code", "meaning"), rows);
    page.heading(2, "Exit codes");
    page.table(
        List.of("code", "meaning"),
        ExitCodes.help().entrySet().stream()
            .map(code -> List.of(code.getKey(), code.getValue()))
            .toList());
    return page;
  }

  static Page status(Path root) throws IOException {
    Page page =
        new Page(
            "Status of definitions",
            "`byssus describe`, the console and `GetDefinition` show each generation's components,"
                + " called parts. A part has a role, a state and optionally a reason. These codes"
                + " never change, so programs should read them instead of names and messages.");
    String source =
        Files.readString(root.resolve(SOURCES).resolve("definitions/v1/definitions.proto"));
    for (EnumDescriptor type : PartStatus.getDescriptor().getEnumTypes()) {
      List<String> items = new ArrayList<>();
      for (EnumValueDescriptor code : type.getValues().subList(1, type.getValues().size())) {
        Matcher value =
            Pattern.compile("(?m)" + COMMENT + "^ {4}" + code.getName() + " = ").matcher(source);
        assertTrue(value.find(), code + " is not in the .proto file");
        items.add(Page.item(code.getName(), "", text(value.group(1))));
      }
      page.heading(2, type.getName() + "s");
      page.list(items);
    }
    return page;
  }

  private static List<Path> publicFiles(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .filter(file -> file.toString().endsWith(".proto"))
          .filter(file -> !folder.relativize(file).startsWith("internal"))
          .sorted()
          .toList();
    }
  }

  /** States the most frequent permission once, and others beside their methods. */
  private static void addMethods(Page page, List<MatchResult> rpcs) {
    List<String> permissions = rpcs.stream().map(rpc -> permission(rpc.group(5))).toList();
    String usual =
        Collections.max(
            permissions, Comparator.comparingInt(p -> Collections.frequency(permissions, p)));
    boolean exceptions = !permissions.stream().allMatch(usual::equals);
    page.paragraph("Permission" + (exceptions ? ", unless stated: " : ": ") + usual + ".");
    List<String> items = new ArrayList<>();
    for (MatchResult rpc : rpcs) {
      String notes =
          Stream.of(streaming(rpc), permission(rpc.group(5)))
              .filter(note -> !note.isEmpty() && !note.equals(usual))
              .collect(Collectors.joining("; "));
      items.add(Page.item(rpc.group(2), notes, text(rpc.group(1))));
    }
    page.list(items);
  }

  private static String streaming(MatchResult rpc) {
    if (rpc.group(3) == null) {
      return rpc.group(4) == null ? "" : "server streaming";
    }
    return rpc.group(4) == null ? "client streaming" : "bidirectional streaming";
  }

  private static String permission(String option) {
    AccessRule rule;
    try {
      rule = TextFormat.parse(option, AccessRule.class);
    } catch (TextFormat.ParseException e) {
      throw new UncheckedIOException(e);
    }
    if (rule.getAuthenticated()) {
      return "any identity";
    }
    String level = rule.getLevel().name().toLowerCase(Locale.ROOT);
    if (rule.getResource().isEmpty()) {
      return Page.code(level);
    }
    return Page.code(
        level + " " + rule.getResource() + (rule.getResource().equals("cluster") ? "" : "/NAME"));
  }

  private static String text(String comment) {
    return Page.plain(comment.replaceAll("(?m)^ *//", ""));
  }
}
