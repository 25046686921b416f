package io.byssus.clustermap.reads;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.clustermap.replicas.ReadLevel;
import io.byssus.clustermap.scans.PageTokens;
import io.byssus.clustermap.scans.ScanSelection;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Position;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.PageToken;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.ListVersionsRequest;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.ReadOptions;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanShardRequest;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds what a read in pages begins with: the namespace, the shard, the position that must be seen,
 * and the place where the page before ended.
 */
final class PagePlanner {
  private final Supplier<ClusterImage> map;
  private final ShardLocator shards;

  PagePlanner(Supplier<ClusterImage> map, ShardLocator shards) {
    this.map = map;
    this.shards = shards;
  }

  /** A page of versions. */
  VersionList versions(ListVersionsRequest request, NamespaceEntry named) {
    IntToLongFunction hashOf =
        id ->
            PageTokens.versionsHash(
                id,
                request.getKey(),
                request.getFromVersion(),
                request.getToVersion(),
                request.getOldestFirst());
    NamespaceEntry namespace =
        ofPages(named, request.getNamespace(), request.getPageToken(), hashOf);
    int namespaceId = namespace.getRules().getNamespaceId();
    int shard = shards.of(namespaceId, request.getKey().getPartitionKey());
    ReadLevel level = ReadLevel.of(request.getOptions(), namespace);
    long hash = hashOf.applyAsLong(namespaceId);
    Optional<PageToken> token = PageTokens.of("page_token", request.getPageToken(), hash);
    return new VersionList(
        request,
        namespaceId,
        shard,
        level,
        token.map(t -> OptionalLong.of(t.getLastVersion())).orElse(OptionalLong.empty()),
        atLeast(shard, level, request.getOptions(), token),
        hash);
  }

  /** A scan of one partition key. */
  SortKeyScan scan(ScanRequest request, NamespaceEntry named) {
    ScanSelection selection = ScanSelection.of(request);
    NamespaceEntry namespace =
        ofPages(
            named,
            request.getNamespace(),
            request.getPageToken(),
            id -> PageTokens.scanHash(id, request.getPartitionKey(), selection));
    int namespaceId = namespace.getRules().getNamespaceId();
    int shard = shards.of(namespaceId, request.getPartitionKey());
    ReadLevel level = ReadLevel.of(request.getOptions(), namespace);
    long hash = PageTokens.scanHash(namespaceId, request.getPartitionKey(), selection);
    Optional<PageToken> token = PageTokens.of("page_token", request.getPageToken(), hash);
    return new SortKeyScan(
        namespaceId,
        shard,
        level,
        request.getPartitionKey(),
        selection,
        token.map(PageToken::getLastSortKey),
        ScanPlan.wanted(request.getLimit()),
        atLeast(shard, level, request.getOptions(), token),
        hash);
  }

  /** A scan of what a shard holds of a namespace. */
  NamespaceScan scan(ScanShardRequest request, NamespaceEntry named) {
    int shard = request.getShard();
    NamespaceEntry namespace =
        request.getPageToken().isEmpty()
            ? ofOtherShards(named, request)
            : ofPages(
                named,
                request.getNamespace(),
                request.getPageToken(),
                id -> PageTokens.shardHash(id, shard));
    int namespaceId = namespace.getRules().getNamespaceId();
    if (Integer.compareUnsigned(shard, shards.count()) >= 0) {
      throw ByssusException.invalid(
          "shard",
          "is "
              + Integer.toUnsignedString(shard)
              + "; the cluster's shards are 0 to "
              + (shards.count() - 1));
    }
    ReadLevel level = ReadLevel.of(request.getOptions(), namespace);
    long hash = PageTokens.shardHash(namespaceId, shard);
    Optional<PageToken> token = PageTokens.of("page_token", request.getPageToken(), hash);
    return new NamespaceScan(
        namespaceId,
        shard,
        level,
        token.map(
            t ->
                Key.newBuilder()
                    .setPartitionKey(t.getLastPartitionKey())
                    .setSortKey(t.getLastSortKey())
                    .build()),
        ScanPlan.wanted(request.getLimit()),
        atLeast(shard, level, request.getOptions(), token),
        hash);
  }

  /** The namespace that the other shards of the same scan are read from, as for pages. */
  private NamespaceEntry ofOtherShards(NamespaceEntry named, ScanShardRequest request) {
    int id = request.getOptions().getNamespaceId();
    Optional<NamespaceEntry> earlier =
        map.get()
            .namespace(id)
            .filter(ClusterImage::isActive)
            .filter(entry -> sharesName(entry, named, request.getNamespace()));
    if (earlier.isEmpty()) {
      ClusterImage.checkId(named, id);
    }
    return earlier.orElse(named);
  }

  /**
   * The namespace that a page is read from: that of the pages before it. After a rebuild or a bulk
   * replace, the name refers to another namespace, and the two must not be mixed.
   *
   * @param hash of the same read in a namespace of an id
   */
  private NamespaceEntry ofPages(
      NamespaceEntry named, String name, ByteString token, IntToLongFunction hash) {
    if (token.isEmpty()) {
      return named;
    }
    Predicate<NamespaceEntry> began =
        entry ->
            PageTokens.decode(token)
                .filter(t -> t.getScanHash() == hash.applyAsLong(entry.getRules().getNamespaceId()))
                .isPresent();
    NamespaceEntry found =
        began.test(named)
            ? named
            : map.get().namespaces().stream()
                .filter(entry -> sharesName(entry, named, name))
                .filter(began)
                .findFirst()
                .orElse(named);
    if (!ClusterImage.isActive(found)) {
      throw replaced(name);
    }
    return found;
  }

  /**
   * Whether a read of a name may continue in another namespace. That includes a sealed one, because
   * the read may have begun on a dispatcher that already has the switch in its map.
   */
  private boolean sharesName(NamespaceEntry entry, NamespaceEntry named, String name) {
    return ClusterImage.isOwnName(named, name)
        ? Replacements.isKeptBeside(entry, named) && Replacements.isReadOnly(entry)
        : wasServedLike(entry, named);
  }

  private static ByssusException replaced(String name) {
    return new ByssusException(
        ErrorCode.NAMESPACE_CHANGED,
        "namespace '%s' was replaced after the page token was issued; read from the first page"
            .formatted(name));
  }

  /**
   * Whether a namespace is another generation behind the name of a served one. A page token or an
   * id selects no other namespace, because permissions are checked on the name.
   */
  private boolean wasServedLike(NamespaceEntry entry, NamespaceEntry served) {
    return ClusterImage.isActive(entry)
        && !(entry.getServedAs().isEmpty() && entry.getWasServedAs().isEmpty())
        && ClusterImage.publicName(entry).equals(served.getServedAs());
  }

  /** The same for many scans: all are read from the namespace of the first that goes on. */
  NamespaceEntry ofPages(NamespaceEntry named, MultiScanRequest request) {
    NamespaceEntry found = ofFirstToken(named, request);
    int expected = request.getOptions().getNamespaceId();
    // A client reads the rest of its scans, which may have no tokens, from the expected namespace.
    if (found.hasReplacement() && expected != 0 && expected != found.getRules().getNamespaceId()) {
      throw replaced(request.getNamespace());
    }
    return found;
  }

  private NamespaceEntry ofFirstToken(NamespaceEntry named, MultiScanRequest request) {
    return request.getScansList().stream()
        .filter(scan -> !scan.getPageToken().isEmpty())
        .findFirst()
        .map(
            scan ->
                ofPages(
                    named,
                    request.getNamespace(),
                    scan.getPageToken(),
                    id -> PageTokens.scanHash(id, scan.getPartitionKey(), ScanSelection.of(scan))))
        .orElse(named);
  }

  private long atLeast(int shard, ReadLevel level, ReadOptions options, Optional<PageToken> token) {
    long seen = shards.atLeast(shard, level, options);
    return token
        .map(t -> Position.later(seen, shards.notLost(shard, t.getPosition())))
        .orElse(seen);
  }
}
