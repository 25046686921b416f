package io.byssus.cli.operations;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.client.operations.OperationDescription;
import java.util.TreeMap;

/** Operations as programs read them. */
public final class OperationJson {
  private OperationJson() {}

  public static ObjectNode of(OperationDescription operation) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("id", operation.id());
    object.put("operation", operation.kind());
    object.put("kind", operation.definitionKind());
    object.put("name", operation.definitionName());
    ObjectNode arguments = object.putObject("arguments");
    new TreeMap<>(operation.arguments()).forEach(arguments::put);
    object.put("state", operation.state().name());
    object.put("done", operation.progress().done());
    operation.progress().total().ifPresent(total -> object.put("total", total));
    object.put("unit", operation.progress().unit());
    object.put("step", operation.progress().step());
    object.put("problems", operation.progress().problems());
    object.put("result", operation.result());
    object.put("error", operation.error());
    object.put("node", operation.nodeId());
    object.put("started", operation.started().toString());
    operation.ended().ifPresent(ended -> object.put("ended", ended.toString()));
    return object;
  }
}
