package io.byssus.changes.dynamodb;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.Database;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.database.TableReader;
import io.byssus.changes.database.UnmatchedEntries;
import io.byssus.keys.TableName;
import io.byssus.tables.TablePatterns;
import io.byssus.tables.dynamodb.DynamoDbClients;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.connect.errors.ConnectException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.model.ScanRequest;
import software.amazon.awssdk.services.dynamodb.model.ScanResponse;

/** The DynamoDB tables of a change source. */
public final class DynamoDbDatabase implements Database {
  private static final String NO_TABLES =
      DatabaseCheck.NO_MATCH + "; check the region and the names, which are dynamodb.TABLE";

  /** The limits of the sample of a table. A page has at most 1 MB. */
  private static final int SAMPLE_ITEMS = 1_000;

  private static final int SAMPLE_PAGES = 4;

  private final DynamoDbSettings settings;
  private DatabaseCheck checked;
  private DynamoDbStream stream;

  /** The database that a connector's configuration names. */
  public DynamoDbDatabase(Map<String, String> config) {
    settings = new DynamoDbSettings(config);
  }

  @Override
  public DatabaseCheck check() {
    checked = new DatabaseCheck();
    try (var clients = settings.connect(true)) {
      settings.selected(clients).forEach(name -> check(clients, name));
      checkEntries();
    } catch (SdkException e) {
      checked.problems().add(DynamoDbClients.text(e));
    }
    return checked;
  }

  private void check(DynamoDbClients clients, String name) {
    TableName table = DynamoDbSettings.table(name);
    try {
      Optional<StreamedTable> info = StreamedTable.read(clients, settings, name);
      info.flatMap(found -> found.format().hiddenKey()).ifPresent(checked.problems()::add);
      info.flatMap(StreamedTable::obstacle).ifPresent(why -> checked.leftOut().put(table, why));
      if (info.isEmpty() || checked.leftOut().containsKey(table)) {
        return;
      }
    } catch (SdkException e) {
      // The stream reports the denial. Leaving the table out would empty its mirrors.
      if (!DynamoDbClients.isDenied(e)) {
        throw e;
      }
    }
    checked.tables().put(table.toString(), table);
  }

  private void checkEntries() {
    List<TableName> found = selected(checked);
    if (found.isEmpty()) {
      checked.problems().add(NO_TABLES);
    }
    for (String entry : settings.tables()) {
      if (found.stream().noneMatch(new TablePatterns(List.of(entry))::match)) {
        checked
            .warnings()
            .add(
                "'tables' has %s, which matched no table when capture started; check the name"
                    .formatted(entry));
      }
    }
  }

  private static List<TableName> selected(DatabaseCheck check) {
    return Stream.concat(check.tables().values().stream(), check.leftOut().keySet().stream())
        .toList();
  }

  /** Items have no schema, so an entry must match an attribute of one of the first items. */
  @Override
  public List<String> unmatchedEntries(DatabaseCheck check) {
    UnmatchedEntries entries = settings.unmatchedEntries();
    try (var clients = settings.connect(true)) {
      selected(check).forEach(table -> sample(clients, table, entries));
    } catch (SdkException e) {
      throw new ConnectException(DynamoDbClients.text(e));
    }
    return entries.problems("no attribute in a sample of the selected tables' items");
  }

  private static void sample(DynamoDbClients clients, TableName table, UnmatchedEntries entries) {
    ScanRequest.Builder request =
        ScanRequest.builder().tableName(table.table()).consistentRead(true);
    int remaining = SAMPLE_ITEMS;
    for (int pages = 0; pages < SAMPLE_PAGES && remaining > 0 && entries.mayMatch(table); pages++) {
      ScanResponse page = clients.tables().scan(request.limit(remaining).build());
      page.items().forEach(item -> entries.found(table, item.keySet()));
      remaining = page.lastEvaluatedKey().isEmpty() ? 0 : remaining - page.items().size();
      request.exclusiveStartKey(page.lastEvaluatedKey());
    }
  }

  /** Returns what the stream found. A second description could contradict the stream's notice. */
  @Override
  public Optional<String> check(TableName table) {
    return stream.obstacle(table);
  }

  @Override
  public List<TableName> dropped(Collection<TableName> tables) {
    return tables.stream().filter(table -> !checked.isKnown(table.toString())).toList();
  }

  /** Each table recovers from a gap in its stream separately. */
  @Override
  public Optional<String> obstacle(Map<String, ?> offset) {
    return Optional.empty();
  }

  /** The ARN of a stream contains its account, its table and the time of its creation. */
  @Override
  public Optional<String> difference(Map<String, ?> offset) {
    Map<String, StreamProgress> stored = DynamoDbStream.progress(offset);
    try (var clients = settings.connect(true)) {
      for (Map.Entry<String, StreamProgress> table : stored.entrySet()) {
        String arn = table.getValue().arn();
        if (clients
            .describe(table.getKey())
            .filter(t -> arn.equals(t.latestStreamArn()))
            .isPresent()) {
          return Optional.empty();
        }
      }
    } catch (SdkException e) {
      throw new ConnectException(DynamoDbClients.text(e));
    }
    return stored.isEmpty()
        ? Optional.empty()
        : Optional.of("none of its tables has a stream that was captured");
  }

  @Override
  public ChangeStream stream() {
    stream = new DynamoDbStream(settings, checked);
    return stream;
  }

  @Override
  public TableReader reader() {
    return new ItemReader(settings);
  }
}
