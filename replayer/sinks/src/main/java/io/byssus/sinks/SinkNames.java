package io.byssus.sinks;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.keys.TableName;
import io.byssus.model.NamespaceNames;
import io.byssus.model.XxHash64;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * What everything is called that belongs to one generation of a sink.
 *
 * @param cluster the cluster's name
 * @param sink the sink's name
 * @param generation its number
 */
public record SinkNames(String cluster, String sink, int generation) {
  /** Of such names, no two are alike when their underscores are written as hyphens. */
  private static final Pattern PLAIN = Pattern.compile("[a-z0-9]+(_[a-z0-9]+)*");

  /** The names of a generation. */
  public static SinkNames of(RunnableGeneration generation, ReplayerContext context) {
    return new SinkNames(
        context.clusterName(), generation.definition().name(), generation.number());
  }

  /** The group in which all replayers carry its records. */
  public String group() {
    return cluster + ".sink." + sink + "." + generation;
  }

  /** The application that copies an input whose rows expire. */
  String expiry() {
    return group() + ".expiry";
  }

  /** The topic of the records that cannot be carried. */
  public String deadLetters() {
    return group() + ".dead-letters";
  }

  /**
   * What all of its namespaces begin with. The number comes first: after the name, that of a sink
   * called {@code a} would also be that of one called {@code a-1}.
   */
  String namespacePrefix() {
    return "_sink-" + generation + "-";
  }

  /** The namespace of a table: another one for each. */
  public String namespace(TableName table) {
    String name =
        namespacePrefix() + sink + "-" + plain(table.database()) + "--" + plain(table.table());
    boolean own =
        PLAIN.matcher(table.database()).matches() && PLAIN.matcher(table.table()).matches();
    if (own && NamespaceNames.problem(name).isEmpty()) {
      return name;
    }
    byte[] exact = (table.database() + "\0" + table.table()).getBytes(StandardCharsets.UTF_8);
    String hash = String.format("-%08x", (int) XxHash64.hash(exact, 0));
    int most = NamespaceNames.MOST_CHARACTERS - hash.length();
    return name.substring(0, Math.min(name.length(), most)) + hash;
  }

  private static String plain(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "-");
  }
}
