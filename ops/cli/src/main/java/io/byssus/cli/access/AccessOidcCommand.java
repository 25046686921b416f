package io.byssus.cli.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.Output;
import io.byssus.cli.imports.SmallText;
import io.byssus.client.ByssusClient;
import io.byssus.client.access.AccessDescription;
import io.byssus.client.access.OidcProvider;
import io.byssus.client.access.PolicyChange;
import io.byssus.model.ByssusException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus access oidc}: shows, sets or removes the OIDC provider. */
@Command(
    name = "oidc",
    description = {
      "Shows, sets or removes the OIDC provider whose tokens are accepted.",
      "Without options, shows the provider. Roles list the provider's users as oidc:SUBJECT and its"
          + " groups as group:NAME. The control plane fetches the provider's keys now and every"
          + " five minutes."
    },
    footer = {
      "",
      "Example:",
      "  byssus access oidc --issuer https://login.example.org --audience byssus \\",
      "    --keys-url https://login.example.org/keys --groups-claim groups"
    })
final class AccessOidcCommand extends ClientCommand {

  @Mixin private Output output;

  @ArgGroup(exclusive = false)
  private ProviderOptions provider;

  @Option(names = "--remove", description = "Stop accepting OIDC tokens.")
  private boolean remove;

  private static final class ProviderOptions {
    private static final int MAX_FILE_CHARACTERS = 1 << 20;

    @Option(
        names = "--issuer",
        paramLabel = "ISSUER",
        required = true,
        description = "The exact value of the tokens' iss claim.")
    private String issuer;

    @Option(
        names = "--audience",
        paramLabel = "AUDIENCE",
        required = true,
        description = "The value that the tokens' aud claim must contain.")
    private String audience;

    @Option(
        names = "--keys-url",
        paramLabel = "URL",
        required = true,
        description = "The https URL of the provider's JSON Web Key Set (its jwks_uri).")
    private String keysUrl;

    @Option(
        names = "--groups-claim",
        paramLabel = "CLAIM",
        description = "The top-level claim that lists a user's groups. Default: none.")
    private String groupsClaim = "";

    @Option(
        names = "--keys-ca",
        paramLabel = "FILE",
        description =
            "PEM certificates that verify the server of --keys-url. Default: the authorities that"
                + " the control plane's JVM trusts.")
    private Path keysCa;

    OidcProvider read() throws IOException {
      return new OidcProvider(
          issuer, audience, keysUrl, groupsClaim, keysCa == null ? "" : authorities());
    }

    private String authorities() throws IOException {
      try (InputStream in = Files.newInputStream(keysCa)) {
        String pem = SmallText.read(in, MAX_FILE_CHARACTERS).text();
        if (!pem.contains("BEGIN CERTIFICATE") || pem.contains("PRIVATE KEY")) {
          throw ByssusException.invalid(
              "--keys-ca", "must be a file with PEM certificates and no private key");
        }
        return pem;
      }
    }
  }

  @Override
  protected void prepare() {
    if (remove && provider != null) {
      throw usage("--remove cannot be combined with a provider's options");
    }
  }

  @Override
  protected int run(ByssusClient client) throws IOException {
    if (remove) {
      return print(client.access().removeOidc(), Optional.empty());
    }
    if (provider != null) {
      OidcProvider wanted = provider.read();
      return print(client.access().setOidc(wanted), Optional.of(wanted));
    }
    AccessDescription access = client.access().describe();
    return print(new PolicyChange(access.revision(), List.of()), access.oidc());
  }

  private int print(PolicyChange change, Optional<OidcProvider> oidc) {
    ObjectNode json = AccessText.object();
    json.set("oidc", oidc.map(AccessText::json).orElse(null));
    List<String> lines =
        oidc.map(AccessOidcCommand::lines)
            .orElse(List.of("no OIDC provider; OIDC tokens are not accepted"));
    return AccessText.printChange(streams, output, change, json, lines);
  }

  private static List<String> lines(OidcProvider oidc) {
    return List.of(
        "issuer:       " + oidc.issuer(),
        "audience:     " + oidc.audience(),
        "keys:         " + oidc.keysUrl() + (oidc.keysCa().isEmpty() ? "" : " (with --keys-ca)"),
        "groups claim: " + (oidc.groupsClaim().isEmpty() ? "none" : oidc.groupsClaim()));
  }
}
