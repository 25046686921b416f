package io.byssus.dispatcher.http;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.InProcessCalls;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The plain HTTP API. Its OpenAPI document is the routing table, so the two cannot differ. */
final class PlainRoutes {
  static final String PREFIX = "/v1/";

  private static final String DOCUMENT_PATH = PREFIX + "openapi.json";

  private final Map<String, ConnectMethod> methods;
  private final InProcessCalls calls;
  private final JsonObject document;
  private final List<PlainRoute> routes = new ArrayList<>();

  PlainRoutes(Map<String, ConnectMethod> methods, InProcessCalls calls) {
    this.methods = methods;
    this.calls = calls;
    var yaml = new Load(LoadSettings.builder().setMaxAliasesForCollections(1_000).build());
    Object parsed =
        yaml.loadFromInputStream(ConsoleFiles.read("/openapi.yaml").orElseThrow().newInput());
    document = new Gson().toJsonTree(parsed).getAsJsonObject();
    document
        .getAsJsonObject("paths")
        .asMap()
        .forEach((path, item) -> add(path, item.getAsJsonObject()));
  }

  /** Paths share operations through YAML aliases, but each operationId must be unique. */
  private void add(String path, JsonObject item) {
    JsonElement suffix = item.remove("x-id-suffix");
    for (String verb : item.keySet()) {
      if (suffix != null && item.get(verb) instanceof JsonObject operation) {
        operation.addProperty(
            "operationId", operation.get("operationId").getAsString() + suffix.getAsString());
      }
    }
    routes.addAll(PlainRoute.of(path, item));
  }

  void route(HttpExchange exchange) {
    HttpMethod verb = exchange.request().method();
    HttpMethod wanted = verb.equals(HttpMethod.HEAD) ? HttpMethod.GET : verb;
    String path = exchange.path();
    for (PlainRoute route : routes) {
      Matcher match = route.path().matcher(path);
      if (route.verb().equals(wanted) && match.matches()) {
        handle(
            new PlainCall(
                exchange,
                route,
                new PlainParameters(route, match, exchange.request().uri()),
                methods,
                calls));
        return;
      }
    }
    if (path.equals(DOCUMENT_PATH) && wanted.equals(HttpMethod.GET)) {
      exchange.respond(
          HttpResponseStatus.OK,
          ConnectMethod.UNARY_TYPE,
          ByteString.copyFromUtf8(document + "\n"));
      return;
    }
    String allowed =
        routes.stream()
            .filter(route -> route.path().matcher(path).matches())
            .map(this::verbs)
            .collect(Collectors.joining(", "));
    if (!allowed.isEmpty()) {
      exchange.responseHeaders().set(HttpHeaderNames.ALLOW, allowed);
    }
    ConnectErrors.respond(
        exchange,
        allowed.isEmpty() ? HttpResponseStatus.NOT_FOUND : HttpResponseStatus.METHOD_NOT_ALLOWED,
        new ByssusException(
            ErrorCode.NOT_SUPPORTED,
            "there is no route for %s %s; see %s".formatted(verb, path, DOCUMENT_PATH)));
  }

  private String verbs(PlainRoute route) {
    ConnectMethod method = methods.get("/" + route.rpc());
    boolean stream = method != null && method.isStream();
    return route.verb().equals(HttpMethod.GET) && !stream ? "GET, HEAD" : route.verb().name();
  }

  private static void handle(PlainCall call) {
    switch (call.route().rpc()) {
      case "byssus.kv.v1.KvService/Get" -> PlainReads.get(call);
      case "byssus.kv.v1.KvService/MultiScan" -> PlainReads.scan(call);
      case "byssus.kv.v1.KvService/Put" -> PlainWrites.put(call);
      case "byssus.kv.v1.KvService/Delete" -> PlainWrites.delete(call);
      case "byssus.kv.v1.KvService/Increment" -> PlainWrites.increment(call);
      case "byssus.signals.v1.SignalService/SendEvents" -> PlainWrites.sendEvents(call);
      default -> {
        if (call.method().isStream()
            && call.exchange().request().method().equals(HttpMethod.HEAD)) {
          throw ByssusException.invalid("method", "must be GET for a stream");
        } else if (call.method().isStream()) {
          new HttpCall(call.exchange(), call.method(), new EventStream(call)).start(call.calls());
        } else {
          PlainReads.query(call);
        }
      }
    }
  }
}
