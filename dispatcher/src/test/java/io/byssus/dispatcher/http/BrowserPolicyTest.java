package io.byssus.dispatcher.http;

import static io.byssus.dispatcher.http.ConnectProtocolTest.assertStarts;
import static io.byssus.dispatcher.http.HttpFixture.ALLOWED_ORIGIN;
import static io.byssus.dispatcher.http.HttpFixture.GET;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.dispatcher.http.HttpSocket.Response;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a browser receives from the port, and which of its requests are refused. */
@Tag("integration")
final class BrowserPolicyTest {
  private static final byte[] NO_BODY = {};

  private final HttpFixture server = new HttpFixture();

  BrowserPolicyTest() throws IOException {}

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  private Response file(String path, String... headers) throws IOException {
    return server.send("GET", path, NO_BODY, headers);
  }

  @Test
  void onlyJsonIsAcceptedSoThatNoFormCanCallAMethod() throws IOException {
    for (String type :
        List.of(
            "",
            "text/plain",
            "text/plain; application/json",
            "application/x-www-form-urlencoded",
            "multipart/form-data; boundary=a",
            "application/json; charset=utf-16",
            "application/proto",
            "application/connect+json")) {
      Response refused = server.get("a", "Content-Type: " + type);
      assertStarts("415 invalid_argument: Content-Type must be application/json", refused.error());
    }
    assertEquals(415, server.scan("a", "Content-Type: application/json").read().status());
    assertEquals(0, server.started.get());
  }

  @Test
  void anUnknownHostNameIsRefusedForCallsAndFiles() throws IOException {
    for (String host :
        List.of("", "other.example:7405", "localhost.other.example", "127.0.0.1.other.example")) {
      assertStarts("403 permission_denied: the Host", server.get("a", "Host: " + host).error());
      assertEquals(403, file("/", "Host: " + host).status());
    }
    assertEquals(0, server.started.get());
    for (String host :
        List.of("LOCALHOST:80", "127.0.0.1", "[::1]:7405", "[::1]", "DB.example.org:1")) {
      assertEquals(200, server.get("a", "Host: " + host).status(), host);
    }
  }

  @Test
  void anotherSiteCanNeitherPassAPreflightNorCall() throws IOException {
    for (String origin : List.of("https://other.example", "http://localhost:3000", "null")) {
      for (Response refused :
          List.of(
              server.send("OPTIONS", GET, NO_BODY, "Origin: " + origin),
              server.get("a", "Origin: " + origin),
              server.get("a", "Origin: " + origin, "Sec-Fetch-Site: same-site"))) {
        assertStarts("403 permission_denied: pages of", refused.error());
        assertNull(refused.headers().get("access-control-allow-origin"));
      }
    }
    assertEquals(0, server.started.get());
    assertEquals(200, server.get("a", "Origin: http://localhost").status());
    assertEquals(
        200,
        server.get("a", "Origin: https://proxy.example", "Sec-Fetch-Site: same-origin").status());
  }

  @Test
  void aConfiguredOriginIsAllowedWithoutCookies() throws IOException {
    Response preflight = server.send("OPTIONS", GET, NO_BODY, "Origin: " + ALLOWED_ORIGIN);
    Response call = server.get("a", "Origin: " + ALLOWED_ORIGIN, "Sec-Fetch-Site: cross-site");

    assertEquals(List.of(204, 200), List.of(preflight.status(), call.status()));
    assertTrue(preflight.headers().get("access-control-allow-headers").contains("authorization"));
    for (Response response : List.of(preflight, call)) {
      assertEquals(ALLOWED_ORIGIN, response.headers().get("access-control-allow-origin"));
      assertNull(response.headers().get("access-control-allow-credentials"));
    }
  }

  @Test
  void everyResponseHasTheStrictPolicy() throws IOException {
    for (Response response :
        List.of(file("/"), file("/absent"), server.get("a"), server.scan("a").read())) {
      String policy = response.headers().get("content-security-policy");
      assertStarts("default-src 'none'; script-src 'self';", policy);
      assertTrue(policy.contains("frame-ancestors 'none'"), policy);
      assertFalse(policy.contains("unsafe") || policy.contains("*"), policy);
      assertEquals("nosniff", response.headers().get("x-content-type-options"));
    }
    assertEquals("no-store", server.get("a").headers().get("cache-control"));
  }

  @Test
  void theConsoleAndItsLibrariesAreServedAndRevalidated() throws IOException {
    Map<String, String> types =
        Map.of(
            "/", "text/html",
            "/console/app.js?v=1", "text/javascript",
            "/vendor/htm/preact/standalone.module.js", "text/javascript",
            "/vendor/uplot/dist/uPlot.esm.js", "text/javascript",
            "/vendor/uplot/dist/uPlot.min.css", "text/css");
    HttpSocket socket = server.connect();
    for (Map.Entry<String, String> each : types.entrySet()) {
      String path = each.getKey();
      Response first = socket.send("GET", path, NO_BODY).read();
      assertEquals(200, first.status(), path);
      assertStarts(each.getValue(), first.headers().get("content-type"));

      Response head = socket.send("HEAD", path, NO_BODY).readHead();
      assertEquals("" + first.body().length, head.headers().get("content-length"));
      String known = "If-None-Match: " + first.headers().get("etag");
      assertEquals(304, socket.send("GET", path, NO_BODY, known).read().status());
    }
  }

  @Test
  void noOtherResourceOfTheClassPathIsServed() throws IOException {
    for (String path :
        List.of(
            "/console/",
            "/console/lib",
            "/console/absent.js",
            "/console/../console/index.html",
            "/console/%2e%2e/console/index.html",
            "/console/../logback.xml",
            "/logback.xml",
            "/vendor/other/index.js")) {
      assertEquals(404, file(path).status(), path);
    }
  }
}
