package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.views.pipeline.RowStore.Referring;
import io.byssus.views.pipeline.RowStore.StoredRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the documents of rows: from one joined table to the one above, up to the root. */
final class DocumentSearch {
  /** A search reads a page of references per level, or so many for each row that it began with. */
  private static final int REFERENCES_PER_ROW = 16;

  private static final int USUAL_FAN_OUT = 8;

  private final ViewPlan plan;
  private final RowStore store;
  private final int pageSize;

  private final Set<RowKey> documents = new LinkedHashSet<>();

  /** What is left, by the origins of the places that left it. */
  private final Map<Optional<ReferencePage>, List<ReferencePage>> pages = new LinkedHashMap<>();

  private Set<Place> places = new LinkedHashSet<>();

  /**
   * A row at a node, from which to go up.
   *
   * @param after with a node of one row: where to go on among those that refer to it
   * @param references what the row refers to; empty: to be read
   * @param origin the page that led here; empty: a changed row did
   */
  private record Place(
      JoinNode node,
      RowKey row,
      String after,
      Optional<Set<Reference>> references,
      Optional<ReferencePage> origin) {
    RowId id() {
      return new RowId(node.table(), row);
    }
  }

  /**
   * @param pageSize how many rows that refer to one are followed at once; the others are left to
   *     {@link ReferencePage pages}
   */
  DocumentSearch(ViewPlan plan, RowStore store, int pageSize) {
    this.plan = plan;
    this.store = store;
    this.pageSize = pageSize;
  }

  /** Begins with a row, wherever its table stands in the view. */
  void add(RowId row, Set<Reference> references) {
    for (JoinNode node : plan.nodesOf(row.table())) {
      places.add(new Place(node, row.key(), "", Optional.of(references), Optional.empty()));
    }
  }

  /** Goes on where an earlier search has stopped. */
  void add(ReferencePage page) {
    places.add(
        new Place(
            plan.node(page.node()), page.row(), page.after(), Optional.empty(), Optional.of(page)));
  }

  Affected run() {
    int budget = Math.max(pageSize, REFERENCES_PER_ROW * places.size());
    while (!places.isEmpty()) {
      List<Place> referring = new ArrayList<>();
      List<Place> referredTo = new ArrayList<>();
      for (Place place : places) {
        if (place.node.above().isEmpty()) {
          documents.add(place.row);
        } else {
          (place.node.isMany() ? referring : referredTo).add(place);
        }
      }
      places = new LinkedHashSet<>();
      followReferences(referring);
      findReferring(referredTo, budget);
    }
    return new Affected(documents, pages.values().stream().flatMap(List::stream).toList());
  }

  /** What the run has left of a page that was added; pages nearer to the root come last. */
  List<ReferencePage> leftOf(ReferencePage page) {
    return pages.getOrDefault(Optional.of(page), List.of());
  }

  /** These rows hold the keys of the rows above. */
  private void followReferences(List<Place> from) {
    List<RowId> unknown =
        from.stream().filter(place -> place.references.isEmpty()).map(Place::id).toList();
    Map<RowId, StoredRow> read = unknown.isEmpty() ? Map.of() : store.rows(unknown);
    for (Place place : from) {
      Collection<Reference> references =
          place.references.orElseGet(() -> references(place.id(), read.get(place.id())));
      for (Reference reference : references) {
        if (reference.link().equals(place.node.link())
            && !reference.target().equals(UnknownKeys.TARGET)) {
          up(place, reference.target());
        }
      }
    }
  }

  private Set<Reference> references(RowId row, StoredRow stored) {
    Optional<ByteString> json = stored == null ? Optional.empty() : stored.row().row();
    return json.map(text -> plan.references(row.table(), text)).orElse(Set.of());
  }

  /** The rows above hold the keys of these. */
  private void findReferring(List<Place> to, int budget) {
    if (to.isEmpty()) {
      return;
    }
    int share = Math.min(pageSize, budget / to.size());
    List<List<String>> found =
        store.referring(
            to.stream()
                .map(
                    place ->
                        new Referring(
                            place.id(), place.node.link(), place.after, false, limit(place, share)))
                .toList());
    for (int i = 0; i < to.size(); i++) {
      Place place = to.get(i);
      List<String> referring = found.get(i);
      boolean more = referring.size() == limit(place, share);
      if (more && place.origin.isEmpty()) {
        // Nothing paces an indexer, so it leaves such a row to a walk altogether. Walks of one row
        // merge; following the first references here would repeat that work for every change.
        leave(place, "");
        continue;
      }
      referring.forEach(text -> up(place, place.node.link().key(text)));
      if (more) {
        leave(place, referring.get(referring.size() - 1));
      }
    }
  }

  private void leave(Place place, String after) {
    pages
        .computeIfAbsent(place.origin, none -> new ArrayList<>())
        .add(new ReferencePage(place.node.number(), place.row, after));
  }

  /** Leaves room for the next level: one page here is cheaper than one for each row above. */
  private static int limit(Place place, int share) {
    return Math.max(1, place.node.fansOutAbove() ? share / USUAL_FAN_OUT : share);
  }

  private void up(Place from, RowKey row) {
    places.add(new Place(from.node.above().orElseThrow(), row, "", Optional.empty(), from.origin));
  }
}
