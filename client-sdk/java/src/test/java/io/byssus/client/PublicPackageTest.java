package io.byssus.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.google.protobuf.ByteString;
import io.byssus.client.internal.Access;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The boundary between the package for users and the internal packages. */
final class PublicPackageTest {
  private static final Pattern NOT_FOR_USERS =
      Pattern.compile(
          "com\\.google\\.protobuf\\.|io\\.byssus\\.(proto|clustermap)\\."
              + "|io\\.byssus\\.client\\.(internal|calls|direct|stamps)\\.");

  @Test
  void onlyTheAccessorIsNotPublic() throws Exception {
    assertEquals(
        List.of(PackageAccess.class), topLevelTypes().stream().filter(t -> !isPublic(t)).toList());
  }

  @Test
  void publicSignaturesNameNoInternalOrProtobufType() throws Exception {
    List<String> leaks =
        topLevelTypes().stream()
            .filter(PublicPackageTest::isPublic)
            .flatMap(PublicPackageTest::signatures)
            .filter(NOT_FOR_USERS.asPredicate())
            .toList();
    assertEquals(List.of(), leaks);
  }

  @Test
  void keysPassWithoutACopy() {
    ByteString partition = ByteString.copyFromUtf8("NL");
    ByteString sort = ByteString.copyFromUtf8("Delft");
    Key key = Access.access().key(partition, sort);
    assertEquals(Key.of("NL", "Delft"), key);
    assertSame(partition, Access.access().toProto(key).getPartitionKey());
    assertSame(sort, Access.access().toProto(key).getSortKey());
  }

  @Test
  void theAccessorWorksBeforeAnyPublicTypeIsUsed() throws Exception {
    try (URLClassLoader loader = freshLoader()) {
      Class<?> implementation = accessIn(loader).getClass();
      assertNotSame(PackageAccess.class, implementation);
      assertEquals(PackageAccess.class.getName(), implementation.getName());
    }
  }

  @Test
  @Timeout(30)
  void concurrentFirstUsesDoNotDeadlock() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try {
      for (int round = 0; round < 20; round++) {
        try (URLClassLoader loader = freshLoader()) {
          CyclicBarrier start = new CyclicBarrier(2);
          Callable<Object> internalFirst =
              () -> {
                start.await();
                return accessIn(loader);
              };
          Callable<Object> publicFirst =
              () -> {
                start.await();
                Class.forName(Key.class.getName(), true, loader);
                return accessIn(loader);
              };
          List<Future<Object>> both = threads.invokeAll(List.of(internalFirst, publicFirst));
          assertEquals(PackageAccess.class.getName(), both.get(0).get().getClass().getName());
          assertSame(both.get(0).get(), both.get(1).get());
        }
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private static Object accessIn(ClassLoader loader) throws ReflectiveOperationException {
    return loader.loadClass(Access.class.getName()).getMethod("access").invoke(null);
  }

  /** A loader that defines the SDK's classes again, uninitialised, and shares their libraries. */
  private static URLClassLoader freshLoader() {
    ClassLoader libraries =
        new ClassLoader(Key.class.getClassLoader()) {
          @Override
          protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("io.byssus.client.")) {
              throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
          }
        };
    URL classes = Key.class.getProtectionDomain().getCodeSource().getLocation();
    return new URLClassLoader(new URL[] {classes}, libraries);
  }

  private static List<Class<?>> topLevelTypes() throws Exception {
    List<Class<?>> types = new ArrayList<>();
    try (Stream<Path> files = Files.list(Path.of("src/main/java/io/byssus/client"))) {
      for (String file : files.map(each -> each.getFileName().toString()).toList()) {
        if (file.matches("\\w+\\.java")) {
          types.add(Class.forName("io.byssus.client." + file.replace(".java", "")));
        }
      }
    }
    return types;
  }

  private static boolean isPublic(Class<?> type) {
    return Modifier.isPublic(type.getModifiers());
  }

  private static Stream<String> signatures(Class<?> type) {
    return Stream.of(
            Stream.of(type.getGenericSuperclass() + Arrays.toString(type.getGenericInterfaces())),
            Stream.of(type.getConstructors()).map(Executable::toGenericString),
            Stream.of(type.getMethods()).map(Executable::toGenericString),
            Stream.of(type.getFields()).map(Field::toGenericString),
            Stream.of(type.getClasses()).flatMap(PublicPackageTest::signatures))
        .flatMap(signatures -> signatures);
  }
}
