package io.byssus.runtime.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class HttpCallsTest {
  @Test
  void aResponseThatStopsWithinItsBodyTimesOutAndItsConnectionIsClosed() throws Exception {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout(30_000);
      var call =
          HttpCalls.send(
              HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
              HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getLocalPort()))
                  .build(),
              BodyHandlers.ofString(),
              Duration.ofSeconds(5));
      try (Socket peer = server.accept()) {
        peer.setSoTimeout(30_000);
        peer.getOutputStream()
            .write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\npart".getBytes(US_ASCII));
        assertInstanceOf(
            HttpTimeoutException.class,
            assertThrows(ExecutionException.class, call::get).getCause());
        assertTrue(new String(peer.getInputStream().readAllBytes(), US_ASCII).startsWith("GET / "));
      }
    }
  }
}
