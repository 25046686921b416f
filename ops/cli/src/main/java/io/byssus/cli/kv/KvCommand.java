package io.byssus.cli.kv;

import picocli.CommandLine.Command;

/** {@code byssus kv}: reads and writes records. */
@Command(
    name = "kv",
    description = "Reads and writes records.",
    footer = {
      "",
      "A record's KEY is written PARTITION or PARTITION/SORT. The first slash separates the two.",
      "The partition key determines the shard. Records with the same partition key"
          + " are ordered",
      "bytewise by sort key and can be scanned.",
      "",
      "Keys, prefixes and ranges can contain any bytes, using these escapes:",
      "  \\0        one zero byte; digits that follow are literal, so '\\042' is a zero byte and"
          + " then 42",
      "  \\xHH      the byte with these two hexadecimal digits",
      "  \\t \\n \\r  tab, line feed, carriage return",
      "  \\\\        a backslash",
      "  \\/        a slash in a partition key",
      "All other characters are literal UTF-8. Keys are printed in this form and"
          + " can be pasted back.",
      "Put keys in single quotes, so that the shell preserves the backslashes; put"
          + " -- before a",
      "key that starts with a dash.",
      "",
      "Examples:",
      "  byssus kv put places 'NL/Amsterdam\\00002759794' '{\"population\": 741636}'",
      "  byssus kv get places 'NL/Amsterdam\\00002759794'",
      "  byssus kv scan places NL --prefix Amst"
    },
    subcommands = {
      KvPutCommand.class,
      KvGetCommand.class,
      KvMgetCommand.class,
      KvScanCommand.class,
      KvVersionsCommand.class,
      KvTailCommand.class,
      KvIncrCommand.class,
      KvDeleteCommand.class
    })
public final class KvCommand {}
