package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.client.Session;
import io.byssus.clustermap.scans.PageTokens;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.model.Formats;
import io.byssus.model.Position;
import io.byssus.proto.internal.v1.PageToken;
import io.byssus.runtime.config.ConfigException;
import io.byssus.systemtests.docs.MarkdownFile;
import io.byssus.testkit.Mutations;
import io.byssus.testkit.RandomRuns;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each parser of user input accepts damaged input or refuses it with its documented exception. */
@Tag("random")
final class ParserFuzzTest {

  @Test
  void aDamagedPageTokenIsRefusedOrMeansTheSame() {
    ByteString valid =
        PageTokens.afterSortKey(7, ByteString.copyFromUtf8("last"), Position.pack(1, 99));
    PageToken meant = PageTokens.decode(valid).orElseThrow();
    fuzz(
        "page tokens",
        1_000,
        random ->
            PageTokens.decode(ByteString.copyFrom(Mutations.of(valid.toByteArray(), random)))
                .ifPresent(token -> assertEquals(meant, Formats.asOf(Formats.HIGHEST, token))));
  }

  @Test
  void aDamagedSessionTokenIsRefusedOrCanBeExportedAgain() {
    byte[] empty = Base64.getUrlDecoder().decode(new Session().export());
    byte[] valid =
        ByteBuffer.allocate(13).put(empty[0]).putInt(3).putLong(Position.pack(1, 99)).array();
    assertTrue(Session.parse(withChecksum(valid)).position(3).isPresent());
    fuzz(
        "session tokens",
        1_000,
        random -> {
          // With a correct checksum, the damage reaches the entries.
          String text =
              random.nextBoolean()
                  ? withChecksum(Mutations.of(valid, random))
                  : Mutations.of(withChecksum(valid), random);
          Session session;
          try {
            session = Session.parse(text);
          } catch (IllegalArgumentException refused) {
            return;
          }
          assertEquals(session.export(), Session.parse(session.export()).export());
        });
  }

  private static String withChecksum(byte[] body) {
    CRC32C crc = new CRC32C();
    crc.update(body);
    ByteBuffer token = ByteBuffer.allocate(body.length + 4).put(body).putInt((int) crc.getValue());
    return Base64.getUrlEncoder().withoutPadding().encodeToString(token.array());
  }

  @Test
  void aDamagedDefinitionIsRefusedWithItsProblemsOrCanBeReadAgain() throws Exception {
    List<String> examples = new ArrayList<>();
    for (String page :
        List.of(
            "capture",
            "sinks",
            "signals",
            "events",
            "views",
            "merge-queue",
            "details/signals",
            "details/views")) {
      MarkdownFile.ofManual(page + ".md").blocks().stream()
          .filter(block -> block.text().startsWith("apiVersion:"))
          .forEach(block -> examples.add(block.text().replaceAll(" +#.*", "")));
    }
    assertFalse(examples.isEmpty());
    fuzz(
        "definitions",
        100,
        random -> {
          String yaml = Mutations.of(examples.get(random.nextInt(examples.size())), random);
          try {
            Definitions.read(yaml).forEach(ParserFuzzTest::readAgain);
          } catch (ConfigException refused) {
            assertFalse(refused.problems().isEmpty(), yaml);
          } catch (RuntimeException | StackOverflowError e) {
            throw new AssertionError(e + " for " + yaml, e);
          }
        });
  }

  private static void readAgain(CheckedDefinition definition) {
    var kind = DefinitionKinds.byName().get(definition.name().kind());
    assertEquals(definition.spec(), Definitions.readStored(definition.yaml(), kind));
  }

  private static void fuzz(String name, int inputsPerRun, Consumer<RandomGenerator> input) {
    RandomRuns.of("ParserFuzzTest, " + name, 1, 300)
        .run(
            seed -> {
              RandomGenerator random = seed.random();
              for (int i = 0; i < inputsPerRun; i++) {
                input.accept(random);
              }
            });
  }
}
