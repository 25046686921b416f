package io.byssus.cli.core;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.clustermap.AtomicFile;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.config.HostPort;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The file of named contexts, in JSON. Every change replaces it atomically, with mode 0600. Methods
 * throw a {@link ByssusException} if the file cannot be used or a name is unknown.
 */
public final class ContextFile {
  /** The variable that names another file than {@code ~/.byssus/config}. */
  public static final String VARIABLE = "BYSSUS_CONFIG";

  private static final String CURRENT = "current";
  private static final String CONTEXTS = "contexts";

  private final Path file;

  /**
   * The content of the file at one time.
   *
   * @param current the name of the context that commands use by default
   */
  public record Content(SortedMap<String, ClusterContext> contexts, Optional<String> current) {}

  /** The file need not exist. */
  public ContextFile(Path file) {
    this.file = file.toAbsolutePath();
  }

  /** The file of the user who runs the command. */
  public static ContextFile ofUser() {
    return new ContextFile(
        variable(VARIABLE)
            .map(Path::of)
            .orElseGet(() -> Path.of(System.getProperty("user.home"), ".byssus", "config")));
  }

  /** A non-empty environment variable. A system property of the same name overrides it. */
  public static Optional<String> variable(String name) {
    return Optional.ofNullable(System.getProperty(name, System.getenv(name)))
        .filter(value -> !value.isEmpty());
  }

  /** Reads the file; without a file there are no contexts. */
  public Content read() {
    return content(tree());
  }

  /** Returns the context of a name. */
  public ClusterContext get(String name) {
    ObjectNode tree = tree();
    require(tree, name);
    return content(tree).contexts().get(name);
  }

  /** Adds or replaces a context. It becomes the current one if there is none. */
  public void put(String name, ClusterContext context) {
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "a context's name must have 1 to 63 letters, digits, '.', '_' or '-', and begin with a"
              + " letter or digit");
    }
    change(
        tree -> {
          ObjectNode entry = tree.withObjectProperty(CONTEXTS).putObject(name);
          context.addresses().forEach(entry.putArray("endpoints")::add);
          context.tls().ifPresent(tls -> entry.put("tls", tls));
          context.tokenFile().ifPresent(token -> entry.put("tokenFile", token.toString()));
          if (!tree.hasNonNull(CURRENT)) {
            tree.put(CURRENT, name);
          }
        });
  }

  /** Makes a context the current one. */
  public void use(String name) {
    change(tree -> require(tree, name).put(CURRENT, name));
  }

  /** Removes a context. If it was the current one, there is no current one afterwards. */
  public void remove(String name) {
    change(
        tree -> {
          require(tree, name).withObjectProperty(CONTEXTS).remove(name);
          if (tree.path(CURRENT).asText().equals(name)) {
            tree.remove(CURRENT);
          }
        });
  }

  private ObjectNode require(ObjectNode tree, String name) {
    if (!tree.path(CONTEXTS).has(name)) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "there is no context '" + name + "' in " + file + "; see 'byssus context list'");
    }
    return tree;
  }

  private ObjectNode tree() {
    try {
      // Creating the first mapper takes about 100 ms, so commands without a file avoid it.
      JsonNode tree =
          Files.exists(file) ? new JsonMapper().readTree(file.toFile()) : MissingNode.getInstance();
      if (tree.isMissingNode()) {
        return JsonNodeFactory.instance.objectNode();
      }
      if (tree instanceof ObjectNode object
          && (!tree.has(CONTEXTS) || tree.get(CONTEXTS).isObject())) {
        return object;
      }
      throw invalid("it does not contain contexts");
    } catch (JsonProcessingException e) {
      throw invalid("it is not valid JSON");
    } catch (IOException e) {
      throw invalid(e.getMessage());
    }
  }

  private Content content(ObjectNode tree) {
    SortedMap<String, ClusterContext> contexts = new TreeMap<>();
    for (Map.Entry<String, JsonNode> entry : tree.path(CONTEXTS).properties()) {
      List<Optional<HostPort>> endpoints = new ArrayList<>();
      entry.getValue().path("endpoints").forEach(e -> endpoints.add(HostPort.parse(e.asText())));
      if (endpoints.isEmpty()
          || !endpoints.stream().allMatch(e -> e.isPresent() && e.get().port() > 0)) {
        throw invalid("the endpoints of '" + entry.getKey() + "' must be a list of HOST:PORT");
      }
      contexts.put(
          entry.getKey(),
          new ClusterContext(
              endpoints.stream().map(Optional::get).toList(),
              text(entry.getValue(), "tls"),
              text(entry.getValue(), "tokenFile").map(Path::of)));
    }
    return new Content(contexts, text(tree, CURRENT));
  }

  private static Optional<String> text(JsonNode object, String field) {
    return object.hasNonNull(field) ? Optional.of(object.get(field).asText()) : Optional.empty();
  }

  private ByssusException invalid(String reason) {
    return new ByssusException(
        ErrorCode.INVALID_REQUEST,
        "cannot read the contexts in " + file + ": " + reason + "; repair or delete the file");
  }

  private void change(Consumer<ObjectNode> change) {
    try {
      Path target = Files.exists(file) ? file.toRealPath() : file;
      Files.createDirectories(target.getParent());
      try (FileChannel lock =
          FileChannel.open(
              Path.of(target + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        lock.lock();
        ObjectNode tree = tree();
        change.accept(tree);
        AtomicFile.write(
            target, (tree.toPrettyString() + "\n").getBytes(StandardCharsets.UTF_8), "rw-------");
      }
    } catch (IOException e) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "cannot write " + file + " (" + e + "); set " + VARIABLE + " to use another file",
          e);
    }
  }

  /** A path beside this file, for other state of the command line. */
  Path sibling(String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }
}
