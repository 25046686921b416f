package io.byssus.changes.columns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.source.Servers;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class CharacterSetsTest {
  @ParameterizedTest
  @EnumSource(Engine.class)
  @SuppressWarnings("InlineFormatString")
  void everyCharacterOfEverySetIsDecodedAsTheServerDoes(Engine engine) throws SQLException {
    DatabaseServer server = Servers.of(engine);
    var decoders = new CharacterSets(server::connect);
    List<String> wrong = new ArrayList<>();
    try (Connection connection = server.connect()) {
      List<String> charsets = charsets(connection);
      assertTrue(charsets.size() >= 39, charsets.toString());
      for (String charset : charsets) {
        String query =
            "SELECT CAST(t AS BINARY), CONVERT(t USING utf8mb4) FROM (SELECT CONVERT(? USING %s) t)"
                + " x";
        try (PreparedStatement statement = connection.prepareStatement(query.formatted(charset))) {
          // gb18030 has all of Unicode, in pages of ten characters.
          statement.setString(1, characters(charset.equals("gb18030") ? 211 : 1));
          try (ResultSet row = statement.executeQuery()) {
            row.next();
            char[] decoded = decoders.decoder(charset).apply(row.getBytes(1)).toCharArray();
            int first = Arrays.mismatch(decoded, row.getString(2).toCharArray());
            if (first >= 0) {
              wrong.add(charset + " at character " + first);
            }
          }
        }
      }
    }
    assertEquals(List.of(), wrong);
  }

  private static String characters(int step) {
    var text = new StringBuilder("\ufeff");
    for (int c = 0; c < 0x1_0400; c += step) {
      if (c < Character.MIN_SURROGATE || c > Character.MAX_SURROGATE) {
        text.appendCodePoint(c);
      }
    }
    return text.toString();
  }

  private static List<String> charsets(Connection connection) throws SQLException {
    List<String> names = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SHOW CHARACTER SET WHERE Charset <> 'binary'")) {
      while (rows.next()) {
        names.add(rows.getString(1));
      }
    }
    return names;
  }
}
