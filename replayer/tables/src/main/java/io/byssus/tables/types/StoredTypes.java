package io.byssus.tables.types;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.expressions.JsonValues;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationTypes;
import io.byssus.tables.TableInput;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The types of a generation, as the control plane stores them.
 *
 * @param results the type of its table
 * @param inputs the types of the tables that it reads, by {@link #name}
 */
public record StoredTypes(TableType results, Map<String, TableType> inputs) {

  public StoredTypes {
    inputs = Map.copyOf(inputs);
  }

  /** The name of a table among the inputs. */
  public static String name(TableInput table) {
    return table.isDerived() ? table.toString() : table.from().name() + "/" + table;
  }

  /** Reads a generation's types; empty if it has none, or none yet. */
  public static Optional<StoredTypes> of(Optional<GenerationDescription.Types> stored) {
    return stored.filter(types -> !types.results().isEmpty()).map(StoredTypes::parse);
  }

  /** Like the other, for a stored generation. */
  public static Optional<StoredTypes> of(Generation generation) {
    GenerationTypes types = generation.getTypes();
    return of(Optional.of(new GenerationDescription.Types(types.getResults(), types.getInputs())));
  }

  private static StoredTypes parse(GenerationDescription.Types types) {
    Map<String, TableType> inputs = new HashMap<>();
    if (!types.inputs().isEmpty()) {
      JsonValues.readObject(types.inputs().getBytes(UTF_8))
          .forEach((name, type) -> inputs.put(name, TableType.fromJson(type)));
    }
    return new StoredTypes(
        TableType.fromJson(JsonValues.readObject(types.results().getBytes(UTF_8))), inputs);
  }

  /** The type of a table that the generation reads. */
  public TableType input(TableInput table) {
    return inputs.getOrDefault(name(table), TableType.UNKNOWN);
  }

  /** The stored form. */
  public GenerationTypes toProto() {
    var proto =
        GenerationTypes.newBuilder().setResults(JsonValues.Written.of(results.toJson()).json());
    if (!inputs.isEmpty()) {
      Map<String, Object> json = new TreeMap<>();
      inputs.forEach((name, type) -> json.put(name, type.toJson()));
      proto.setInputs(JsonValues.Written.of(json).json());
    }
    return proto.build();
  }
}
