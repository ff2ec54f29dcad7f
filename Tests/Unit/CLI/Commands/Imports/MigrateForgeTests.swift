import Primitives
import Testing

/// Tests/System/data/imports runs the workflows.
@Suite struct MigrateForgeTests {
  let fixture = CommandFixture()

  private func run(_ words: String...) -> Int32 {
    fixture.onPreflight("kvv2/shop/config", mount: "kvv2/")
    return fixture.runAll(["migrate", "forge"] + words)
  }

  @Test func printsAWorkflow() {
    #expect(run("kvv2/shop/config", "DB_PASSWORD", "API_KEY") == 0)
    for line in [
      "# Commit this file as .gitea/workflows/move-secrets.yaml", "  id-token: write",
      "          COFFER_AUDIENCE: http://127.0.0.1:8200", "          COFFER_NAMES: DB_PASSWORD API_KEY",
      "          COFFER_LOGIN_URL: http://127.0.0.1:8200/v1/auth/jwt/login", "          COFFER_ROLE: gitea_cicd_shop",
      "          COFFER_SECRET_URL: http://127.0.0.1:8200/v1/kvv2/data/shop/config",
      "          VALUE_API_KEY: ${{ secrets.API_KEY }}", "          set +x -eu",
    ] { #expect(fixture.output.contains("\n" + line), "\(line)") }
    #expect(fixture.output.contains("options: {cas: 0}"))
    #expect(fixture.errors.contains("without encryption"))
  }

  @Test func followsItsFlags() {
    #expect(run("-type=forgejo", "-force", "-role=r", "-path=auth/forge/", "-audience=a", "kvv2/shop/config", "A") == 0)
    #expect(fixture.output.contains("\nenable-openid-connect: true\n") && !fixture.output.contains("cas"))
    #expect(fixture.output.contains("COFFER_ROLE: r\n") && fixture.output.contains("COFFER_AUDIENCE: a\n"))
    #expect(run("-type=gitlab", "kvv2/shop/config", "A") == 0)
    #expect(fixture.output.contains("\n      aud: http://127.0.0.1:8200\n") && !fixture.output.contains("VALUE_"))
  }

  /// A runner does not have the certificates of this machine.
  @Test func containsThePrivateAuthority() {
    fixture.variables["VAULT_CACERT"] = "/ca.pem"
    fixture.files["/ca.pem"] = Array("-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n".utf8)
    #expect(run("kvv2/shop/config", "A") == 0)
    #expect(
      fixture.output.contains("          COFFER_CA: |\n            -----BEGIN CERTIFICATE-----\n            AAAA\n"))
    #expect(fixture.output.contains("--cacert"))
  }

  @Test(arguments: [
    (["kvv2/shop/config", "A-B"], "A-B cannot be the name"), (["kvv2/shop/config", "1A"], "1A cannot be the name"),
    (["kvv2/shop/config", "A", "A"], "twice"), (["-type=svn", "kvv2/shop/config", "A"], "Unknown forge: svn"),
    (["kvv2/shop/config"], "Not enough arguments"),
  ])
  func refusesOtherArguments(words: [String], reason: String) {
    #expect(fixture.runAll(["migrate", "forge"] + words) == 1)
    #expect(fixture.errors.contains(reason), "\(fixture.errors)")
  }
}
