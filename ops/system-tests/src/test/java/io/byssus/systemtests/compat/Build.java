package io.byssus.systemtests.compat;

import io.byssus.systemtests.JavaSource;
import io.byssus.systemtests.ReleasedBuild;
import io.byssus.systemtests.SourceTree;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The sources and classes of this build or of a release. Internal classes are looked up by their
 * simple names, because their packages differ between releases.
 */
record Build(SourceTree tree, ClassLoader loader) {
  /** The build that runs this test. */
  static Build current() throws Exception {
    return new Build(SourceTree.find(), Build.class.getClassLoader());
  }

  /** A release, loaded from its own jars. It shares only the JDK and picocli with this build. */
  static Build released(String commit) throws Exception {
    Path root = ReleasedBuild.root(commit);
    List<URL> jars = new ArrayList<>();
    try (Stream<Path> files = Files.list(ReleasedBuild.libraries(root))) {
      for (Path jar : files.sorted().toList()) {
        jars.add(jar.toUri().toURL());
      }
    }
    ClassLoader shared =
        new ClassLoader(ClassLoader.getPlatformClassLoader()) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            return name.startsWith("picocli.") ? Class.forName(name) : super.findClass(name);
          }
        };
    return new Build(SourceTree.read(root), new URLClassLoader(jars.toArray(URL[]::new), shared));
  }

  /** The name of the top-level type in a source file. */
  static String className(JavaSource source) {
    return source.packageName() + "." + source.path().replaceAll(".*/|\\.java$", "");
  }

  /** Loads a class without initialising it. */
  Class<?> load(String name) throws ClassNotFoundException {
    return Class.forName(name, false, loader);
  }

  /** Loads the only class of the main code that has this simple name. */
  Class<?> internal(String simpleName) throws ClassNotFoundException {
    List<String> names =
        tree.mainSources().stream()
            .filter(source -> source.path().endsWith("/" + simpleName + ".java"))
            .map(Build::className)
            .toList();
    if (names.size() != 1) {
      throw new ClassNotFoundException("expected one class " + simpleName + ", found " + names);
    }
    return load(names.get(0));
  }

  /** Calls a static method of any visibility, selected by name and arguments. */
  static Object call(Class<?> type, String name, Object argument)
      throws ReflectiveOperationException {
    Method method =
        Arrays.stream(type.getDeclaredMethods())
            .filter(each -> each.getName().equals(name) && each.getParameterCount() == 1)
            .filter(each -> each.getParameterTypes()[0].isInstance(argument))
            .findFirst()
            .orElseThrow(() -> new NoSuchMethodException(type.getName() + "." + name));
    method.setAccessible(true);
    return method.invoke(null, argument);
  }
}
