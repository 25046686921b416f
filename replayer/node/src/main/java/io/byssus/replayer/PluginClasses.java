package io.byssus.replayer;

import io.byssus.definitions.family.Plugins;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Classes of others that definitions name, in a folder for plug-ins: in a jar, or in a folder with
 * their jar and those that it needs. Thread-safe.
 */
public final class PluginClasses implements Plugins {
  private final Optional<Path> folder;
  private final Map<Named, Class<?>> classes = new ConcurrentHashMap<>();

  private record Named(Class<?> type, String name) {}

  /**
   * Reads nothing yet.
   *
   * @param folder empty: there is none
   */
  public PluginClasses(Optional<Path> folder) {
    this.folder = folder;
  }

  /** Has the interface, and nothing else than Java itself, of all that runs here. */
  private static final class Isolated extends URLClassLoader {
    private final Class<?> type;

    Isolated(Class<?> type, URL... jars) {
      super(jars, ClassLoader.getPlatformClassLoader());
      this.type = type;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      return name.equals(type.getName()) ? type : super.findClass(name);
    }
  }

  @Override
  public <T> T create(Class<T> type, String name) {
    try {
      return type.cast(
          classes
              .computeIfAbsent(new Named(type, name), any -> find(type, name))
              .getDeclaredConstructor()
              .newInstance());
    } catch (ReflectiveOperationException | LinkageError e) {
      throw new IllegalArgumentException(
          "class "
              + name
              + " cannot be instantiated; it must be public and have a public no-argument"
              + " constructor: "
              + (e.getCause() == null ? e : e.getCause()),
          e);
    }
  }

  private Class<?> find(Class<?> type, String name) {
    Path plugins = folder(folder, name);
    try (Stream<Path> entries = Files.list(plugins)) {
      for (Path entry : entries.sorted().toList()) {
        Optional<Class<?>> found = find(type, name, jars(entry));
        if (found.isPresent()) {
          if (!type.isAssignableFrom(found.get())) {
            throw new IllegalArgumentException(
                "class " + name + " does not implement " + type.getName());
          }
          return found.get();
        }
      }
    } catch (IOException e) {
      throw new IllegalArgumentException(plugins + " cannot be read: " + e, e);
    }
    throw new IllegalArgumentException(
        "class " + name + " is not in any jar in " + plugins + ": add its jar on every replayer");
  }

  private static Optional<Class<?>> find(Class<?> type, String name, List<URL> jars) {
    if (jars.isEmpty()) {
      return Optional.empty();
    }
    try {
      // Stays open: classes are loaded from it when they are first used.
      return Optional.of(new Isolated(type, jars.toArray(URL[]::new)).loadClass(name));
    } catch (ClassNotFoundException e) {
      return Optional.empty();
    } catch (LinkageError e) {
      throw new IllegalArgumentException("class " + name + " cannot be loaded: " + e, e);
    }
  }

  private static List<URL> jars(Path entry) throws IOException {
    if (!Files.isDirectory(entry)) {
      return isJar(entry) ? List.of(url(entry)) : List.of();
    }
    List<URL> jars = new ArrayList<>();
    try (Stream<Path> files = Files.list(entry)) {
      for (Path jar : files.filter(PluginClasses::isJar).sorted().toList()) {
        jars.add(url(jar));
      }
    }
    return jars;
  }

  private static boolean isJar(Path file) {
    return file.toString().endsWith(".jar");
  }

  private static URL url(Path jar) throws MalformedURLException {
    return jar.toUri().toURL();
  }

  /**
   * The folder for plug-ins.
   *
   * @param wanted what is looked for in it
   * @throws IllegalArgumentException where there is none
   */
  public static Path folder(Optional<Path> folder, String wanted) {
    return folder
        .filter(Files::isDirectory)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    wanted
                        + " was not found because no plug-in directory is configured; set 'plugins'"
                        + " in the replayer's configuration"));
  }
}
