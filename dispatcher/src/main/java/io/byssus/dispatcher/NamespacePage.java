package io.byssus.dispatcher;

import io.byssus.model.ByssusException;
import io.byssus.proto.admin.v1.ListNamespacesRequest;
import io.byssus.proto.admin.v1.ListNamespacesResponse;
import io.byssus.proto.admin.v1.Namespace;
import java.util.List;
import java.util.TreeMap;

/** Selects the namespaces of one response to {@code ListNamespaces}. */
final class NamespacePage {
  private static final int MAX_PAGE_WITH_USAGE = 100;

  private NamespacePage() {}

  /**
   * Filters and pages a listing.
   *
   * @param visible the namespaces that the caller may describe, by name
   */
  static ListNamespacesResponse.Builder of(List<Namespace> visible, ListNamespacesRequest request) {
    long size = Integer.toUnsignedLong(request.getPageSize());
    if (request.getWithUsage() && (size == 0 || size > MAX_PAGE_WITH_USAGE)) {
      throw ByssusException.invalid(
          "page_size",
          "must be 1 to " + MAX_PAGE_WITH_USAGE + " if with_usage is set, got " + size);
    }
    List<Namespace> matching = visible.stream().filter(each -> matches(each, request)).toList();
    var response = ListNamespacesResponse.newBuilder().setTotal(matching.size());
    if (size == 0) {
      return response.addAllNamespaces(matching);
    }
    TreeMap<String, Namespace> ordered = new TreeMap<>();
    matching.forEach(each -> ordered.put(token(each), each));
    var rest = ordered.tailMap(request.getPageToken(), false).values();
    List<Namespace> page = rest.stream().limit(size).toList();
    if (rest.size() > size) {
      response.setNextPageToken(token(page.get(page.size() - 1)));
    }
    return response.addAllNamespaces(page);
  }

  private static boolean matches(Namespace namespace, ListNamespacesRequest request) {
    String name = namespace.getSpec().getName();
    boolean system = name.startsWith("_") && namespace.getServedAs().isEmpty();
    return !(system && request.getExcludeSystem())
        && (name.contains(request.getNameContains())
            || namespace.getServedAs().contains(request.getNameContains()));
  }

  /**
   * Includes the id, because deleted namespaces can share a name. A comma sorts before a hyphen.
   */
  private static String token(Namespace namespace) {
    String name =
        namespace.getServedAs().isEmpty() ? namespace.getSpec().getName() : namespace.getServedAs();
    return name + "," + namespace.getNamespaceId();
  }
}
