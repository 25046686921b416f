package io.byssus.tables.cuts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.tables.ChangeTopics;
import io.byssus.tables.Cut;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.TableInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

final class CutQueueTest {
  private final ModelSiblings graph = new ModelSiblings();
  private final ModelSiblings.Reader reader = graph.siblings.get(0);

  /** Returns the rows of the epochs for cuts that arrive before the first epoch starts. */
  private List<Long> epochs(long... rows) {
    LongStream.of(rows).forEach(graph::cut);
    List<Long> epochs = new ArrayList<>(List.of(reader.epoch(false)));
    while (!reader.queue.isIdle()) {
      epochs.add(reader.epoch(false));
    }
    return epochs;
  }

  private static List<String> requests(ModelSiblings.Reader of, boolean unread) {
    return of.queue.requests(topic -> unread).stream().map(ProducerRecord::topic).toList();
  }

  @Test
  void aFewChangesTakeOneEpoch() {
    assertEquals(List.of(20_000L), epochs(1, 5, 5, 20_000));
  }

  @Test
  void aLowerCutDoesNotHideAnEarlierOne() {
    epochs(1, 7, 5);
    assertEquals(7, reader.queue.current().records());
  }

  @Test
  void aBacklogIsDividedAtCuts() {
    assertEquals(
        List.of(1L, 900_000L, 900_002L),
        epochs(1, 20_000, 20_001, 21_000, 900_000, 900_001, 900_002));
  }

  @Test
  void aLongBacklogTakesFewEpochs() {
    List<Long> epochs = epochs(LongStream.range(1, 5_000).map(i -> i * 30_000).toArray());
    assertTrue(epochs.size() > 4 && epochs.size() < 14, epochs::toString);
  }

  @Test
  void aBacklogIsBoundedAndKeepsItsRoundestCuts() {
    var waiting = new TreeMap<Long, String>();
    for (long offset = 1; offset < 2_000_000; offset += 2) {
      waiting.put(offset, "");
      CutNumbers.thin(waiting);
      assertTrue(waiting.size() <= CutNumbers.MAX_WAITING);
    }
    assertEquals((1L << 20) - 1, waiting.floorKey(1L << 20));
  }

  @Test
  void aDiamondAdvancesWhileAnInputWorksOffALongBacklog() {
    graph.cut(1);
    graph.siblings.forEach(sibling -> sibling.epoch(true));
    assertEquals(1, graph.diamond.epoch(true));
    for (int rows = 2; rows <= 5_000; rows++) {
      graph.cut(rows);
      graph.siblings.subList(1, 3).forEach(sibling -> sibling.epoch(true));
    }
    assertEquals(1, graph.diamond.epoch(true));
    while (!graph.diamond.queue.isIdle()) {
      assertEquals(reader.epoch(true), graph.diamond.epoch(true));
    }
    assertEquals(5_000, graph.diamond.epoch(true));
  }

  @Test
  void cutsAreRequestedOnlyWhileATargetIsNeeded() {
    List<String> probes = List.of(ModelSiblings.SOURCE.probes());
    assertEquals(probes, requests(reader, false));
    assertEquals(List.of(), requests(reader, false));
    graph.nanos += CutQueue.SILENCE_NANOS;
    assertEquals(probes, requests(reader, false));
    assertTrue(
        reader
            .queue
            .obstacles()
            .get(0)
            .startsWith("waiting for ChangeSource shop, because it is down"));
    epochs(1);
    graph.nanos += CutQueue.SILENCE_NANOS;
    assertEquals(List.of(), requests(reader, false));
    assertEquals(List.of(), reader.queue.obstacles());
    assertEquals(probes, requests(reader, true));
  }

  @Test
  void aTableThatCannotBeCapturedHoldsItsReaderAndIsNamed() {
    epochs(1);
    var cut = new Cut(Map.of(), Map.of(ModelSiblings.ROWS.topic(), StaleColumns.ALL));
    graph.kafka.commit(new ProducerRecord<>(ModelSiblings.SOURCE.cuts(), 0, null, cut.toJson()));
    assertEquals(1, reader.epoch(true));
    requests(reader, true);
    graph.nanos += CutQueue.SILENCE_NANOS;
    String obstacle = reader.queue.obstacles().get(0);
    assertTrue(obstacle.contains("because it cannot capture the table d.t;"), obstacle);
  }

  @Test
  void aDiamondNamesTheInputThatIsBehindAndAsksAViewForMarks() {
    graph.cut(1);
    graph.siblings.forEach(sibling -> sibling.epoch(true));
    graph.diamond.epoch(true);
    graph.cut(2);
    graph.siblings.subList(0, 2).forEach(sibling -> sibling.epoch(true));
    assertEquals(1, graph.diamond.epoch(true));
    assertEquals(
        List.of(ModelSiblings.SOURCE.probes(), "test.views.c.1.cuts"),
        requests(graph.diamond, false));
    graph.nanos += CutQueue.SILENCE_NANOS;
    assertTrue(graph.diamond.queue.obstacles().get(0).startsWith("waiting for View c, because"));
  }

  @Test
  void aNewOwnerDoesNotAskAViewForMarksThatItHasNotReadYet() {
    assertEquals(List.of(), requests(graph.diamond, true));
  }

  @Test
  void inputsWithoutCutsOrWithSeveralSourcesWeakenTheGuarantee() {
    CutInput shop = ModelSiblings.CAPTURED;
    var sources = Set.of(ModelSiblings.SOURCE, ChangeTopics.of("test", "crm", 2));
    var both = new CutInput(TableInput.parse("View/both"), shop.topics(), Map.of(), true, sources);
    assertEquals("", CutInputs.transactional(List.of(shop)).getWeakenedBy());
    assertEquals("", CutInputs.transactional(List.of(both)).getWeakenedBy());
    assertEquals("View/both", CutInputs.transactional(List.of(shop, both)).getWeakenedBy());
    var withoutCuts = new CutInput(both.from(), both.topics(), both.tables(), false, Set.of());
    assertEquals(
        "is read without commit boundaries",
        CutInputs.transactional(List.of(shop, withoutCuts)).getReason());
  }
}
