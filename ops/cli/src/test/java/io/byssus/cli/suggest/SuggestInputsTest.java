package io.byssus.cli.suggest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.runtime.config.HostPort;
import io.byssus.tables.origin.ColumnType.Kind;
import io.byssus.tables.origin.Table;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SuggestInputsTest {
  @Test
  void aUrlHasADefaultPortAndEscapes() {
    assertEquals(
        new DatabaseUrl("postgresql", "a+b@corp", new HostPort("db", 5432), "my shop"),
        DatabaseUrl.parse("Postgres://a+b%40corp@db/my%20shop"));
    assertEquals(new HostPort("db", 3307), DatabaseUrl.parse("mysql://a@db:3307/x").address());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "postgres://a:hunter2@db/x",
        "mysql://a:hunter2/@?@db/x",
        "mysql://a@db/x?password=hunter2",
        "host=db password=hunter2",
        "mysql://a@db:99999/hunter2",
        "mysql://a@db/%hunter2"
      })
  void anErrorDoesNotRepeatTheUrl(String url) {
    String error = assertThrows(ByssusException.class, () -> DatabaseUrl.parse(url)).getMessage();
    assertFalse(error.contains("hunter2"), error);
  }

  @Test
  void secretsAreRecognisedByTheEndOfTheirNames() {
    for (String name :
        List.of(
            "password",
            "user_pass",
            "PasswordHash",
            "apiKey",
            "twofa_key",
            "accesstoken",
            "JWTSecret",
            "password_enc",
            "cookie",
            "slack_webhook_link",
            "reset_token",
            "hmac_key",
            "email_change_token_new",
            "email_change_token_current",
            "old_password_hash2",
            "verification_code",
            "otp_backup_codes")) {
      assertTrue(LikelySecrets.isSecret(name, Kind.TEXT), name);
    }
    for (String name :
        List.of(
            "compass",
            "password_changed_at",
            "token_type",
            "secretary",
            "key",
            "country_code",
            "sort_key",
            "new_value")) {
      assertFalse(LikelySecrets.isSecret(name, Kind.TEXT), name);
    }
  }

  @Test
  void theWarningsForALargeDatabaseFitOnAScreen() {
    for (boolean complete : List.of(false, true)) {
      var notes = new Notes(complete);
      List<String> tables = IntStream.range(0, 500).mapToObj(i -> "shop.t" + i).toList();
      tables.forEach(table -> notes.exclude(table, "it has no primary key"));
      tables.forEach(table -> notes.detail(table + " is not joined"));
      notes.list("masked", tables);
      String text = String.join("\n", notes.lines());
      assertEquals(complete ? 502 : 8, notes.lines().size());
      assertEquals(!complete, text.contains("masked: shop.t0, shop.t1, shop.t2 and 497 more"));
      assertEquals(
          !complete,
          text.endsWith("495 more warnings are omitted; --all-warnings shows everything"));
    }
  }

  @Test
  void limitsAreReportedBeforeTheyAreExceeded() {
    SortedMap<String, Table> tables = new TreeMap<>();
    IntStream.range(0, 1_001).forEach(i -> tables.put("shop.t" + i, Table.ABSENT));
    var notes = new Notes(false);
    List<String> views = tables.keySet().stream().limit(101).toList();
    assertFalse(
        new Suggestion("shop", tables, new DefinitionWriter(), notes)
            .write(views)
            .contains("Sink"));
    String text = notes.lines().toString();
    assertTrue(
        text.contains("1001 tables exceed its limit") && text.contains("apply will refuse"), text);
    assertTrue(text.contains("the views need only 101; --only-views"), text);
  }

  @Test
  void aCountOfTokensIsNoSecret() {
    assertFalse(LikelySecrets.isSecret("total_tokens", Kind.INTEGER));
    assertTrue(LikelySecrets.isSecret("oauth_tokens", Kind.JSON));
    assertTrue(LikelySecrets.isSecret("reset_token", Kind.INTEGER));
  }
}
