package io.byssus.distribution.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.cluster.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Runs the pods of a rendered chart as containers of the image, with the user, command, variables
 * and volumes of their templates. Volumes get the owners and modes that a kubelet gives them. All
 * pods share one loopback address, so a role can have only one.
 */
final class ContainerHost implements AutoCloseable {
  private final Buildah buildah;
  private final Path directory;
  private final List<JsonNode> objects;
  private final Map<String, Path> secrets;
  private final Map<String, Container> containers = new LinkedHashMap<>();

  /** A container, and the beginning of the command line that runs a program in it. */
  private record Container(PodHost.Pod pod, List<String> run) {}

  /** {@code secrets} has the directory with the keys of each Secret, by name. */
  ContainerHost(Buildah buildah, Path directory, List<JsonNode> objects, Map<String, Path> secrets)
      throws IOException {
    this.buildah = buildah;
    this.directory = Files.createDirectories(directory);
    this.objects = objects;
    this.secrets = secrets;
    var hosts = new StringBuilder("127.0.0.1 localhost\n");
    for (JsonNode object : objects) {
      if (object.get("kind").asText().equals("Service")) {
        String name = object.at("/metadata/name").asText();
        String host = name + "." + object.at("/metadata/namespace").asText() + ".svc";
        hosts.append("127.0.0.1 %1$s %2$s-0.%1$s %2$s-0 %2$s-a\n".formatted(host, name));
      }
    }
    Files.writeString(directory.resolve("hosts"), hosts);
  }

  /** Starts a pod in a new container. A pod that has run before keeps only its claims. */
  ChildProcess start(String kind, String name) throws IOException, InterruptedException {
    var process = new ChildProcess(name, directory.resolve(name + ".log"));
    var pod = new PodHost.Pod(name, "127.0.0.1", PodHost.workload(objects, kind, name), process);
    String image = pod.container().get("image").asText();
    String container = buildah.run(buildah.command("from", "--pull-never", image));
    JsonNode security = pod.workload().at("/spec/template/spec/securityContext");
    List<String> run = buildah.command("run", "--isolation=chroot", "--cap-drop=ALL", "--no-hosts");
    run.add("--user=" + security.get("runAsUser") + ":" + security.get("runAsGroup"));
    run.add("--hostname=" + name);
    run.add("--volume=" + directory.resolve("hosts") + ":/etc/hosts:ro");
    PodHost.variables(pod, secrets).forEach((key, value) -> run.add("--env=" + key + "=" + value));
    for (JsonNode mount : pod.container().get("volumeMounts")) {
      Path source = volume(pod, container, mount.get("name").asText(), security.get("fsGroup"));
      String mode = mount.path("readOnly").asBoolean() ? "ro" : "rw";
      run.add("--volume=" + source + ":" + mount.get("mountPath").asText() + ":" + mode);
    }
    run.addAll(List.of(container, "--"));
    containers.put(name, new Container(pod, List.copyOf(run)));
    pod.container().get("command").forEach(word -> run.add(word.asText()));
    pod.container().get("args").forEach(word -> run.add(word.asText()));
    process.start(run, Map.of());
    return process;
  }

  private Path volume(PodHost.Pod pod, String container, String name, JsonNode group)
      throws IOException, InterruptedException {
    JsonNode volume = pod.volumes().get(name);
    boolean claimed = volume.has("persistentVolumeClaim");
    String owner = claimed ? "claims" : volume.has("spec") ? pod.name() : container;
    Path path = directory.resolve(owner).resolve(name);
    if (Files.exists(path)) {
      return path;
    }
    Files.createDirectories(path);
    String script = "chmod 2775 \"$0\"";
    if (volume.has("emptyDir")) {
      script = "chmod 2777 \"$0\"";
    } else if (volume.has("secret")) {
      Path keys = secrets.get(volume.at("/secret/secretName").asText());
      int mode = volume.at("/secret/defaultMode").asInt();
      script = "cp '%s'/* \"$0\" && chmod %o \"$0\"/*".formatted(keys, mode);
    } else if (volume.has("configMap")) {
      JsonNode map = Workspace.find(objects, "ConfigMap", volume.at("/configMap/name").asText());
      for (var file : map.get("data").properties()) {
        Files.writeString(path.resolve(file.getKey()), file.getValue().asText());
      }
      script = "chmod 644 \"$0\"/*";
    }
    script = "chmod 755 \"$0\" && " + script + " && chgrp -R " + group + " \"$0\"";
    buildah.run(List.of("sh", "-c", script, path.toString()));
    return path;
  }

  /** The command line that runs a program in a pod's container, as {@code kubectl exec} does. */
  List<String> exec(String pod, String words) {
    List<String> command = new ArrayList<>(containers.get(pod).run());
    command.addAll(List.of(words.split(" ", -1)));
    return command;
  }

  ChildProcess process(String pod) {
    return containers.get(pod).pod().process();
  }

  /** The JVM of a running pod. */
  ProcessHandle jvm(String pod) {
    return ProcessHandle.of(process(pod).pid()).stream()
        .flatMap(ProcessHandle::descendants)
        .filter(child -> child.info().command().orElse("").endsWith("/java"))
        .findAny()
        .orElseThrow(() -> new AssertionError(pod + " has no JVM" + logs()));
  }

  /** The files of a user outside a pod's volumes, which a read-only root would have refused. */
  String filesOutsideVolumes(String pod, int user) throws IOException, InterruptedException {
    List<String> run = containers.get(pod).run();
    String root = buildah.run(buildah.command("mount", run.get(run.size() - 2)));
    return buildah.run(buildah.inside(List.of("find", root, "-xdev", "-uid", "" + user)));
  }

  /** The end of every pod's output, for a failure's message. */
  String logs() {
    return containers.keySet().stream()
        .map(pod -> "\n--- " + pod + "\n" + process(pod).logTail(8))
        .collect(Collectors.joining());
  }

  @Override
  public void close() {
    containers.keySet().stream()
        .map(this::process)
        .filter(ChildProcess::isAlive)
        .forEach(process -> ProcessHandle.of(process.pid()).ifPresent(Buildah::kill));
  }
}
