package io.byssus.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.DefinitionSchema;
import io.byssus.dispatcher.DispatcherConfig;
import io.byssus.dispatcher.DispatcherMain;
import io.byssus.runtime.ProcessConfig;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.kafka.KafkaClients;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A dispatcher has every family on its class path, but loads none of their engines. */
@Tag("slow")
class DispatcherClassesTest {
  private static final List<String> ENGINES =
      List.of(
          "org.apache.kafka.streams.", "org.apache.kafka.connect.", "io.debezium.", "org.rocksdb.");

  /** Records the name of every class that it loads. */
  private static final class RecordingLoader extends URLClassLoader {
    private final Set<String> loaded = ConcurrentHashMap.newKeySet();

    RecordingLoader(URL[] classPath) {
      super(classPath, ClassLoader.getPlatformClassLoader());
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      loaded.add(name);
      return super.findClass(name);
    }
  }

  /** Runs in the recording loader: starts a dispatcher, and reads a spec of every kind. */
  public static final class Start implements Callable<Set<String>> {
    @Override
    public Set<String> call() throws IOException {
      var anyPort = new HostPort("127.0.0.1", 0);
      // The peers are a socket of this test that never responds. A dispatcher starts without them.
      try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
        HostPort peer = anyPort.withPort(silent.getLocalPort());
        var process = new ProcessConfig(anyPort, anyPort, anyPort, Optional.empty());
        DispatcherMain.start(
                new DispatcherConfig(
                    "d",
                    Map.of(),
                    process,
                    List.of(peer),
                    new KafkaClients(peer.toString()),
                    Optional.empty(),
                    Duration.ofSeconds(60),
                    10_000,
                    "",
                    Optional.empty()))
            .close();
      }
      DefinitionSchema.ofAll();
      return DefinitionKinds.byName().keySet();
    }
  }

  @Test
  void servicesAndKindsAreLoadedWithoutAStreamEngine() throws Exception {
    List<URL> classPath = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      classPath.add(Path.of(entry).toUri().toURL());
    }
    // Not closed: threads of gRPC and Netty still load classes while they end.
    var loader = new RecordingLoader(classPath.toArray(URL[]::new));
    var start =
        (Callable<?>) loader.loadClass(Start.class.getName()).getConstructor().newInstance();

    assertEquals(
        Set.of(
            "Aggregate",
            "ChangeSource",
            "Connector",
            "KafkaSource",
            "MergeQueue",
            "Segment",
            "Session",
            "Signal",
            "Sink",
            "Verification",
            "View"),
        start.call());
    for (String service :
        List.of("ChangeService", "SignalService", "ViewService", "MergeQueueRouter")) {
      assertTrue(loader.loaded.stream().anyMatch(name -> name.endsWith("." + service)), service);
    }
    assertFalse(
        loader.loaded.contains("io.byssus.dispatcher.http.HttpEndpoint"), "the HTTP port is off");
    assertEquals(
        List.of(),
        loader.loaded.stream()
            .filter(name -> ENGINES.stream().anyMatch(name::startsWith))
            .toList());
  }
}
