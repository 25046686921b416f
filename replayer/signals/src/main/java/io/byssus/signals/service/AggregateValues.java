package io.byssus.signals.service;

import io.byssus.clustermap.ClusterImage;
import io.byssus.definitions.family.ResultAge;
import io.byssus.definitions.family.StoreReads;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.ErrorValue;
import io.byssus.model.ResultConditions;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.ListStoredDefinitionsResponse;
import io.byssus.proto.signals.v1.GetValuesRequest;
import io.byssus.proto.signals.v1.GetValuesResponse;
import io.byssus.proto.signals.v1.KeyValues;
import io.byssus.signals.spec.AggregateSpec;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves GetValues: finds the serving generation of each Aggregate, and reads its keys. */
final class AggregateValues {
  /** The namespace of a generation's rows, with the name and the number. */
  private static final Pattern ROWS = Pattern.compile(AggregateSpec.ROWS_PREFIX + "((.+)-(\\d+))");

  private final StoreReads reads;
  private final FailedRows failedRows;
  private final Supplier<ClusterImage> map;
  private final GenerationSpecs<AggregateSpec> specs;
  private final Clock clock;

  AggregateValues(
      StoreReads reads,
      Supplier<ClusterImage> map,
      Function<ListStoredDefinitionsRequest, ListStoredDefinitionsResponse> definitions,
      Clock clock) {
    this.reads = reads;
    this.failedRows = new FailedRows(reads);
    this.map = map;
    this.specs = new GenerationSpecs<>(AggregateSpec.KIND, definitions);
    this.clock = clock;
  }

  /** Calls the control plane on {@code mayBlock}, once for each generation. */
  CompletableFuture<GetValuesResponse> get(GetValuesRequest request, Executor mayBlock) {
    // The windows include the current millisecond.
    long timeMs = clock.millis() + 1;
    var room = new ValuesRead.Room();
    var age = new ResultAge();
    List<CompletableFuture<ValuesRead.Source>> sources =
        request.getNamesList().stream().map(name -> source(name, mayBlock)).toList();
    var response = CompletableFuture.completedFuture(GetValuesResponse.newBuilder());
    for (CompletableFuture<ValuesRead.Source> found : sources) {
      CompletableFuture<List<KeyValues>> values =
          found.thenCompose(
              source ->
                  new ValuesRead(reads, source, request, timeMs, room, age)
                      .run()
                      .thenCombine(checkUnassigned(source, request, age), (read, done) -> read));
      response = response.thenCombine(values, GetValuesResponse.Builder::addAllResults);
    }
    return response.thenApply(
        whole -> {
          if (whole.getResultsList().stream()
              .anyMatch(one -> ErrorValue.occursIn(one.getValuesBytes()))) {
            age.add(ResultConditions.INCOMPLETE);
          }
          age.millis().ifPresent(whole::setResultAgeMs);
          age.condition().ifPresent(whole::setResultCondition);
          return whole.build();
        });
  }

  private CompletableFuture<Void> checkUnassigned(
      ValuesRead.Source source, GetValuesRequest request, ResultAge age) {
    return source.spec().events().stream().anyMatch(source.spec()::collectsUnassigned)
        ? failedRows.checkUnassigned(source.name(), source.rows(), request.getOptions(), age)
        : CompletableFuture.completedFuture(null);
  }

  /** Uses the generation's own namespaces, so that a switch cannot mix two generations. */
  private CompletableFuture<ValuesRead.Source> source(String name, Executor mayBlock) {
    ClusterImage image = map.get();
    String rows = image.namespace(name).orElseThrow(() -> notServing(name)).getRules().getName();
    Matcher parts = ROWS.matcher(rows);
    if (!parts.matches()) {
      throw ByssusException.invalid(
          "names",
          "contains '%s', which is not an Aggregate; read other results with 'byssus signals query'"
              .formatted(name));
    }
    String items = AggregateSpec.ITEMS_PREFIX + parts.group(1);
    return specs
        .find(parts.group(2), Integer.parseUnsignedInt(parts.group(3)), mayBlock)
        .thenApply(spec -> new ValuesRead.Source(name, spec, rows, items));
  }

  private static ByssusException notServing(String name) {
    return new ByssusException(
        ErrorCode.NAMESPACE_NOT_FOUND,
        ("Aggregate %1$s does not exist or is not serving yet; 'byssus describe Aggregate %1$s'"
                + " shows its status")
            .formatted(name));
  }
}
