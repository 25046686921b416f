package io.byssus.replayer.connectors;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.Needs;
import io.byssus.model.Permission;
import io.byssus.runtime.config.Section;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A connector of Kafka Connect's ecosystem.
 *
 * @param connectorClass its class, or the short name that Kafka Connect knows it by
 * @param config its configuration, in its own words
 */
public record ConnectorSpec(String connectorClass, Map<String, String> config) {
  /** Its kind. */
  public static final DefinitionKind<ConnectorSpec> KIND = new Kind();

  /** What is set by the definition itself. */
  private static final List<String> SET_ELSEWHERE = List.of("name", "connector.class");

  private static final Pattern OVERRIDE =
      Pattern.compile("(producer|consumer|admin)\\.override\\.");

  /** The client settings that change neither the login, the brokers nor the loaded classes. */
  private static final List<String> TUNING =
      List.of(
          "auto.offset.reset",
          "batch.size",
          "buffer.memory",
          "compression.type",
          "fetch.max.bytes",
          "linger.ms",
          "max.partition.fetch.bytes",
          "max.poll.interval.ms",
          "max.poll.records",
          "max.request.size");

  public ConnectorSpec {
    config = Map.copyOf(config);
  }

  private static final class Kind implements DefinitionKind<ConnectorSpec> {
    @Override
    public String name() {
      return "Connector";
    }

    @Override
    public boolean runsInConnect() {
      return true;
    }

    @Override
    public ConnectorSpec read(Section spec) {
      spec.about("a Kafka Connect connector whose jars are in the replayers' plugins directory");
      return new ConnectorSpec(
          spec.string("class")
              .about("the connector's class, such as org.example.ExampleSinkConnector")
              .required(),
          spec.properties("config")
              .about(
                  "the connector's configuration; ${file:NAME} is replaced by the content of a file"
                      + " in the secrets directory")
              .orElse(Map.of()));
    }

    /** A connector is arbitrary code on the replayers, and can read all their secrets. */
    @Override
    public Needs needs(String name, ConnectorSpec spec) {
      return new Needs().add(Permission.MANAGE_CLUSTER);
    }

    @Override
    public boolean writesOutside(ConnectorSpec spec) {
      return true;
    }

    @Override
    public List<String> insecureSettings(ConnectorSpec spec) {
      List<String> problems = new ArrayList<>();
      for (String key : new TreeSet<>(spec.config().keySet())) {
        Matcher override = OVERRIDE.matcher(key);
        if (key.contains("config.providers")) {
          problems.add(
              "config: " + key + " is not allowed with security; use ${file:NAME} for secrets");
        } else if (override.lookingAt() && !TUNING.contains(key.substring(override.end()))) {
          problems.add(
              "config: "
                  + key
                  + " is not allowed with security; a connector can override only "
                  + String.join(", ", TUNING));
        }
      }
      return problems;
    }

    @Override
    public void check(String name, ConnectorSpec value, Section spec) {
      for (String key : SET_ELSEWHERE) {
        if (value.config().containsKey(key)) {
          spec.problem(
              "config",
              key
                  + " cannot be set in config; remove it. The connector's name comes from"
                  + " metadata.name, and its class from the setting 'class'");
        }
      }
    }
  }
}
