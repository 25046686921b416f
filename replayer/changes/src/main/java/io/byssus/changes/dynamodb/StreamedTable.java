package io.byssus.changes.dynamodb;

import io.byssus.changes.database.DatabaseCheck;
import io.byssus.tables.dynamodb.DynamoDbClients;
import java.util.Optional;
import software.amazon.awssdk.services.dynamodb.model.StreamSpecification;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;

/**
 * What capture needs from the description of a table.
 *
 * @param streamArn identifies the table's current stream, unless there is an obstacle
 * @param obstacle why the table cannot be captured, with the next step
 */
record StreamedTable(ItemFormat format, String streamArn, Optional<String> obstacle) {
  static final String NO_STREAM =
      "it has no stream and is not captured; enable DynamoDB Streams on the table, with the"
          + " view type NEW_AND_OLD_IMAGES or NEW_IMAGE";

  /** Returns empty if the table does not exist. */
  static Optional<StreamedTable> read(
      DynamoDbClients clients, DynamoDbSettings settings, String name) {
    return clients.describe(name).map(table -> of(table, settings));
  }

  private static StreamedTable of(TableDescription table, DynamoDbSettings settings) {
    var format = new ItemFormat(table, settings);
    return new StreamedTable(
        format,
        table.latestStreamArn(),
        format
            .hiddenKey()
            .or(
                () ->
                    DatabaseCheck.unsupportedName(
                        settings.topics(), format.table(), format.keyNames()))
            .or(() -> obstacle(table)));
  }

  private static Optional<String> obstacle(TableDescription table) {
    StreamSpecification stream = table.streamSpecification();
    if (stream == null
        || !Boolean.TRUE.equals(stream.streamEnabled())
        || table.latestStreamArn() == null) {
      return Optional.of(NO_STREAM);
    }
    StreamViewType view = stream.streamViewType();
    return view == StreamViewType.NEW_AND_OLD_IMAGES || view == StreamViewType.NEW_IMAGE
        ? Optional.empty()
        : Optional.of(
            ("its stream has the view type %s, which lacks the new items; replace the stream by one"
                    + " with NEW_AND_OLD_IMAGES or NEW_IMAGE")
                .formatted(stream.streamViewTypeAsString()));
  }
}
