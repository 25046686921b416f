package io.byssus.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.proto.admin.v1.ListNamespacesRequest;
import io.byssus.proto.admin.v1.ListNamespacesResponse;
import io.byssus.proto.admin.v1.Namespace;
import io.byssus.proto.admin.v1.NamespaceSpec;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NamespacePageTest {
  private static final List<Namespace> ALL =
      List.of(
          namespace(1, "_view-films-3", "films"),
          namespace(2, "_view-rows-3", ""),
          namespace(3, "cart", ""),
          namespace(4, "cart", ""),
          namespace(5, "cart-old", ""),
          namespace(6, "places", ""));

  private static Namespace namespace(int id, String name, String servedAs) {
    return Namespace.newBuilder()
        .setNamespaceId(id)
        .setSpec(NamespaceSpec.newBuilder().setName(name))
        .setServedAs(servedAs)
        .build();
  }

  private static List<Integer> ids(ListNamespacesResponse.Builder page) {
    return page.getNamespacesList().stream().map(Namespace::getNamespaceId).toList();
  }

  @Test
  void aRequestOfAnOlderClientReceivesEverythingByName() {
    assertEquals(
        ALL, NamespacePage.of(ALL, ListNamespacesRequest.getDefaultInstance()).getNamespacesList());
  }

  @Test
  void pagesFollowTheServedNamesAndRepeatNothing() {
    var request = ListNamespacesRequest.newBuilder().setPageSize(1).setExcludeSystem(true);
    List<Integer> listed = new ArrayList<>();
    do {
      var page = NamespacePage.of(ALL, request.build());
      assertEquals(5, page.getTotal());
      assertEquals(1, page.getNamespacesCount());
      listed.addAll(ids(page));
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    assertEquals(List.of(3, 4, 5, 1, 6), listed);
  }

  @Test
  void theFilterMatchesPartsOfNames() {
    var request = ListNamespacesRequest.newBuilder().setNameContains("l").build();
    assertEquals(List.of(1, 5, 6), ids(NamespacePage.of(ALL, request)));
  }

  @Test
  void usageRequiresASmallPage() {
    for (int size : new int[] {0, 101, -1}) {
      var request = ListNamespacesRequest.newBuilder().setWithUsage(true).setPageSize(size).build();
      String message =
          assertThrows(ByssusException.class, () -> NamespacePage.of(ALL, request)).getMessage();
      assertTrue(message.startsWith("page_size must be 1 to 100"), message);
    }
  }
}
