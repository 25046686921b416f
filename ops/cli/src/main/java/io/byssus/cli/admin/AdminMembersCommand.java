package io.byssus.cli.admin;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.DurationConverter;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.StatusPoll;
import io.byssus.cli.core.Streams;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.admin.MemberDescription;
import io.byssus.client.admin.MemberDescription.State;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus admin members}: the control plane's Raft group. */
@Command(
    name = "members",
    description = "Lists, adds and removes the members of the control plane.",
    footer = {
      "",
      "Replace a member by a process that was started with 'join: true':",
      "  byssus admin members remove cp-2",
      "  byssus admin members add cp-4.example.com:7402"
    },
    subcommands = {
      AdminMembersCommand.ListCommand.class,
      AdminMembersCommand.AddCommand.class,
      AdminMembersCommand.RemoveCommand.class
    })
final class AdminMembersCommand {
  private AdminMembersCommand() {}

  @Command(name = "list", description = "Lists the members of the control plane.")
  static final class ListCommand extends ClientCommand {

    @Mixin private Output output;

    @Override
    protected int run(ByssusClient client) {
      List<MemberDescription> members = client.members().list();
      Table table = new Table("MEMBER", "ADDRESS", "RAFT ADDRESS", "STATE");
      members.forEach(
          each -> table.row(each.id(), each.address(), each.raftAddress(), state(each)));
      output.print(streams, members, AdminMembersCommand::json, table, "no members");
      return ExitCodes.OK;
    }
  }

  @Command(
      name = "add",
      description = {
        "Adds a member to the control plane, and waits until it votes.",
        "First start the new member with 'join: true' and an empty data directory. All existing"
            + " members must be up, so remove a failed member before you add its replacement."
      },
      footer = {"", "Example:", "  byssus admin members add cp-4.example.com:7402"})
  static final class AddCommand extends ClientCommand {

    @Mixin private Change change;

    @Parameters(
        paramLabel = "ADDRESS",
        description = "The new member's gRPC address, as host:port.")
    private String address;

    @Override
    protected int run(ByssusClient client) throws InterruptedException {
      MemberDescription added = client.members().add(address);
      String done = added.state() == State.VOTING ? "is already a member" : "was added";
      return change.await(streams, client, added.id(), State.JOINING, done);
    }
  }

  @Command(
      name = "remove",
      description = {
        "Removes a member from the control plane, and waits until it no longer votes.",
        "The member may be the leader, be down, or still be joining. A majority of the remaining"
            + " members must be up. Afterwards, stop the removed member and delete its data"
            + " directory."
      },
      footer = {"", "Example:", "  byssus admin members remove cp-2"})
  static final class RemoveCommand extends ClientCommand {

    @Mixin private Change change;

    @Parameters(
        paramLabel = "MEMBER",
        description = "The id that 'byssus admin members list' shows.")
    private String id;

    @Override
    protected int run(ByssusClient client) throws InterruptedException {
      String done = client.members().remove(id) ? "was removed" : "was already removed";
      return change.await(streams, client, id, State.LEAVING, done);
    }
  }

  /** Waits for a recorded change, and prints its result. */
  static final class Change {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    @Mixin private Output output;

    @Option(
        names = "--wait",
        paramLabel = "TIME",
        defaultValue = "1m",
        converter = DurationConverter.class,
        description =
            "How long to wait (default: ${DEFAULT-VALUE}). A timeout does not cancel the membership"
                + " change.")
    private Duration wait;

    int await(Streams streams, ByssusClient client, String id, State pending, String done)
        throws InterruptedException {
      var poll = new StatusPoll(streams.err()::println);
      Optional<List<MemberDescription>> last =
          Await.value(
              wait,
              POLL_INTERVAL,
              () -> poll.call(client.members()::list),
              all -> all.isPresent() && !has(all.get(), id, pending));
      poll.requireStatus();
      List<MemberDescription> members = last.orElseThrow();
      if (has(members, id, pending)) {
        streams
            .err()
            .printf(
                "%s is still %s; the change continues. %s%n",
                id,
                name(pending),
                pending == State.LEAVING
                    ? "Check that a majority of the other members is up."
                    : "Check that all members are up and can reach its Raft address, or cancel the"
                        + " change with 'byssus admin members remove'.");
        return ExitCodes.UNAVAILABLE;
      }
      if (pending == State.JOINING && !has(members, id, State.VOTING)) {
        streams.err().println(id + " was removed while it was joining");
        return ExitCodes.CONFLICT;
      }
      if (output.json()) {
        Output.printAll(streams, members, AdminMembersCommand::json);
      } else {
        int size = (int) members.stream().filter(each -> each.state() == State.VOTING).count();
        streams
            .out()
            .printf(
                "%s %s; the control plane has %d voting member%s and needs %d up%n",
                id, done, size, size == 1 ? "" : "s", size / 2 + 1);
      }
      return ExitCodes.OK;
    }

    private static boolean has(List<MemberDescription> members, String id, State state) {
      return members.stream().anyMatch(each -> each.id().equals(id) && each.state() == state);
    }
  }

  private static String name(State state) {
    return state.name().toLowerCase(Locale.ROOT);
  }

  private static String state(MemberDescription member) {
    if (member.state() == State.JOINING) {
      return name(member.state());
    }
    return (member.up() ? "up" : "down")
        + (member.leader() ? ", leader" : "")
        + (member.state() == State.VOTING ? "" : ", " + name(member.state()));
  }

  private static ObjectNode json(MemberDescription member) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("id", member.id())
        .put("address", member.address())
        .put("raft_address", member.raftAddress())
        .put("state", name(member.state()))
        .put("up", member.up())
        .put("leader", member.leader());
  }
}
