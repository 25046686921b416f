package io.byssus.cli.imports;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * How a part of a record is made of a row: the name of one field, or a text in which names in
 * braces stand for fields, as in <code>{country}/{name}</code>. Two braces stand for one.
 */
public final class Template {
  private final String text;
  private final List<Part> parts;

  private Template(String text, List<Part> parts) {
    this.text = text;
    this.parts = List.copyOf(parts);
  }

  /** Bytes that are the same in every row, or else the name of a field. */
  private record Part(byte[] literal, String field) {}

  /**
   * Reads a template.
   *
   * @param literals makes bytes of the text between fields
   * @throws IllegalArgumentException where it is no template
   */
  public static Template parse(String text, Function<String, byte[]> literals) {
    if (text.isBlank()) {
      throw new IllegalArgumentException("is blank; it must name a column");
    }
    if (text.indexOf('{') < 0) {
      return ofField(text);
    }
    List<Part> parts = new ArrayList<>();
    StringBuilder plain = new StringBuilder();
    int at = 0;
    while (at < text.length()) {
      char c = text.charAt(at);
      boolean doubled = at + 1 < text.length() && text.charAt(at + 1) == c;
      if (c != '{' && c != '}' || doubled) {
        plain.append(c);
        at += (c == '{' || c == '}') ? 2 : 1;
        continue;
      }
      int end = text.indexOf('}', at);
      if (c == '}' || end < 0) {
        throw new IllegalArgumentException(
            "has an unmatched brace in '" + text + "'; write {COLUMN}, or {{ for a literal brace");
      }
      add(parts, plain, literals);
      parts.add(new Part(null, text.substring(at + 1, end)));
      at = end + 1;
    }
    add(parts, plain, literals);
    return new Template(text, parts);
  }

  /**
   * Returns a template that gives this text for every row if it is a number, and otherwise this.
   */
  public Template orNumber() {
    return text.matches("[0-9]+")
        ? new Template(text, List.of(new Part(text.getBytes(UTF_8), null)))
        : this;
  }

  /** The field of this name, whatever is in the name. */
  static Template ofField(String name) {
    return new Template(name, List.of(new Part(null, name)));
  }

  private static void add(
      List<Part> parts, StringBuilder plain, Function<String, byte[]> literals) {
    if (!plain.isEmpty()) {
      parts.add(new Part(literals.apply(plain.toString()), null));
      plain.setLength(0);
    }
  }

  /** The names of the fields that it needs. */
  Set<String> fields() {
    Set<String> fields = new TreeSet<>();
    for (Part part : parts) {
      if (part.field() != null) {
        fields.add(part.field());
      }
    }
    return fields;
  }

  /** The same with other names of its fields. */
  Template renamed(UnaryOperator<String> names) {
    return new Template(
        text,
        parts.stream()
            .map(p -> p.field() == null ? p : new Part(null, names.apply(p.field())))
            .toList());
  }

  /** Whether a row has all fields that it needs. */
  boolean isIn(Row row) throws BadRowException {
    for (Part part : parts) {
      if (part.field() != null && row.bytes(part.field()) == null) {
        return false;
      }
    }
    return true;
  }

  /**
   * What it makes of a row.
   *
   * @throws BadRowException where the row lacks a field
   */
  byte[] of(Row row) throws BadRowException {
    if (parts.size() == 1 && parts.get(0).field() != null) {
      return bytes(row, parts.get(0).field());
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (Part part : parts) {
      bytes.writeBytes(part.field() == null ? part.literal() : bytes(row, part.field()));
    }
    return bytes.toByteArray();
  }

  private static byte[] bytes(Row row, String field) throws BadRowException {
    byte[] bytes = row.bytes(field);
    if (bytes == null && row.fields().contains(field)) {
      throw new BadRowException(
          row.line(), "the column " + field + " is null; the record needs a value from it");
    }
    if (bytes == null) {
      throw new BadRowException(
          row.line(),
          "there is no column "
              + field
              + "; the row has the columns "
              + String.join(", ", row.fields()));
    }
    return bytes;
  }

  /** As it was typed. */
  @Override
  public String toString() {
    return text;
  }
}
