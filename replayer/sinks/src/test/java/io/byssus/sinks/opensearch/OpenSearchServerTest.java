package io.byssus.sinks.opensearch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.byssus.definitions.family.Ownership;
import io.byssus.definitions.family.TakeOverRequiredException;
import io.byssus.ports.FreePorts;
import io.byssus.sinks.Clusters;
import io.byssus.sinks.NameTemplate;
import io.byssus.sinks.SinkNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
final class OpenSearchServerTest {
  @Test
  void onlyAFrozenGenerationIsRemovedWithoutItsServer() throws Exception {
    String gone = "http://127.0.0.1:" + FreePorts.nextUntilExit();
    var recovered =
        new Ownership(
            Ownership.of("id", "test").lineage(),
            "test",
            Map.of(1, new Ownership.Entry("id", true)));

    removeIndexes(gone, recovered);
    removeIndexes(gone, Clusters.restored(Map.entry(1, "original"), 2, true));

    assertThrows(
        TakeOverRequiredException.class,
        () -> removeIndexes(gone, Clusters.restored(Map.entry(1, "original"), 2, false)));
    var failure =
        assertThrows(
            CompletionException.class, () -> removeIndexes(gone, Clusters.tagging("id", 1)));
    assertTrue(failure.getMessage().contains("cannot be reached"), failure::toString);
  }

  private static void removeIndexes(String url, Ownership ownership) {
    var retention = new DeleteRetention(Optional.empty());
    var spec =
        new OpenSearchSpec(
            url,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            new NameTemplate(""),
            Optional.empty());
    var server = new OpenSearchServer(spec, file -> file);
    OpenSearchSpec.removeIndexes(
        new SinkNames("test", "search", 1),
        ownership,
        () ->
            new OpenSearchTarget(server, 1, () -> ownership, retention, table -> "search", false));
  }

  @Test
  void aNewPasswordInTheFileIsUsedWithoutARestart() throws IOException {
    String valid = "Basic " + Base64.getEncoder().encodeToString("ada:new".getBytes(UTF_8));
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          boolean known = valid.equals(exchange.getRequestHeaders().getFirst("Authorization"));
          exchange.sendResponseHeaders(known ? 403 : 401, 2);
          exchange.getResponseBody().write("{}".getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    try {
      var spec =
          new OpenSearchSpec(
              "http://127.0.0.1:" + server.getAddress().getPort(),
              Optional.of("ada"),
              Optional.of("file"),
              Optional.empty(),
              new NameTemplate(""),
              Optional.empty());
      var password = new AtomicReference<>("old");
      var search = new OpenSearchServer(spec, file -> password.get());
      assertEquals(401, search.ask("GET", "/", Map.of(), 401).status());
      assertThrows(CompletionException.class, () -> spec.checkLogin("s", file -> "old"));
      password.set("new");
      assertEquals(403, search.ask("GET", "/", Map.of(), 403).status());
      spec.checkLogin("s", file -> "new");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void aRedirectIsAnErrorAndReceivesNoPassword() throws IOException {
    List<String> paths = new CopyOnWriteArrayList<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          paths.add(exchange.getRequestURI().getPath());
          exchange.getResponseHeaders().add("Location", "/elsewhere");
          exchange.sendResponseHeaders(307, -1);
          exchange.close();
        });
    server.start();
    try {
      var spec =
          new OpenSearchSpec(
              "http://127.0.0.1:" + server.getAddress().getPort(),
              Optional.of("ada"),
              Optional.of("file"),
              Optional.empty(),
              new NameTemplate(""),
              Optional.empty());
      var search = new OpenSearchServer(spec, file -> "sesame");
      var failure =
          assertThrows(CompletionException.class, () -> search.ask("GET", "/index", Map.of()));
      assertTrue(failure.getMessage().contains("returned 307"), failure::toString);
      assertEquals(List.of("/index"), paths);
    } finally {
      server.stop(0);
    }
  }
}
