package io.byssus.clustermap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.proto.admin.v1.ListNodesRequest;
import io.byssus.proto.admin.v1.ListNodesResponse;
import io.byssus.proto.admin.v1.NodeDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PagesTest {
  @Test
  void onlyTheTokenChangesAndAnEmptyPageDoesNotEndTheListing() {
    Map<String, ListNodesResponse> pages =
        Map.of("", page("b", "n1", "n2"), "b", page("c"), "c", page("", "n3"));
    ListNodesRequest first = ListNodesRequest.newBuilder().setPageSize(2).build();
    List<ListNodesRequest> requests = new ArrayList<>();
    List<NodeDescription> nodes =
        Pages.items(
            first,
            request -> {
              requests.add(request);
              return pages.get(request.getPageToken());
            },
            ListNodesResponse::getNodesList);
    assertEquals(
        List.of("n1", "n2", "n3"), nodes.stream().map(NodeDescription::getNodeId).toList());
    assertEquals(
        List.of(
            first,
            first.toBuilder().setPageToken("b").build(),
            first.toBuilder().setPageToken("c").build()),
        requests);
  }

  private static ListNodesResponse page(String next, String... ids) {
    ListNodesResponse.Builder page = ListNodesResponse.newBuilder().setNextPageToken(next);
    for (String id : ids) {
      page.addNodes(NodeDescription.newBuilder().setNodeId(id));
    }
    return page.build();
  }
}
