package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.StoredRecord;
import io.byssus.client.WriteOptions;
import io.byssus.client.access.AccessLevel;
import io.byssus.client.access.Role;
import io.byssus.client.mergequeue.NewChange;
import io.byssus.systemtests.console.Browser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** With security, the console asks for a token and shows only what its holder may see. */
@Tag("slow")
final class SecureConsoleTest {
  @RegisterExtension static final Browser BROWSER = new Browser();

  @TempDir private static Path folder;
  @AutoClose private static SecureLocalCluster secure;

  @BeforeAll
  static void start() throws Exception {
    secure = SecureLocalCluster.start(folder);
    for (String name : List.of("shop-orders", "shop-prices", "salaries")) {
      secure.admin().admin().createNamespace(name);
      secure.admin().namespace(name).put(Key.of("k"), "a record of " + name);
    }
  }

  private static void open(String path) {
    BROWSER.allowFailure("AccessService/WhoAmI");
    BROWSER.open(secure.cluster().httpUrl() + "/#" + path);
  }

  private static String token(String name, AccessLevel level, String resource) throws IOException {
    return Files.readString(secure.token(name, level, resource)).strip();
  }

  @Test
  void aSharedAddressOpensAfterAValidTokenAndClosesWhenItIsRevoked() throws Exception {
    String token = token("support", AccessLevel.READ, "namespace/shop-*");
    open("/data/shop-orders?key=k");
    BROWSER.awaitText("h1", "Sign in");
    BROWSER.awaitCount("[role=alert], .sidebar", 0);
    BROWSER.screenshot("sign-in");
    BROWSER.type("token", "not-a-token", Keys.ENTER);
    BROWSER.awaitCount("form [role=alert]", 1);

    BROWSER.type("token", token, Keys.ENTER);
    BROWSER.awaitText(".value pre", "a record of shop-orders");
    BROWSER.awaitText(".caller", "token:support");
    assertFalse(BROWSER.address().contains(token));
    assertEquals("{}", BROWSER.script("return document.cookie + JSON.stringify(localStorage)"));

    BROWSER.allowFailure("");
    secure.admin().access().revokeToken("support");
    BROWSER.awaitText("h1", "Sign in");
    BROWSER.awaitNoText("body", "a record of");
  }

  @Test
  void aCallerSeesOnlyItsNamespacesAndCausesNoDeniedCall() throws Exception {
    Role role =
        Role.of("analyst", "token:analyst")
            .granting(AccessLevel.READ, "namespace/shop-orders")
            .granting(AccessLevel.DESCRIBE, "namespace/shop-*");
    secure.admin().access().applyRoles(role);
    String token = secure.admin().access().createToken("analyst").text();
    secure.awaitEnforced();
    open("");
    BROWSER.type("token", token, Keys.ENTER);
    BROWSER.await(
        () -> assertEquals(List.of("shop-orders", "shop-prices"), BROWSER.texts("tbody a")));
    BROWSER.click("shop-prices");
    BROWSER.awaitText(".empty", "read namespace/shop-prices");
    BROWSER.click("Settings and quota");
    BROWSER.awaitText(".facts", "Log order");
    BROWSER.click("Cluster");
    BROWSER.awaitText(".empty", "describe cluster");
    for (String area : List.of("Operations", "Pipelines", "Users", "Merge queue")) {
      BROWSER.click(area);
      BROWSER.awaitText("[aria-current]", area);
      BROWSER.awaitCount(".empty .command", 1);
    }

    BROWSER.allowFailure("AdminService/DescribeNamespace");
    open("/data/salaries?key=k");
    BROWSER.awaitText(".empty", "Permission required", "describe namespace/salaries");
    BROWSER.click("Sign out");
    BROWSER.awaitText("h1", "Sign in");
    assertEquals(0L, BROWSER.script("return sessionStorage.length"));
  }

  @Test
  void actionsAreOfferedOnlyToACallerThatManagesTheCluster() throws Exception {
    open("/cluster/nodes");
    BROWSER.type("token", token("viewer", AccessLevel.DESCRIBE, "cluster"), Keys.ENTER);
    BROWSER.awaitText("tr", "server-1", "Up");
    BROWSER.awaitCount("main button", 0);

    BROWSER.click("Sign out");
    BROWSER.type("token", token("operator", AccessLevel.MANAGE, "cluster"), Keys.ENTER);
    BROWSER.click("Rebalance");
    BROWSER.click("dialog", "Rebalance");
    BROWSER.awaitCount("dialog", 0);
    BROWSER.click("Operations");
    BROWSER.awaitText("tr", "rebalance", "Succeeded");
  }

  @Test
  void aMergeQueueOffersOnlyTheActionsAndLogsThatTheCallerMayUse() throws Exception {
    // No worker runs, so nothing connects to the repository.
    String definition =
        """
        apiVersion: byssus/v1
        kind: MergeQueue
        metadata: {name: %s}
        spec: {repository: 'https://git.invalid/a.git', checks: [{name: ci}]}
        """;
    for (String name : List.of("hidden", "site")) {
      secure.admin().definitions().apply(definition.formatted(name));
    }
    secure.admin().mergeQueue("site").enqueue(NewChange.of("a".repeat(40), "Fix", "dev-1"));

    open("/pipelines");
    BROWSER.type("token", token("author", AccessLevel.WRITE, "MergeQueue/site"), Keys.ENTER);
    BROWSER.await(() -> assertEquals(List.of("site"), BROWSER.texts(".node-name")));
    BROWSER.click("Merge queue");
    BROWSER.click("#1 Fix");
    BROWSER.awaitText(".empty", "read namespace/site-checks");
    assertEquals(List.of("Cancel"), BROWSER.texts("main button"));
    BROWSER.click("site");
    BROWSER.awaitText("tr", "#1 Fix", "ci pending");
    BROWSER.awaitCount(".page-header button", 0);
  }

  @Test
  void aNewTokenWithANewRoleEditsARecordUntilItIsRevoked() throws Exception {
    String administrator = token("owner", AccessLevel.MANAGE, "cluster");
    open("/cluster/access");
    BROWSER.type("token", administrator, Keys.ENTER);
    BROWSER.click("New role");
    BROWSER.type("name", "payroll");
    BROWSER.type("members", "token:payroll");
    BROWSER.type("WRITE", "namespace/salaries");
    BROWSER.click("dialog", "Save");
    BROWSER.awaitText("tr", "payroll", "write namespace/salaries");
    BROWSER.click("New token");
    BROWSER.type("name", "payroll", Keys.ENTER);
    BROWSER.awaitText(".command", "byssus_");
    BROWSER.screenshot("access");
    String token = BROWSER.texts(".command code").get(0);

    BROWSER.click("Sign out");
    open("/data/salaries?key=a%26b/c");
    BROWSER.type("token", token, Keys.ENTER);
    editRecord(secure.admin().namespace("salaries"), Key.of("a&b", "c"));

    BROWSER.click("Sign out");
    open("/cluster/access");
    BROWSER.type("token", administrator, Keys.ENTER);
    String rows = "[aria-label=Tokens] tbody tr";
    BROWSER.awaitText(rows, "token:payroll");
    int row = BROWSER.texts(rows + " td:first-child").indexOf("token:payroll") + 1;
    BROWSER.click(rows + ":nth-child(" + row + ")", "Revoke");
    BROWSER.click("dialog", "Revoke");
    BROWSER.awaitNoText("[aria-label=Tokens]", "token:payroll");
  }

  private static void editRecord(Namespace records, Key key) {
    var latest = ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);
    BROWSER.click("Create");
    BROWSER.type("value", "two\nlines");
    BROWSER.click("dialog", "Write");
    BROWSER.awaitText(".value pre", "lines");
    assertEquals("two\nlines", records.get(key, latest).orElseThrow().valueUtf8());
    BROWSER.awaitText(".command", "curl", "/salaries/records?partitionKey=a%26b&sortKey=c");
    BROWSER.screenshot("record");
    BROWSER.click("Python");
    BROWSER.awaitText(
        ".command",
        "client = byssus.Client(\"",
        "ca_file=",
        "client.namespace(\"salaries\").get((\"a&b\", \"c\"))");

    records.put(key, new byte[] {-1, '\r'}, WriteOptions.defaults().withTtl(Duration.ofDays(1)));
    StoredRecord other = records.get(key, latest).orElseThrow();
    BROWSER.click("Delete");
    BROWSER.click("dialog", "Delete");
    BROWSER.awaitText("dialog", "the record has changed");
    BROWSER.click("dialog", "Close");
    BROWSER.click(".record", "Refresh");
    BROWSER.awaitText(".facts", "" + other.version());
    BROWSER.click("Edit");
    BROWSER.click("dialog", "Write");
    BROWSER.awaitCount("dialog", 0);
    StoredRecord edited = records.get(key, latest).orElseThrow();
    assertArrayEquals(other.value(), edited.value());
    assertEquals(other.expires(), edited.expires());

    BROWSER.awaitText(".facts", "" + edited.version());
    BROWSER.click("Delete");
    BROWSER.click("dialog", "Delete");
    BROWSER.awaitText(".empty", "No record has this key");
  }
}
