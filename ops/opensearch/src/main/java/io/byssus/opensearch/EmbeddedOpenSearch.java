package io.byssus.opensearch;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.opensearch.Version;
import org.opensearch.common.settings.Settings;
import org.opensearch.env.Environment;
import org.opensearch.http.HttpServerTransport;
import org.opensearch.node.Node;
import org.opensearch.node.NodeValidationException;
import org.opensearch.plugins.PluginInfo;
import org.opensearch.transport.Netty4ModulePlugin;

/** One OpenSearch node in this JVM, which anybody on this machine can use: for tests alone. */
public final class EmbeddedOpenSearch implements AutoCloseable {
  private final Node node;

  private EmbeddedOpenSearch(Node node) {
    this.node = node;
  }

  /** A node with the plug-ins that are on the class path. */
  private static final class ClassPathNode extends Node {
    ClassPathNode(Environment environment) {
      String transport = Netty4ModulePlugin.class.getName();
      var plugin =
          new PluginInfo(
              transport, "transport", "1", Version.CURRENT, "25", transport, List.of(), false);
      super(environment, List.of(plugin), false);
    }
  }

  /**
   * Starts a node on a free port; returns when it answers.
   *
   * @param folder the node's; started there again, it has everything that was written
   */
  public static EmbeddedOpenSearch start(Path folder) throws IOException {
    return start(folder, 0);
  }

  /**
   * As {@link #start(Path)}.
   *
   * @param port on 127.0.0.1; 0: any that is free
   */
  public static EmbeddedOpenSearch start(Path folder, int port) throws IOException {
    Settings settings =
        Settings.builder()
            .put("path.home", folder.toString())
            .put("cluster.name", "test")
            .put("node.name", "test")
            .put("discovery.type", "single-node")
            .put("network.host", "127.0.0.1")
            .put("http.type", "netty4")
            .put("http.port", port)
            .put("transport.type", "netty4")
            .put("transport.port", 0)
            // The disk of a machine that runs tests may be rather full.
            .put("cluster.routing.allocation.disk.threshold_enabled", false)
            .build();
    Node node = new ClassPathNode(new Environment(settings, folder.resolve("config")));
    try {
      node.start();
    } catch (NodeValidationException e) {
      node.close();
      throw new IOException(e.getMessage(), e);
    }
    return new EmbeddedOpenSearch(node);
  }

  /** The port on 127.0.0.1. */
  public int port() {
    return node.injector()
        .getInstance(HttpServerTransport.class)
        .boundAddress()
        .publishAddress()
        .getPort();
  }

  /** Where it answers. */
  public String url() {
    return "http://127.0.0.1:" + port();
  }

  @Override
  public void close() throws IOException {
    node.close();
  }
}
