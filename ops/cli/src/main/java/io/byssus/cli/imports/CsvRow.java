package io.byssus.cli.imports;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;

/**
 * A row of separated values.
 *
 * @param cells at least as many as the table has columns
 */
record CsvRow(long line, List<String> cells, CsvTable table) implements Row {
  private static final JsonFactory JSON = new JsonFactory();

  @Override
  public Collection<String> fields() {
    return table.names();
  }

  @Override
  public byte[] bytes(String field) throws BadRowException {
    if (table.index(field) == null) {
      return null;
    }
    String content = content(field);
    if (!table.isBase64(field, cells)) {
      return BadBytes.utf8(content, field, line);
    }
    try {
      return Base64.getDecoder().decode(content);
    } catch (IllegalArgumentException e) {
      throw new BadRowException(
          line,
          field
              + " is not valid base64, although the row's 'base64' column marks it as"
              + " base64-encoded");
    }
  }

  private String content(String field) throws BadRowException {
    int index = table.index(field);
    if (index < 0) {
      throw new BadRowException(
          line, "two columns are called " + field + "; rename one of them in the header");
    }
    return table.content(cells.get(index));
  }

  @Override
  public byte[] object() throws BadRowException {
    List<String> named = new ArrayList<>(table.names().size());
    for (int i = 0; i < table.names().size(); i++) {
      if (!table.names().get(i).isEmpty()) {
        named.add(table.names().get(i));
      } else if (!cells.get(i).isBlank()) {
        throw new BadRowException(
            line,
            "column "
                + (i + 1)
                + " has the value '"
                + cells.get(i)
                + "' and no name; name it in the header, or select columns with --value");
      }
    }
    return object(named);
  }

  /**
   * The whole row. A column without a name, such as pandas' index, gets the name that Spark gives
   * it.
   */
  ObjectNode withAllColumns() throws BadRowException {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    for (int i = 0; i < table.names().size(); i++) {
      String name = table.names().get(i);
      if (!name.isEmpty()) {
        object.put(name, content(name));
      } else if (!cells.get(i).isBlank()) {
        String given = "_c" + i;
        while (table.index(given) != null) {
          given += "_";
        }
        object.put(given, table.content(cells.get(i)));
      }
    }
    return object;
  }

  @Override
  public byte[] object(Collection<String> fields) throws BadRowException {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = JSON.createGenerator(text)) {
      json.writeStartObject();
      for (String field : fields) {
        json.writeStringField(field, content(field));
      }
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return BadBytes.utf8(text.toString(), "the row", line);
  }

  @Override
  public String source() {
    return CsvRows.print(cells, table.delimiter());
  }
}
