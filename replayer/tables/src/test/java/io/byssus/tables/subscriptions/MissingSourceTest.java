package io.byssus.tables.subscriptions;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.tables.TableInput;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MissingSourceTest {
  private static final List<StoredDefinition> DEFINITIONS =
      Stream.of(
              "Segment/renting",
              "View/both",
              "Signal/both",
              "ChangeSource/shop",
              "MergeQueue/main",
              "Segment/hidden")
          .map(name -> name.split("/", -1))
          .map(
              name ->
                  StoredDefinition.newBuilder()
                      .setKind(name[0])
                      .setName(name[1])
                      .addGenerations(Generation.getDefaultInstance())
                      .build())
          .toList();

  @ParameterizedTest
  @CsvSource({
    "renting, none; did you mean Segment/renting?",
    "View/renting, none; did you mean Segment/renting?",
    "both, none; did you mean Signal/both or View/both?",
    "Segment/shop, none; did you mean ChangeSource/shop?",
    "shpo, none; did you mean shop?",
    "main, none",
    "hidden, none",
    "Segment/hiden, none",
    "Segment/renting, none"
  })
  void onlyVisibleTablesAreSuggested(String source, String message) {
    var missing =
        new MissingSource(
            TableInput.parse(source), () -> DEFINITIONS, needed -> !needed.name().equals("hidden"));
    var error = new ByssusException(ErrorCode.DEFINITION_NOT_FOUND, "none");
    assertEquals(message, missing.explain(error).getMessage());
    assertEquals(error.code(), missing.explain(error).code());
  }
}
