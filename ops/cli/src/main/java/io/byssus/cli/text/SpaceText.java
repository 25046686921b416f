package io.byssus.cli.text;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.client.space.NamespaceSpace;
import io.byssus.client.space.SpaceUsage;
import io.byssus.model.ByteCount;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;

/** Formats the disk space of namespaces. */
public final class SpaceText {
  private SpaceText() {}

  public static long total(List<NamespaceSpace> namespaces) {
    return namespaces.stream().mapToLong(NamespaceSpace::bytes).sum();
  }

  public static Table table(List<NamespaceSpace> namespaces) {
    Table table = new Table("NAMESPACE", ">ID", ">SIZE", "USE");
    namespaces.forEach(
        each -> table.row(each.name(), each.id(), ByteCount.show(each.bytes()), use(each)));
    return table;
  }

  /** One line for each server that was not measured completely. */
  public static Stream<String> problems(SpaceUsage usage) {
    return usage.servers().stream()
        .flatMap(server -> server.problem().map(why -> server.nodeId() + ": " + why).stream());
  }

  /** One line for each reason why a server does not free space now. */
  public static List<String> obstacles(SpaceUsage usage) {
    return usage.servers().stream()
        .flatMap(server -> server.obstacles().stream().map(why -> server.nodeId() + ": " + why))
        .toList();
  }

  private static String use(NamespaceSpace namespace) {
    String owner =
        namespace
            .ownerKind()
            .map(
                kind ->
                    "generation %d of %s %s"
                        .formatted(namespace.generation(), kind, namespace.owner()))
            .orElse("");
    String use =
        switch (namespace.use()) {
          case ACTIVE -> owner.isEmpty() ? "in use" : owner;
          case LOADING -> "load of " + namespace.owner();
          case DELETED -> "deleted";
          case PREVIOUS_TABLE -> "previous table of " + namespace.owner();
          case KEPT_GENERATION -> "earlier " + owner;
          case REMOVING -> "being removed";
          case UNKNOWN -> "unknown";
        };
    return use
        + namespace
            .keptUntil()
            .map(until -> ", kept until " + until.truncatedTo(ChronoUnit.SECONDS))
            .orElse("")
        + namespace.obstacle().map(why -> " (" + why + ")").orElse("");
  }

  public static ObjectNode json(NamespaceSpace namespace) {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("name", namespace.name())
            .put("id", namespace.id())
            .put("use", namespace.use().name())
            .put("bytes", namespace.bytes())
            .put("owner", namespace.owner())
            .put("purgeable", namespace.purgeable());
    namespace
        .ownerKind()
        .ifPresent(kind -> json.put("ownerKind", kind).put("generation", namespace.generation()));
    namespace.keptUntil().ifPresent(until -> json.put("keptUntil", until.toString()));
    namespace.obstacle().ifPresent(why -> json.put("obstacle", why));
    return json;
  }
}
