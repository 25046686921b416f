package io.byssus.cli.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * A row that is a JSON object. Text is a field's content as it is, anything else the JSON that it
 * is; the field {@code x_base64} stands for the bytes of a field x that is not text.
 *
 * @param source the line without blanks around it
 */
record JsonRow(long line, ObjectNode json, String source) implements Row {
  static final String BASE64 = "_base64";

  /** The name of the field that a name stands for. */
  static String plain(String name) {
    return name.endsWith(BASE64) ? name.substring(0, name.length() - BASE64.length()) : name;
  }

  @Override
  public Collection<String> fields() {
    List<String> names = new ArrayList<>(json.size());
    json.fieldNames().forEachRemaining(name -> names.add(plain(name)));
    return names;
  }

  @Override
  public byte[] bytes(String field) throws BadRowException {
    JsonNode content = json.get(field);
    if (content != null && !content.isNull()) {
      return BadBytes.utf8(
          content.isTextual() ? content.textValue() : content.toString(), field, line);
    }
    JsonNode encoded = json.get(field + BASE64);
    if (encoded == null) {
      return null;
    }
    try {
      return encoded.binaryValue();
    } catch (IOException e) {
      throw new BadRowException(line, field + BASE64 + " is not base64");
    }
  }

  /** The line as it stands: so no number loses a digit. */
  @Override
  public byte[] object() throws BadRowException {
    return BadBytes.utf8(source, "the row", line);
  }

  @Override
  public byte[] object(Collection<String> fields) throws BadRowException {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    for (String field : fields) {
      JsonNode content = json.get(field);
      if (content != null) {
        object.set(field, content);
      }
      JsonNode encoded = json.get(field + BASE64);
      if (encoded != null && !json.hasNonNull(field)) {
        object.set(field + BASE64, encoded);
      }
    }
    return BadBytes.utf8(object.toString(), "the row", line);
  }
}
