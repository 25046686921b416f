package io.byssus.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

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

  @Test
  void aFinalFieldIsSet() {
    var library = new Library(1);
    LibraryField millis = new LibraryField(Library.class, "millis");
    millis.set(library, 2L);
    assertEquals(2, library.millis);
    assertEquals(Optional.of(2L), millis.get(library));
  }

  @Test
  void aMissingOrEncapsulatedFieldFailsAtOnce() {
    assertThrows(LinkageError.class, () -> new LibraryField(Library.class, "nanos"));
    assertThrows(LinkageError.class, () -> new LibraryField(AtomicLong.class, "value"));
  }
}
