package io.byssus.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class LibraryFieldTest {
  private static final class Library {
    private final long millis;

    Library(long millis) {
      this.millis = millis;
    }
  }

  /** Every JDK refuses to set a record's field, as later ones will for every final field. */
  private record Refusing(long millis) {}

  private static LibraryField field(Class<?> type, String name) {
    return new LibraryField(type, name, "the test continues");
  }

  @Test
  void aFinalFieldIsSet() {
    var library = new Library(1);
    LibraryField millis = field(Library.class, "millis");
    millis.set(library, 2L);
    assertEquals(2, library.millis);
    assertEquals(Optional.of(2L), millis.get(library));
  }

  @Test
  void aRefusedWriteDisablesTheField() {
    var library = new Refusing(1);
    LibraryField millis = field(Refusing.class, "millis");
    assertEquals(Optional.of(1L), millis.get(library));
    millis.set(library, 2L);
    assertEquals(1, library.millis());
    assertEquals(Optional.empty(), millis.get(library));
  }

  @Test
  void aRenamedRetypedOrEncapsulatedFieldIsLeftAlone() {
    var library = new Library(1);
    field(Library.class, "nanos").set(library, 2L);
    field(Library.class, "millis").set(library, "2");
    assertEquals(1, library.millis);

    var encapsulated = new AtomicLong(1);
    field(AtomicLong.class, "value").set(encapsulated, 2L);
    assertEquals(1, encapsulated.get());
  }
}
