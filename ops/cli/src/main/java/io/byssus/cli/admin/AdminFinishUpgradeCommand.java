package io.byssus.cli.admin;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.client.ByssusClient;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import picocli.CommandLine.Command;

/** {@code byssus admin finish-upgrade}: lets a cluster write what its new release brought. */
@Command(
    name = "finish-upgrade",
    description = {
      "Finishes an upgrade, once every process runs the new release.",
      "Until then the cluster writes nothing that the old release cannot read, so"
          + " any process can be downgraded. Afterwards a downgrade is not possible."
          + " Without this command the upgrade finishes automatically after a day."
    })
final class AdminFinishUpgradeCommand extends ClientCommand {

  @Override
  protected int run(ByssusClient client) {
    int format = client.admin().finishUpgrade();
    if (format < Formats.HIGHEST) {
      throw new ByssusException(
          ErrorCode.FORMAT_NOT_RAISED,
          ("the cluster's storage format version is %d, and this release has %d, because the"
                  + " control plane runs an earlier release. Upgrade every process, then run this"
                  + " command again")
              .formatted(format, Formats.HIGHEST));
    }
    streams
        .out()
        .println("the upgrade is finished; the cluster's storage format version is " + format);
    return ExitCodes.OK;
  }
}
