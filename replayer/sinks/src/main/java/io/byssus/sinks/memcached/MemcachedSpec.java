package io.byssus.sinks.memcached;

import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.engine.OffsetBackup;
import io.byssus.engine.feed.CacheInvalidation;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.keys.KeyExpression;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.Section;
import io.byssus.sinks.CacheSettings;
import io.byssus.sinks.RowTargetSpec;
import io.byssus.sinks.SinkGeneration;
import io.byssus.sinks.SinkInput;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.TargetSpec;
import io.byssus.sinks.TopicHistory;
import io.byssus.tables.types.FieldUses;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Deletes the cached copies of changed rows from Memcached.
 *
 * @param addresses where its servers listen
 * @param key the name of each row there, in CEL; see {@link KeyExpression}
 * @param fillTime how long a reader may take from reading the database to writing the cache
 */
public record MemcachedSpec(List<HostPort> addresses, String key, Duration fillTime)
    implements RowTargetSpec {
  /** The key of its block in a definition. */
  public static final String KEY = "memcached";

  public MemcachedSpec {
    addresses = List.copyOf(addresses);
  }

  /** Reads its block. */
  public static MemcachedSpec read(Section r) {
    r.about("deletes the cached copies of changed rows from Memcached");
    return new MemcachedSpec(
        r.addresses("addresses")
            .about("the addresses of the Memcached servers")
            .check(servers -> !servers.isEmpty(), "at least one address")
            .required(),
        CacheSettings.key(r),
        CacheSettings.fillTime(r));
  }

  @Override
  public void check(String name, SinkSpec sink, Section spec) {}

  @Override
  public void addNeeds(String name, SinkSpec sink, Needs needs) {
    addresses.forEach(at -> needs.connection(at.toString(), Optional.empty(), Optional.empty()));
  }

  @Override
  public List<Endpoint> endpoints() {
    return addresses.stream().map(at -> Endpoints.of(KEY, at.toString())).toList();
  }

  @Override
  public boolean canSleep() {
    return true;
  }

  @Override
  public boolean isOutside() {
    return true;
  }

  @Override
  public Optional<ConnectionSettings> connection() {
    return Optional.empty();
  }

  @Override
  public List<String> conflicts(TargetSpec running) {
    return List.of();
  }

  @Override
  public Optional<CopyOpener> copies() {
    return Optional.empty();
  }

  @Override
  public void requireUnshared(SinkGeneration sink) {
    throw CacheInvalidation.sharedCache();
  }

  @Override
  public void checkLogin(String sink, UnaryOperator<String> secrets) {}

  @Override
  public SinkTarget writer(
      SinkGeneration sink, SinkInput input, TopicHistory history, OffsetBackup offsets) {
    return new CacheInvalidation(new MemcachedServers(addresses), new KeyExpression(key), fillTime);
  }

  @Override
  public Set<String> keyColumns() {
    return FieldUses.keyColumns(new KeyExpression(key));
  }

  @Override
  public String servingPart() {
    return KEY;
  }

  @Override
  public void removeOutside(SinkGeneration sink) {}
}
