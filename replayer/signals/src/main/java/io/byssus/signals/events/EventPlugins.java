package io.byssus.signals.events;

import io.byssus.client.signals.EventFunction;
import io.byssus.definitions.family.Plugins;
import io.byssus.events.RegistryDecoder;
import io.byssus.replayer.PluginClasses;
import io.byssus.signals.spec.ProtobufType;
import io.byssus.signals.spec.RegistrySpec;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/** The classes, Protobuf types and Schema Registries that definitions name. Thread-safe. */
public final class EventPlugins {
  private final Optional<Path> folder;
  private final Plugins functions;
  private final Map<ProtobufType, ProtobufEvents> types = new ConcurrentHashMap<>();
  private final Map<RegistrySpec, RegistryDecoder> registries = new ConcurrentHashMap<>();
  private final UnaryOperator<String> secrets;

  /**
   * Reads nothing yet.
   *
   * @param folder empty: there is none
   */
  public EventPlugins(Optional<Path> folder) {
    this(
        folder,
        new PluginClasses(folder),
        name -> {
          throw new IllegalStateException("no secrets directory is configured");
        });
  }

  /**
   * Reads nothing yet.
   *
   * @param secrets reads a file of the folder for secrets
   */
  public EventPlugins(Optional<Path> folder, Plugins functions, UnaryOperator<String> secrets) {
    this.secrets = secrets;
    this.folder = folder;
    this.functions = functions;
  }

  /** The decoder of a registry. It reads the password for each request, so that it can change. */
  public RegistryDecoder registry(RegistrySpec registry) {
    return registries.computeIfAbsent(
        registry,
        spec ->
            new RegistryDecoder(
                spec.url(),
                spec.user().orElse(""),
                () -> secrets.apply(spec.passwordFile().orElseThrow())));
  }

  /** A new instance of a class; see {@link Plugins#create}. */
  public EventFunction function(String name) {
    return functions.create(EventFunction.class, name);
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
