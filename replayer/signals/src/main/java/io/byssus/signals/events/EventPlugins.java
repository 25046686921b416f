package io.byssus.signals.events;

import io.byssus.client.signals.EventFunction;
import io.byssus.replayer.PluginClasses;
import io.byssus.signals.spec.ProtobufType;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The classes and types of others that definitions name, in a folder for plug-ins. Thread-safe. */
public final class EventPlugins {
  private final Optional<Path> folder;
  private final PluginClasses<EventFunction> functions;
  private final Map<ProtobufType, ProtobufEvents> types = new ConcurrentHashMap<>();

  /**
   * Reads nothing yet.
   *
   * @param folder empty: there is none
   */
  public EventPlugins(Optional<Path> folder) {
    this.folder = folder;
    this.functions = new PluginClasses<>(folder, EventFunction.class);
  }

  /** A new instance of a class; see {@link PluginClasses#make}. */
  public EventFunction function(String name) {
    return functions.make(name);
  }

  /**
   * The events of a type.
   *
   * @throws IllegalArgumentException where it is not known; the message names the reason and the
   *     next step
   */
  public ProtobufEvents protobuf(ProtobufType type) {
    return types.computeIfAbsent(
        type, wanted -> ProtobufEvents.read(PluginClasses.folder(folder, wanted.file()), wanted));
  }
}
