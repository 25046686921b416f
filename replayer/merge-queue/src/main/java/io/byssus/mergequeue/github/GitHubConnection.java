package io.byssus.mergequeue.github;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.byssus.mergequeue.github.GitHubException.Kind;
import io.byssus.model.Utf8Text;
import io.byssus.runtime.Await;
import io.byssus.runtime.net.HttpCalls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends requests about one repository to GitHub's REST API, one at a time and within its rate
 * limits. A request that would have to wait for a limit fails at once, so that the caller can still
 * withdraw changes.
 */
final class GitHubConnection {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int MAX_CACHED_CHARACTERS = 32 << 20;
  private static final int PAGE_SIZE = 100;
  private static final int MAX_PAGES = 500;
  private static final int MAX_REDIRECTS = 5;
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 307, 308);
  private static final Pattern NEXT_PAGE = Pattern.compile("<([^>]*)>;\\s*rel=\"next\"");
  private static final JsonMapper JSON = new JsonMapper();

  // With HTTP/2, the client would keep using a dead connection after a timeout.
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT).build();
  private final ReentrantLock lock = new ReentrantLock(true);

  /** Responses with an ETag. GitHub does not count a request that it answers with 304. */
  private final Cache<URI, HttpResponse<String>> cache =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumWeight(MAX_CACHED_CHARACTERS)
          .<URI, HttpResponse<String>>weigher((uri, response) -> 4_096 + response.body().length())
          .build();

  private final URI api;
  private final Path tokenFile;
  private final RateLimits limits;
  private final Consumer<String> log;
  private volatile String repositoryUrl;

  GitHubConnection(PullRequestBridge.Settings settings, Consumer<String> log) {
    this.api = settings.api();
    this.tokenFile = settings.tokenFile();
    this.limits = new RateLimits(InstantSource.system(), settings.timing().writeInterval());
    this.log = log;
    this.repositoryUrl = api.toString().replaceAll("/+$", "") + "/repos/" + settings.repository();
  }

  /**
   * Sends a request and returns the body of the response.
   *
   * @param path relative to the repository
   */
  JsonNode call(String method, String path, String body)
      throws GitHubException, InterruptedException {
    return parse(follow(method, URI.create(repositoryUrl + path), body));
  }

  /**
   * Reads all pages of a list.
   *
   * @param pointer the JSON pointer to the list within a page
   */
  List<JsonNode> list(String path, String pointer) throws GitHubException, InterruptedException {
    List<JsonNode> items = new ArrayList<>();
    URI next =
        URI.create(
            repositoryUrl + path + (path.contains("?") ? "&" : "?") + "per_page=" + PAGE_SIZE);
    for (int pages = 0; pages < MAX_PAGES; pages++) {
      HttpResponse<String> response = follow("GET", next, "");
      JsonNode page = parse(response).at(pointer);
      if (!page.isArray()) {
        throw new GitHubException(
            Kind.TEMPORARY, "GitHub did not return the expected JSON array for GET " + next);
      }
      page.forEach(items::add);
      Matcher link = NEXT_PAGE.matcher(response.headers().firstValue("Link").orElse(""));
      if (!link.find()) {
        return items;
      }
      next = withinApi(next, link.group(1));
    }
    throw new GitHubException(
        Kind.TEMPORARY, "GitHub returned more than " + MAX_PAGES + " pages for GET " + path);
  }

  /** Follows redirects with the same method and body, which {@link HttpClient} does not. */
  private HttpResponse<String> follow(String method, URI first, String body)
      throws GitHubException, InterruptedException {
    URI uri = first;
    for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      HttpResponse<String> response = send(method, uri, body);
      Optional<String> location = response.headers().firstValue("Location");
      if (response.statusCode() / 100 == 2) {
        return response;
      }
      if (!REDIRECTS.contains(response.statusCode()) || location.isEmpty()) {
        throw failure(response);
      }
      URI target = withinApi(uri, location.get());
      if (response.statusCode() == 301 && uri.toString().equals(repositoryUrl)) {
        repositoryUrl = target.toString();
      }
      uri = target;
    }
    throw new GitHubException(Kind.TEMPORARY, "GitHub redirects " + first + " in a loop");
  }

  /** The token is sent only to the server that the operator named. */
  private URI withinApi(URI from, String reference) throws GitHubException {
    URI target = from.resolve(reference);
    if (!api.getScheme().equalsIgnoreCase(target.getScheme())
        || !api.getAuthority().equalsIgnoreCase(target.getAuthority())) {
      throw new GitHubException(
          Kind.TEMPORARY,
          "GitHub redirected from "
              + from
              + " to another server, "
              + target
              + "; check the URL in --api");
    }
    return target;
  }

  private HttpResponse<String> send(String method, URI uri, String body)
      throws GitHubException, InterruptedException {
    boolean write = !method.equals("GET");
    lock.lockInterruptibly();
    try {
      Duration pause = limits.pause(write);
      if (!pause.isZero()) {
        throw rateLimited(pause);
      }
      HttpRequest.Builder request = request(method, uri, body);
      HttpResponse<String> cached = write ? null : cache.getIfPresent(uri);
      if (cached != null) {
        request.header("If-None-Match", cached.headers().firstValue("ETag").orElseThrow());
      }
      HttpResponse<String> response;
      try {
        if (write) {
          Await.pause(limits.untilNextWrite());
        }
        response = HttpCalls.send(http, request.build(), BodyHandlers.ofString(), TIMEOUT).get();
      } finally {
        if (write) {
          limits.recordWrite();
        }
      }
      boolean refused =
          limits.recordResponse(response.statusCode(), response.headers(), message(response));
      pause = limits.pause(write);
      if (!pause.isZero()) {
        log.accept(rateLimited(pause).getMessage());
      }
      if (refused) {
        throw rateLimited(pause);
      }
      if (!write && response.statusCode() == 200 && isCacheable(response)) {
        cache.put(uri, response);
      }
      return cached != null && response.statusCode() == 304 ? cached : response;
    } catch (ExecutionException e) {
      throw new GitHubException("GitHub cannot be reached at " + api, e.getCause());
    } finally {
      lock.unlock();
    }
  }

  /** A full last page is not, because its ETag stays the same when a further page appears. */
  private static boolean isCacheable(HttpResponse<String> response) throws GitHubException {
    JsonNode body = parse(response);
    return response.headers().firstValue("ETag").isPresent()
        && !(body.isArray() && body.size() >= PAGE_SIZE);
  }

  private HttpRequest.Builder request(String method, URI uri, String body) throws GitHubException {
    return HttpRequest.newBuilder(uri)
        .header("Accept", "application/vnd.github+json")
        .header("Authorization", "Bearer " + token())
        .header("Content-Type", "application/json")
        .header("User-Agent", "byssus")
        .method(method, HttpRequest.BodyPublishers.ofString(body));
  }

  /** Reads the file for every request, because the token of a GitHub App lasts one hour. */
  private String token() throws GitHubException {
    try {
      String token = Utf8Text.read(tokenFile).strip();
      if (!token.matches("\\p{Graph}+")) {
        throw new GitHubException(
            Kind.TEMPORARY, tokenFile + " must contain one token and nothing else");
      }
      return token;
    } catch (IOException e) {
      throw new GitHubException("the token file cannot be read", e);
    }
  }

  private static GitHubException rateLimited(Duration pause) {
    return new GitHubException(
        Kind.RATE_LIMITED,
        "GitHub's rate limit is reached; requests resume in " + (pause.toSeconds() + 1) + " s");
  }

  private GitHubException failure(HttpResponse<String> response) {
    int status = response.statusCode();
    String advice =
        switch (status) {
          case 401 -> "; put a valid token into " + tokenFile;
          case 403, 404 -> "; check the token's access to the repository";
          default -> "";
        };
    return new GitHubException(
        switch (status) {
          case 404 -> Kind.NOT_FOUND;
          case 410, 422 -> Kind.REJECTED;
          default -> Kind.TEMPORARY;
        },
        "GitHub returned %d for %s %s: %s%s"
            .formatted(
                status,
                response.request().method(),
                response.uri().getPath(),
                message(response),
                advice));
  }

  private static String message(HttpResponse<String> response) {
    if (response.statusCode() / 100 == 2) {
      return "";
    }
    try {
      return parse(response).path("message").asText("no message");
    } catch (GitHubException e) {
      return "no message";
    }
  }

  private static JsonNode parse(HttpResponse<String> response) throws GitHubException {
    try {
      return JSON.readTree(response.body());
    } catch (IOException e) {
      throw new GitHubException("the response of " + response.uri() + " is not JSON", e);
    }
  }
}
