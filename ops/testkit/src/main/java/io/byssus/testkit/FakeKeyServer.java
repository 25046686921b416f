package io.byssus.testkit;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;

/** An HTTPS server on loopback that serves an OIDC provider's key set. */
public final class FakeKeyServer implements AutoCloseable {
  private final HttpsServer server;
  private final String certificate;

  private volatile Response response = new Response(404, "", true);

  private record Response(int status, String body, boolean ends) {}

  /** Starts a server whose self-signed certificate is written to the folder. */
  public FakeKeyServer(Path folder)
      throws IOException, InterruptedException, GeneralSecurityException {
    TestCertificate own = TestCertificate.create(folder, "ip:127.0.0.1");
    certificate = Files.readString(own.certificate());
    server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(own.serverContext()));
    server.createContext("/", this::handle);
    server.start();
  }

  /** The key set's URL. */
  public String url() {
    return "https://127.0.0.1:" + server.getAddress().getPort() + "/keys";
  }

  /** The server's certificate, as PEM. */
  public String certificate() {
    return certificate;
  }

  /** Sets the response. A redirect leads to the same URL. */
  public void respond(int status, String body) {
    response = new Response(status, body, true);
  }

  /** Makes responses begin but never end. */
  public void stall() {
    response = new Response(200, "{", false);
  }

  private void handle(HttpExchange exchange) throws IOException {
    Response current = response;

    exchange.getResponseHeaders().add("Location", url());
    exchange.sendResponseHeaders(current.status(), 0);
    exchange.getResponseBody().write(current.body().getBytes(StandardCharsets.UTF_8));
    exchange.getResponseBody().flush();
    if (current.ends()) {
      exchange.close();
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
