package io.byssus.cli.imports;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A text that fits into memory, in whatever encoding it was saved.
 *
 * @param text without a byte-order mark
 * @param firstBadCharacter where the first byte stands that is not valid in the encoding
 */
public record SmallText(String text, OptionalInt firstBadCharacter) {
  /**
   * Reads a text.
   *
   * @param mostCharacters what is longer is cut off one character after them
   */
  public static SmallText read(InputStream in, int mostCharacters) throws IOException {
    EncodedReader reader = InputText.open(in, "", Optional.empty()).reader();
    StringBuilder text = new StringBuilder();
    char[] part = new char[1 << 13];
    int count = reader.read(part, 0, part.length);
    while (count >= 0 && text.length() <= mostCharacters) {
      text.append(part, 0, count);
      count = reader.read(part, 0, part.length);
    }
    text.setLength(Math.min(text.length(), mostCharacters + 1));
    int bad = BadBytes.firstIn(text);
    return new SmallText(text.toString(), bad < 0 ? OptionalInt.empty() : OptionalInt.of(bad));
  }
}
