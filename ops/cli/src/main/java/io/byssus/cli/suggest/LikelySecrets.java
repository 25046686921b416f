package io.byssus.cli.suggest;

import io.byssus.tables.origin.Column;
import io.byssus.tables.origin.ColumnType.Kind;
import io.byssus.tables.origin.Table;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The columns whose names suggest a secret, each as {@code DATABASE.TABLE.COLUMN}.
 *
 * @param masked text columns
 * @param leftOut binary and structured columns, which not every source can mask
 * @param keys columns that cannot be hidden, because they identify or join rows
 */
record LikelySecrets(List<String> masked, List<String> leftOut, List<String> keys) {
  private static final Pattern NAME =
      Pattern.compile(
          ".*(password|passwd|passphrase|secret|token|credential|card_?number|(backup|recovery)_?code"
              + "|cookie|webhook_?(url|link)"
              + "|(api|auth|private|secret|access|signing|encryption|activation|session|twofa|mfa|t?otp|hmac|master|client|consumer|crypto|licen[cs]e|reset|unlock|verification|confirmation|webhook|stream)_?key"
              + "|(auth|authorization|verification|confirmation|reset|t?otp)_?code|(t?otp|mfa)_?seed|security_?answer"
              + "|(^|_)(pass|pwd|salt|ssn|cvv|iban|t?otp|hmac|jwt))s?"
              + "(_?(hash|hashed|digest|data|enc|encrypted|ciphertext|value|new|old|current|previous|te?mp|v?\\d{1,2})){0,3}");

  private static final Set<Kind> HARMLESS = EnumSet.of(Kind.BOOLEAN, Kind.DATETIME, Kind.TIMESTAMP);

  static boolean isSecret(String column, Kind kind) {
    String words = column.replaceAll("(?<=[a-z])(?=[A-Z])|[ -]", "_").toLowerCase(Locale.ROOT);
    boolean counter = kind == Kind.INTEGER && words.contains("tokens");
    return !counter && !HARMLESS.contains(kind) && NAME.matcher(words).matches();
  }

  static LikelySecrets of(Map<String, Table> tables) {
    Set<String> keyColumns = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    tables.forEach(
        (name, table) -> {
          table.primaryKey().forEach(column -> keyColumns.add(name + "." + column));
          for (Table.ForeignKey key : table.foreignKeys()) {
            key.columns().keySet().forEach(column -> keyColumns.add(name + "." + column));
            key.columns().values().forEach(column -> keyColumns.add(key.target() + "." + column));
          }
        });
    var found = new LikelySecrets(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    tables.forEach(
        (name, table) -> {
          for (Column column : table.columns().values()) {
            Kind kind = column.type().kind();
            if (isSecret(column.name(), kind)) {
              boolean text = kind == Kind.TEXT || kind == Kind.PADDED_TEXT;
              List<String> hidden = text ? found.masked : found.leftOut;
              (keyColumns.contains(name + "." + column.name()) ? found.keys : hidden)
                  .add(name + "." + column.name().replace('.', '*'));
            }
          }
        });
    return found;
  }
}
