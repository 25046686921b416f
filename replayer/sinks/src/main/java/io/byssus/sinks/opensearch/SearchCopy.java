package io.byssus.sinks.opensearch;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.byssus.engine.verify.TargetCopy;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** A table's rows in an OpenSearch index, which returns each document as it received it. */
final class SearchCopy implements TargetCopy {
  private static final JsonFactory JSON = new JsonFactory();
  private static final int ROWS_PER_CALL = 32;

  private final OpenSearchServer server;
  private final String index;
  private final SearchScroll scroll;

  SearchCopy(OpenSearchServer server, String index) {
    this.server = server;
    this.index = index;
    this.scroll = new SearchScroll(server, index);
  }

  @Override
  public Optional<ByteString> expected(RowKey key, ByteString json) {
    boolean fits = SearchIndex.id(key).getBytes(UTF_8).length <= SearchIndex.MAX_ID_BYTES;
    return fits ? Optional.of(SearchDocument.of(TargetCopy.delivered(json))) : Optional.empty();
  }

  @Override
  public void read(Collection<RowKey> keys, boolean exact, BiConsumer<RowKey, ByteString> rows) {
    for (List<RowKey> some : Iterables.partition(keys, ROWS_PER_CALL)) {
      byte[] response =
          server.post(
              "/" + index + "/_mget", Map.of("ids", some.stream().map(SearchIndex::id).toList()));
      try (JsonParser parser = JSON.createParser(response)) {
        parser.nextToken();
        if (!"docs".equals(parser.nextFieldName()) || parser.nextToken() != JsonToken.START_ARRAY) {
          throw new IOException("it has no list of documents");
        }
        for (RowKey key : some) {
          source(parser, response).ifPresent(row -> rows.accept(key, row));
        }
      } catch (IOException e) {
        throw new IllegalStateException(
            "OpenSearch sent an invalid response for index " + index + ": " + e.getMessage(), e);
      }
    }
  }

  /** Returns the next document as bytes, because parsing it would round its numbers. */
  private Optional<ByteString> source(JsonParser parser, byte[] response) throws IOException {
    Map<String, ByteString> objects = new HashMap<>();
    boolean found = false;
    if (parser.nextToken() != JsonToken.START_OBJECT) {
      throw new IOException("it has fewer documents than requested");
    }
    for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
      JsonToken value = parser.nextToken();
      found |= field.equals("found") && value == JsonToken.VALUE_TRUE;
      int start = (int) parser.currentTokenLocation().getByteOffset();
      parser.skipChildren();
      if (value == JsonToken.START_OBJECT) {
        objects.put(
            field,
            ByteString.copyFrom(
                response, start, (int) parser.currentLocation().getByteOffset() - start));
      }
    }
    if (objects.containsKey("error")) {
      throw new IllegalStateException(
          "OpenSearch failed to read from "
              + index
              + ": "
              + OpenSearchServer.reason(JsonValues.read(objects.get("error").toByteArray())));
    }
    if (found && !objects.containsKey("_source")) {
      throw new IllegalStateException(
          "index " + index + " cannot be verified, because its mapping disables _source");
    }
    return Optional.ofNullable(objects.get("_source"));
  }

  @Override
  public List<RowKey> nextKeys() {
    return scroll.next().stream()
        .map(hit -> SearchIndex.key((String) ((Map<?, ?>) hit).get("_id")))
        .toList();
  }

  @Override
  public void close() {
    scroll.close();
  }
}
