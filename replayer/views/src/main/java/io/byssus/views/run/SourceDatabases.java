package io.byssus.views.run;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.DatabaseConnection;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Connects to the databases of a view's change sources.
 *
 * @param specs returns the definition of a change source by its name
 * @param secrets reads a file of the folder for secrets
 */
record SourceDatabases(Function<String, ChangeSourceSpec> specs, UnaryOperator<String> secrets) {
  static SourceDatabases of(RunnableGeneration view, ReplayerContext context) {
    return new SourceDatabases(
        source -> {
          String kind = ChangeSourceSpec.KIND.name();
          int number = view.inputs().get(new DefinitionName(kind, source));
          return Definitions.readStored(yaml(context, kind, source, number), ChangeSourceSpec.KIND);
        },
        context.secrets());
  }

  /** The stored text of a generation of a definition. */
  static String yaml(ReplayerContext context, String kind, String name, int number) {
    return context.client().definitions().get(kind, name).generations().stream()
        .filter(generation -> generation.number() == number)
        .map(GenerationDescription::yaml)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    kind + " " + name + " was changed while the view was reading its definition"));
  }

  /** Opens a connection, which the caller closes. */
  Connection connect(ChangeSourceSpec source) throws SQLException {
    return ((DatabaseConnection) source.origin()).connect(secrets);
  }
}
