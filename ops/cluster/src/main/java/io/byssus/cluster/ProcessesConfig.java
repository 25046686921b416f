package io.byssus.cluster;

import io.byssus.ports.FreePorts;
import io.byssus.runtime.SecurityMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Configuration of a temporary cluster of local processes.
 *
 * @param directory holds its configuration, data and logs; created if it is missing
 * @param main the main class that runs a role: it is given {@code ROLE --config FILE
 *     --exit-with-stdin}. It must be on the class path of this JVM
 * @param controlPlaneMembers 1, 3 or 5
 * @param servers 1 or more
 * @param dispatchers 1 or more
 * @param replayers 0 or more; they share the folders {@code plugins} and {@code secrets} in the
 *     directory
 * @param settings keys of the configuration file, by role, in addition to the required ones, such
 *     as {@code lease: 2s} of the control plane
 * @param properties system properties, by role
 * @param jvms the JVM, by role, if it differs from the default for short-lived processes
 * @param brokers 1, or 3 with a separate controller
 * @param advertisesOtherPorts whether nodes advertise ports on which they do not listen, so that a
 *     proxy must forward to each; see {@link ClusterProcesses#listenAddress}
 * @param classPath the nodes' initial class path, by default that of this JVM; see {@link
 *     ClusterProcesses#runFrom}
 * @param embedded whether the node with a name runs in this JVM instead of its own
 */
public record ProcessesConfig(
    Path directory,
    String main,
    int controlPlaneMembers,
    int servers,
    int dispatchers,
    int replayers,
    Map<NodeRole, Map<String, Object>> settings,
    Map<NodeRole, Map<String, String>> properties,
    Map<NodeRole, JvmShape> jvms,
    int brokers,
    boolean advertisesOtherPorts,
    String classPath,
    Predicate<String> embedded) {

  /** Checks the numbers. */
  public ProcessesConfig {
    if (controlPlaneMembers < 1 || controlPlaneMembers % 2 == 0 || controlPlaneMembers > 5) {
      throw new IllegalArgumentException(
          "controlPlaneMembers must be 1, 3 or 5, got " + controlPlaneMembers);
    }
    if (servers < 1 || dispatchers < 1) {
      throw new IllegalArgumentException("at least one server and one dispatcher are required");
    }
    if (replayers < 0) {
      throw new IllegalArgumentException("replayers must be at least 0, got " + replayers);
    }
    if (brokers != 1 && brokers != 3) {
      throw new IllegalArgumentException("brokers must be 1 or 3, got " + brokers);
    }
    settings = Map.copyOf(settings);
    properties = Map.copyOf(properties);
    jvms = Map.copyOf(jvms);
  }

  /** Returns the defaults: 3 control-plane members, 3 servers, 1 dispatcher and 1 broker. */
  public static ProcessesConfig usual(Path directory, String main) {
    String classPath = System.getProperty("java.class.path");
    return new ProcessesConfig(
        directory,
        main,
        3,
        3,
        1,
        0,
        Map.of(),
        Map.of(),
        Map.of(),
        1,
        false,
        classPath,
        node -> false);
  }

  /** Returns a copy with the given numbers of nodes. */
  public ProcessesConfig withNodes(int controlPlaneMembers, int servers, int dispatchers) {
    return copy(
        next -> {
          next.controlPlaneMembers = controlPlaneMembers;
          next.servers = servers;
          next.dispatchers = dispatchers;
        });
  }

  /** Returns a copy with the given number of replayers. */
  public ProcessesConfig withReplayers(int replayers) {
    return copy(next -> next.replayers = replayers);
  }

  /** Returns a copy with one more key in the configuration of a role. */
  public ProcessesConfig withSetting(NodeRole role, String key, Object value) {
    return copy(next -> next.settings = with(settings, role, key, value));
  }

  /**
   * Returns a copy with an object store for the control plane and the servers. There is none by
   * default, because earlier releases reject the setting.
   *
   * @param store the section {@code store} of their configuration, such as {@code url}
   */
  public ProcessesConfig withStore(Map<String, ?> store) {
    return withSetting(NodeRole.CONTROL_PLANE, "store", Map.copyOf(store))
        .withSetting(NodeRole.SERVER, "store", Map.copyOf(store));
  }

  /** Returns a copy with a directory as the object store; creates the directory. */
  public ProcessesConfig withStore(Path store) throws IOException {
    return withStore(Map.of("url", Files.createDirectories(store).toUri().toString()));
  }

  /** Returns a copy with the control plane's {@code backup-every} and {@code log-history}. */
  public ProcessesConfig withBackups(Duration every, Duration logHistory) {
    return withSetting(NodeRole.CONTROL_PLANE, "backup-every", NodeSettings.text(every))
        .withSetting(NodeRole.CONTROL_PLANE, "log-history", NodeSettings.text(logHistory));
  }

  /** Returns a copy with a security mode other than {@code OFF} for every node except Kafka. */
  public ProcessesConfig withSecurity(SecurityMode mode) {
    ProcessesConfig secured = this;
    for (NodeRole role : EnumSet.complementOf(EnumSet.of(NodeRole.KAFKA))) {
      secured = secured.withSetting(role, "security", Map.of("mode", mode.text()));
    }
    return secured;
  }

  /** Returns a copy with the HTTP port on every dispatcher. Earlier releases reject the setting. */
  public ProcessesConfig withHttp() {
    return withSetting(NodeRole.DISPATCHER, NodeSettings.HTTP, NodeSettings.OWN_ADDRESS);
  }

  /** Returns a copy with one more system property for the JVMs of a role. */
  public ProcessesConfig withProperty(NodeRole role, String key, String value) {
    return copy(next -> next.properties = with(properties, role, key, value));
  }

  /** Returns a copy with other JVM options for a role. */
  public ProcessesConfig withJvm(NodeRole role, JvmShape jvm) {
    return copy(next -> next.jvms = with(jvms, role, jvm));
  }

  /** Returns a copy whose nodes advertise the ports of proxies instead of their own. */
  public ProcessesConfig withOtherPortsAdvertised() {
    return copy(next -> next.advertisesOtherPorts = true);
  }

  /** Returns a copy with 3 Kafka brokers. */
  public ProcessesConfig withThreeBrokers() {
    return copy(next -> next.brokers = 3);
  }

  /** Returns a copy whose nodes first start from another build of Byssus. */
  public ProcessesConfig withClassPath(String classPath) {
    return copy(next -> next.classPath = classPath);
  }

  /**
   * Returns a copy in which the nodes of the given roles run in this JVM. They start in a fraction
   * of the time, but cannot be killed or suspended, and have no log file, JVM options or system
   * properties of their own.
   */
  public ProcessesConfig withEmbedded(NodeRole... roles) {
    return copy(next -> next.embedded = hasRole(Set.of(roles)));
  }

  /** Like {@link #withEmbedded} for all roles but the given ones. */
  public ProcessesConfig withEmbeddedExcept(NodeRole first, NodeRole... others) {
    return copy(next -> next.embedded = hasRole(EnumSet.of(first, others)).negate());
  }

  /** Embeds all nodes except the named ones, such as {@code server-2}. */
  public ProcessesConfig withEmbeddedExcept(String... nodes) {
    return copy(next -> next.embedded = Predicate.not(Set.of(nodes)::contains));
  }

  private static Predicate<String> hasRole(Set<NodeRole> roles) {
    return node -> roles.stream().map(NodeRole::command).anyMatch(node::startsWith);
  }

  /** Names the nodes and reserves their ports. */
  List<ClusterNode> place(FreePorts ports) throws IOException {
    List<ClusterNode> nodes = new ArrayList<>();
    for (NodeRole role : NodeRole.values()) {
      for (int number = 1; number <= count(role); number++) {
        boolean alone = role == NodeRole.KAFKA && brokers == 1;
        String name = alone ? role.command() : role.command() + "-" + number;
        ClusterNode node = ClusterNode.place(name, role, directory, ports);
        nodes.add(advertisesOtherPorts ? node.behindOtherPorts(ports) : node);
      }
    }
    return nodes;
  }

  JvmShape jvm(NodeRole role) {
    return jvms.getOrDefault(role, role.jvm());
  }

  String mainClass(NodeRole role) {
    return role == NodeRole.KAFKA ? "io.byssus.kafka.EmbeddedKafkaMain" : main;
  }

  int count(NodeRole role) {
    return switch (role) {
      case KAFKA -> brokers;
      case CONTROL_PLANE -> controlPlaneMembers;
      case SERVER -> servers;
      case DISPATCHER -> dispatchers;
      case REPLAYER -> replayers;
    };
  }

  private ProcessesConfig copy(Consumer<Builder> change) {
    Builder next = new Builder();
    change.accept(next);
    return new ProcessesConfig(
        directory,
        main,
        next.controlPlaneMembers,
        next.servers,
        next.dispatchers,
        next.replayers,
        next.settings,
        next.properties,
        next.jvms,
        next.brokers,
        next.advertisesOtherPorts,
        next.classPath,
        next.embedded);
  }

  private static <V> Map<NodeRole, Map<String, V>> with(
      Map<NodeRole, Map<String, V>> all, NodeRole role, String key, V value) {
    Map<String, V> ofRole = new LinkedHashMap<>(all.getOrDefault(role, Map.of()));
    ofRole.put(key, value);
    return with(all, role, Map.copyOf(ofRole));
  }

  private static <V> Map<NodeRole, V> with(Map<NodeRole, V> all, NodeRole role, V value) {
    Map<NodeRole, V> changed = new EnumMap<>(NodeRole.class);
    changed.putAll(all);
    changed.put(role, value);
    return changed;
  }

  /** The components that a copy may change, initially those of the enclosing configuration. */
  private final class Builder {
    int controlPlaneMembers = controlPlaneMembers();
    int servers = servers();
    int dispatchers = dispatchers();
    int replayers = replayers();
    Map<NodeRole, Map<String, Object>> settings = settings();
    Map<NodeRole, Map<String, String>> properties = properties();
    Map<NodeRole, JvmShape> jvms = jvms();
    int brokers = brokers();
    boolean advertisesOtherPorts = advertisesOtherPorts();
    String classPath = classPath();
    Predicate<String> embedded = embedded();
  }
}
