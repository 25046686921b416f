package io.byssus.systemtests.answers;

import static io.byssus.systemtests.answers.Table.ACCOUNTS;
import static io.byssus.systemtests.answers.Table.BANS;
import static io.byssus.systemtests.answers.Table.ORDERS;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A result of {@code definitions.yaml}, and the query that it must equal.
 *
 * <p>A query names exactly the columns that its definition names, so it fails if the definition
 * must be held. Its first column is the key. The text {@code ?} stands for a value that cannot be
 * computed; in the column {@code matches}, it stands for a filter that cannot be evaluated.
 */
enum Reader {
  ACCOUNTS_MIRROR(Access.RECORDS, ACCOUNTS, "SELECT * FROM {s}.accounts"),
  ORDERS_MIRROR(Access.RECORDS, ORDERS, "SELECT * FROM {s}.orders"),
  BANS_MIRROR(Access.RECORDS, BANS, "SELECT * FROM {s}.bans"),
  WHOLE_ROW_VIEW(Access.RECORDS, ORDERS, "SELECT * FROM {s}.orders"),
  TRANSACTION_VIEW(Access.RECORDS, ACCOUNTS, Queries.PAGES),
  ROW_VIEW(Access.RECORDS, ORDERS, Queries.VISIBLE_ORDERS),
  INDEX(Access.INDEX, ORDERS, Queries.VISIBLE_ORDERS + " AND o.state = 'open'"),
  TRANSACTION_AGGREGATE(Access.VALUES, ACCOUNTS, Queries.TOTALS),
  ROW_AGGREGATE(Access.VALUES, ACCOUNTS, Queries.TOTALS),
  SEGMENT(Access.MEMBERS, ACCOUNTS, Queries.DEBTORS),
  CHAIN(Access.RECORDS, ACCOUNTS, Queries.RANKS),
  CACHE(Access.REDIS, ORDERS, "SELECT * FROM {s}.orders WHERE id > 0"),
  /** Keeps a copy of the table, with {@code replay}. */
  COPY_WEBHOOK(Access.WEBHOOK, ORDERS, "SELECT * FROM {s}.orders"),
  TABLE_WEBHOOK(Access.WEBHOOK, ORDERS, "SELECT {key}, amount, state FROM {s}.orders"),
  VIEW_WEBHOOK(Access.WEBHOOK, ACCOUNTS, Queries.PAGES);

  /** How the test gets a result. */
  enum Access {
    RECORDS,
    INDEX,
    VALUES,
    MEMBERS,
    REDIS,
    WEBHOOK
  }

  final Access access;
  final String query;
  private final Table keys;

  Reader(Access access, Table keys, String query) {
    this.access = access;
    this.keys = keys;
    this.query = query;
  }

  /** The name of the definition or the mirror in a pipeline. */
  String name(String pipeline) {
    Reader named = this == INDEX ? ROW_VIEW : this;
    String name = named.name().toLowerCase(Locale.ROOT).replace('_', '-');
    return pipeline + "-" + name.replace("-mirror", "");
  }

  List<Integer> ids() {
    return keys.ids();
  }

  boolean uses(Table table) {
    return query.contains("{s}." + table);
  }

  /** Whether the result is in another system, where it has no condition. */
  boolean isExternal() {
    return access == Access.REDIS || access == Access.WEBHOOK;
  }

  /** Whether the key can show part of a transaction while the reader is behind. */
  boolean mayMixCommits(int id) {
    return Set.of(ROW_VIEW, INDEX, ROW_AGGREGATE).contains(this) && Table.BUSY_IDS.contains(id);
  }

  private static final class Queries {
    /** The cast keeps the queries valid if a migration has made the column text. */
    private static final String AMOUNT = "CAST(o.amount AS DECIMAL(20, 2))";

    private static final String SHARES =
        "CASE WHEN MIN(o.parts) = 0 THEN '?' ELSE CONCAT(SUM(%s / NULLIF(o.parts, 0)), '') END";

    static final String PAGES =
        """
        SELECT a.id, a.name, SUM(%s) AS total, %s AS shares
        FROM {s}.accounts a JOIN {s}.orders o ON o.account_id = a.id
        LEFT JOIN {s}.bans b ON b.id = a.id
        WHERE b.id IS NULL OR b.severity < 1 GROUP BY a.id, a.name
        """
            .formatted(AMOUNT, SHARES.formatted(AMOUNT));

    static final String VISIBLE_ORDERS =
        """
        SELECT o.id, o.amount, o.state, a.name,
          CASE WHEN LENGTH(o.note) > 1048576 THEN '?' ELSE CONCAT(LENGTH(o.note), '') END AS letters,
          CASE WHEN o.parts = 0 THEN '?' END AS matches
        FROM {s}.orders o JOIN {s}.accounts a ON a.id = o.account_id
        LEFT JOIN {s}.bans b ON b.id = o.account_id
        WHERE (b.id IS NULL OR b.severity < 1)
        """;

    static final String TOTALS =
        """
        SELECT o.account_id, COUNT(*) AS count, SUM(%s) AS total, %s AS shares,
          COALESCE(SUM(o.discount), 0) AS discounts
        FROM {s}.orders o GROUP BY o.account_id
        """
            .formatted(AMOUNT, SHARES.formatted(AMOUNT));

    static final String DEBTORS =
        """
        SELECT o.account_id, CASE WHEN MIN(o.parts) = 0 THEN '?' END AS matches
        FROM {s}.orders o WHERE o.state = 'open' AND %s > 0 GROUP BY o.account_id
        """
            .formatted(AMOUNT);

    static final String RANKS =
        """
        SELECT a.id, a.name, t.total * 2 AS twice, t.shares
        FROM {s}.accounts a JOIN (%s) t ON t.account_id = a.id
        """
            .formatted(TOTALS);
  }
}
