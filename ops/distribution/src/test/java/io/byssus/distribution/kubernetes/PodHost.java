package io.byssus.distribution.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.cluster.ChildProcess;
import io.byssus.testkit.S3Process;
import io.byssus.testkit.TestJvm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Runs the pods of a rendered chart as processes, in place of a kubelet and the cluster's DNS.
 *
 * <p>Each pod has its own loopback address. Its volumes are directories, whose paths replace the
 * mount paths in its command and configuration file. All names are resolved from a hosts file.
 */
final class PodHost implements AutoCloseable {
  /** With the chart's fixed ports, all pods need different addresses. */
  private static final List<Integer> PORTS =
      List.of(7400, 7401, 7402, 7403, 7404, 7405, 9400, 9401, 9402, 9404);

  private static final String QUICK_START = String.join(" ", TestJvm.flags());

  private final Path directory;
  private final Path image;
  private final Map<String, Path> secrets;
  private final Map<String, Pod> pods = new LinkedHashMap<>();
  private final Map<String, String> names = new TreeMap<>(Map.of("localhost", "127.0.0.1"));
  private List<JsonNode> objects = List.of();
  private int lastAddress = 1;

  /** A pod's process, and the template from which it was started. */
  record Pod(String name, String address, JsonNode workload, ChildProcess process) {
    JsonNode container() {
      return workload.at("/spec/template/spec/containers/0");
    }

    /** Its volumes and claim templates, by name. */
    Map<String, JsonNode> volumes() {
      Map<String, JsonNode> volumes = new HashMap<>();
      JsonNode spec = workload.get("spec");
      spec.at("/template/spec/volumes")
          .forEach(each -> volumes.put(each.get("name").asText(), each));
      spec.path("volumeClaimTemplates")
          .forEach(claim -> volumes.put(claim.at("/metadata/name").asText(), claim));
      return volumes;
    }

    int port(String portName) {
      for (JsonNode port : container().get("ports")) {
        if (port.get("name").asText().equals(portName)) {
          return port.get("containerPort").asInt();
        }
      }
      throw new AssertionError(name + " has no port " + portName);
    }
  }

  /**
   * @param image the directory with the image's files
   * @param secrets the directory with the keys of each Secret, by name
   */
  PodHost(Path directory, Path image, Map<String, Path> secrets) throws IOException {
    this.directory = Files.createDirectories(directory);
    this.image = image;
    this.secrets = secrets;
    // A kubelet puts the pod's own host name into /etc/hosts.
    name(Files.readString(Path.of("/proc/sys/kernel/hostname")).strip(), "127.0.0.1");
  }

  /** Sets the objects from which pods are started from now on. */
  void apply(List<JsonNode> rendered) {
    objects = rendered;
  }

  /** A loopback address on which the chart's ports are free. */
  String newAddress() throws IOException {
    while (++lastAddress < 255) {
      InetAddress address = InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) lastAddress});
      if (PORTS.stream().allMatch(port -> isFree(address, port))) {
        return address.getHostAddress();
      }
    }
    throw new IOException("the ports " + PORTS + " are in use on every address in 127.0.0.0/24");
  }

  private static boolean isFree(InetAddress address, int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(address, port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  Pod pod(String name) {
    return pods.get(name);
  }

  /** The running pods, except those of Jobs. */
  List<Pod> nodes() {
    return pods.values().stream()
        .filter(pod -> pod.process().isAlive() && pod.container().has("ports"))
        .toList();
  }

  /** The directory of a pod's volume, which survives a restart. */
  Path volume(String pod, String volume) {
    return directory.resolve(pod).resolve(volume);
  }

  /** The workload whose name is the pod's name without its last part. */
  static JsonNode workload(List<JsonNode> objects, String kind, String pod) {
    String owner = pod.replaceFirst("-[^-]+$", "") + (kind.equals("Job") ? "-.*" : "");
    return Workspace.find(objects, kind, owner);
  }

  /** Starts a pod of its {@link #workload}. */
  Pod start(String kind, String name, String address) throws IOException {
    Path home = Files.createDirectories(directory.resolve(name));
    Pod pod =
        new Pod(
            name,
            address,
            workload(objects, kind, name),
            new ChildProcess(name, home.resolve("output.log")));
    Map<String, Path> mounts = mount(pod);
    List<String> command = new ArrayList<>(List.of("env"));
    pod.container().get("command").forEach(word -> command.add(word.asText()));
    pod.container().get("args").forEach(word -> command.add(translate(word.asText(), mounts)));
    if (!kind.equals("Job")) {
      command.add("--exit-with-stdin");
    }
    Map<String, String> environment = variables(pod, secrets);
    environment.put("PATH", image + ":" + System.getenv("PATH"));
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("BYSSUS_CLASS_DATA", "never");
    environment.put("HOME", mounts.get("/tmp").toString());
    environment.merge(
        "BYSSUS_JAVA_OPTS",
        "%s -Djdk.net.hosts.file=%s -Djava.io.tmpdir=%s %s"
            .formatted(
                QUICK_START, directory.resolve("hosts"), mounts.get("/tmp"), S3Process.CLIENT_FLAG),
        (own, more) -> own + " " + more);
    assertTrue(!pods.containsKey(name) || !pod(name).process().isAlive(), name + " is running");
    pods.put(name, pod);
    pod.process().start(command, environment);
    return pod;
  }

  private Map<String, Path> mount(Pod pod) throws IOException {
    Map<String, Path> mounts = new HashMap<>();
    Map<Path, JsonNode> files = new HashMap<>();
    for (JsonNode mount : pod.container().get("volumeMounts")) {
      String name = mount.get("name").asText();
      JsonNode volume = pod.volumes().get(name);
      Path path =
          volume.has("secret")
              ? secret(secrets, volume.at("/secret/secretName").asText())
              : Files.createDirectories(volume(pod.name(), name));
      mounts.put(mount.get("mountPath").asText(), path);
      if (volume.has("configMap")) {
        Workspace.find(objects, "ConfigMap", volume.at("/configMap/name").asText())
            .get("data")
            .properties()
            .forEach(file -> files.put(path.resolve(file.getKey()), file.getValue()));
      }
    }
    for (var file : files.entrySet()) {
      Files.writeString(file.getKey(), translate(file.getValue().asText(), mounts));
    }
    return mounts;
  }

  private static String translate(String text, Map<String, Path> mounts) {
    String translated = text;
    for (var mount : mounts.entrySet()) {
      // The directories themselves may be in /tmp.
      if (!mount.getKey().equals("/tmp")) {
        translated = translated.replace(mount.getKey(), mount.getValue().toString());
      }
    }
    assertTrue(!translated.matches("(?s).*/(etc|var/lib)/byssus.*"), "unmounted: " + translated);
    return translated;
  }

  private static Path secret(Map<String, Path> secrets, String name) {
    assertTrue(secrets.containsKey(name), "there is no Secret " + name);
    return secrets.get(name);
  }

  static Map<String, String> variables(Pod pod, Map<String, Path> secrets) throws IOException {
    Map<String, String> fields =
        Map.of(
            "metadata.name",
            pod.name(),
            "status.podIP",
            pod.address(),
            "status.hostIP",
            "127.0.0.1",
            "metadata.labels['topology.kubernetes.io/zone']",
            pod.name().endsWith("0") ? "a" : "");
    Map<String, String> variables = new HashMap<>();
    for (JsonNode variable : pod.container().path("env")) {
      JsonNode key = variable.at("/valueFrom/secretKeyRef");
      String value =
          variable.has("value")
              ? variable.get("value").asText()
              : key.isMissingNode()
                  ? fields.get(variable.at("/valueFrom/fieldRef/fieldPath").asText())
                  : Files.readString(
                      secret(secrets, key.get("name").asText()).resolve(key.get("key").asText()));
      variables.put(variable.get("name").asText(), value);
    }
    return variables;
  }

  /** Gives the Services and their running pods the names that the cluster's DNS would give them. */
  void publishNames() throws IOException {
    for (JsonNode service : objects) {
      if (service.get("kind").asText().equals("Service")) {
        String name = service.at("/metadata/name").asText();
        String host = name + "." + service.at("/metadata/namespace").asText() + ".svc";
        Set<Map.Entry<String, JsonNode>> selector = service.at("/spec/selector").properties();
        for (Pod pod : nodes()) {
          JsonNode spec = pod.workload().get("spec");
          if (spec.at("/template/metadata/labels").properties().containsAll(selector)) {
            boolean named = spec.path("serviceName").asText().equals(name);
            names.put(named ? pod.name() + "." + host : host, pod.address());
          }
        }
      }
    }
    writeNames();
  }

  void name(String host, String address) throws IOException {
    names.put(host, address);
    writeNames();
  }

  private void writeNames() throws IOException {
    String lines =
        names.entrySet().stream()
            .map(name -> name.getValue() + " " + name.getKey() + "\n")
            .collect(Collectors.joining());
    Files.move(
        Files.writeString(directory.resolve("hosts.new"), lines),
        directory.resolve("hosts"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  /** The end of every pod's output, for a failure's message. */
  String logs() {
    return pods.values().stream()
        .map(pod -> "\n--- " + pod.name() + "\n" + pod.process().logTail(8))
        .collect(Collectors.joining());
  }

  @Override
  public void close() {
    for (Pod pod : pods.values()) {
      // The process of a Job is a shell.
      List<ProcessHandle> children =
          pod.process().isAlive()
              ? ProcessHandle.of(pod.process().pid()).stream()
                  .flatMap(ProcessHandle::descendants)
                  .toList()
              : List.of();
      pod.process().kill();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
