package io.byssus.cli.signals;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.PastInstantText;
import io.byssus.cli.kv.AfterOption;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.signals.Member;
import io.byssus.client.signals.MemberPage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus signals members}: who is a member of a segment. */
@Command(
    name = "members",
    description = {
      "Lists the members of a segment, or checks whether a user is a member.",
      "With USER, prints 'member' (exit code 0) or 'no member' (exit code 3). If a row of the user"
          + " could not be evaluated, the exit code is 6."
    },
    footer = {
      "",
      "Examples:",
      "  byssus signals members film-fans",
      "  byssus signals members film-fans visitor-7 --at 2026-11-22T10:00:00Z"
    })
final class SignalsMembersCommand extends ClientCommand {

  @Mixin private AfterOption after;
  @Mixin private Output output;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "100",
      description = "The maximum number of members; 0: all. Default: ${DEFAULT-VALUE}")
  private long limit;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      converter = PastInstantText.class,
      description =
          "Check whether USER was a member at this time: 2026-11-22T10:00:00Z, or an"
              + " age such as 10m. Default: now")
  private Instant at;

  @Parameters(index = "0", paramLabel = "SEGMENT", description = "The name of the Segment.")
  private String segment;

  @Parameters(index = "1", arity = "0..1", paramLabel = "USER", description = "A user.")
  private String user;

  @Override
  protected void prepare() {
    if (limit < 0) {
      throw usage("--limit must be at least 0, got " + limit);
    }
    if (user == null && at != null) {
      throw usage("--at needs a USER; only current members can be listed");
    }
  }

  @Override
  protected int run(ByssusClient client) {
    if (user == null) {
      list(client);
      return ExitCodes.OK;
    }
    boolean member =
        at == null
            ? after.signals(client).isMember(segment, user)
            : after.signals(client).isMember(segment, user, at);
    streams.out().println(member ? "member" : "no member");
    return member ? ExitCodes.OK : ExitCodes.NOT_FOUND;
  }

  private void list(ByssusClient client) {
    List<Member> members = new ArrayList<>();
    String next = "";
    do {
      MemberPage page = after.signals(client).members(segment, next);
      members.addAll(page.members());
      next = page.next();
    } while (!next.isEmpty() && (limit == 0 || members.size() <= limit));
    List<Member> shown =
        limit == 0 || members.size() <= limit ? members : members.subList(0, (int) limit);
    Table table = new Table("USER", "SINCE", "UNTIL");
    shown.forEach(m -> table.row(m.user(), m.since().toString(), m.until().toString()));
    output.print(
        streams,
        shown,
        m ->
            after.marked(
                JsonNodeFactory.instance
                    .objectNode()
                    .put("user", m.user())
                    .put("since", m.since().toString())
                    .put("until", m.until().toString())),
        table,
        "no current members");
    if (shown.size() < members.size()) {
      streams.err().println("there are more than " + limit + " members; --limit 0 lists all");
    }
  }
}
