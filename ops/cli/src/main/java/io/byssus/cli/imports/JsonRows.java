package io.byssus.cli.imports;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads JSON lines: an object on each. */
final class JsonRows implements RowReader {
  static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          // Else 100.0 would become 1E+2.
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private final EncodedReader text;
  private final BufferedReader lines;
  private final Columns columns;
  private long line;
  private String last;
  private boolean ahead;

  /**
   * Reads the first row.
   *
   * @param lines reads {@code text}, from its beginning
   * @throws ByssusException where it is none: then the rest would not be either
   */
  JsonRows(EncodedReader text, BufferedReader lines) throws IOException {
    this.text = text;
    this.lines = lines;
    this.ahead = readLine();
    try {
      this.columns = ahead ? columns(parse()) : new Columns(List.of());
    } catch (BadRowException e) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          e.getMessage()
              + ". Convert an array with 'jq -c .[]', or multi-line objects with 'jq -c .'",
          e);
    }
  }

  private static Columns columns(ObjectNode first) {
    Set<String> names = new LinkedHashSet<>();
    first.fieldNames().forEachRemaining(name -> names.add(JsonRow.plain(name)));
    return new Columns(List.copyOf(names));
  }

  /** Goes to the next line that has content. */
  private boolean readLine() throws IOException {
    do {
      line++;
      text.rowBegins(line);
      last = lines.readLine();
    } while (last != null && last.isBlank());
    return last != null;
  }

  private ObjectNode parse() throws BadRowException {
    try {
      if (JSON.readTree(last) instanceof ObjectNode object) {
        return object;
      }
      throw new BadRowException(line, "is not a JSON object");
    } catch (JsonEOFException e) {
      throw new BadRowException(line, "is not a JSON object: it does not end on its line");
    } catch (JsonProcessingException e) {
      throw new BadRowException(line, "is not a JSON object: " + reason(e));
    }
  }

  /** The parser's message without the advice about its own options. */
  static String reason(JsonProcessingException e) {
    return e.getOriginalMessage().replaceFirst(": enable `.*", "");
  }

  @Override
  public Columns columns() {
    return columns;
  }

  @Override
  public Optional<Row> next() throws IOException, BadRowException {
    boolean found = ahead || readLine();
    ahead = false;
    return found ? Optional.of(new JsonRow(line, parse(), last.strip())) : Optional.empty();
  }

  @Override
  public String badRow() {
    return last;
  }

  @Override
  public String header() {
    return "";
  }

  @Override
  public String description() {
    return "JSON lines";
  }
}
