import JSONText
import Primitives
import Testing

@testable import ConfigurationAsCode

@Suite struct ApplicationTests {
  private let billing = """
    app_defaults {
      pipeline_issuer   = "https://git.example.com"
      pipeline_audience = "coffer"
    }
    app "billing" {
      namespaces = ["shop"]
      repository = "shop/billing"
      database   = "main"
      grants     = ["billing"]
      reads      = ["ledger/rates"]
      generate "session_key" { format = "hex" length = 32 }
      value "smtp_password" { description = "of the mail server" }
      value "smtp_port" { kind = "port" }
    }
    app "ledger" {
      share "rates" { with = ["billing"] }
    }

    """

  private func read(_ text: String) throws -> DeclaredConfiguration {
    try DeclaredConfiguration([SourceFile(path: "apps.hcl", text: text)])
  }

  private func error(_ text: String) -> String {
    do {
      _ = try read(text)
      return "accepted"
    } catch { return "\(error)" }
  }

  @Test(arguments: [
    (
      #"app "a" { folders = ["b"] } app "b" {}"#,
      #""a" cannot have kvv2/b/config, which belongs to the application "b""#
    ),
    (#"app "a" { folders = ["x/*"] } app "b" { folders = ["x/y"] }"#, #""a" cannot have kvv2/x/y/"#),
    (#"app "a" { folders = ["x"] } app "b" { folders = ["x"] }"#, "cannot have kvv2/x/"),
    (#"app "a" { folders = ["x"] } app "b" { secret "x/y/z" {} }"#, "cannot have kvv2/x/y/z"),
    (#"app "a" { secret "b/config" {} } app "b" {}"#, "have the same secret"),
    (#"app "a" { secret "b/key" {} } app "b" { share "key" { with = ["a"] } }"#, "have the same secret"),
    (#"app "a" { secret "a/config" {} }"#, "already has the secret"),
    (
      #"secret_versions { mount = "kvv2" path = "coffer/versions" } app "a" { folders = ["coffer"] }"#,
      "secret_versions"
    ),
    (#"app "a" { folders = ["x"] } app "b" { secret "x/y/z" {} }"#, #""a" cannot have kvv2/x/y/z"#),
    (#"app "a" { folders = ["x/y/z"] } app "b" { folders = ["x"] }"#, #""b" cannot have kvv2/x/y/z/"#),
    (#"app "a" { folders = ["x"] } app "b" { copy "k" { from = "kvv2/x/y#k" } }"#, "does not share kvv2/x/y"),
    (#"app "a" {} app "b" { secret "b/x" { copy "k" { from = "kvv2/a/config#k" } } }"#, "does not share"),
    (#"app "a" { folders = ["*"] }"#, "cannot be the path"), (#"app "a" { folders = ["x/+"] }"#, "cannot be the path"),
    (#"app "a" { folders = ["/*"] }"#, "not a valid folder"),
    (#"app "a" { folders = ["x/../b"] }"#, "not a valid folder"),
    (#"variable "v" { default = "" } app "a" { folders = ["team/${var.v}"] }"#, "not a valid folder"),
    (#"app "a" { secret "a/*" {} }"#, #"Use "folders""#), (#"app "a" { secret "a/{{x}}" {} }"#, "cannot be the path"),
    (#"app "a" { secret "a/b" { generate "k" {} value "k" {} } }"#, "the same name"),
    (#"app "a" { secret "a/b" { with = [] } }"#, #"a secret has no "with""#),
    (#"app "a" { folders = ["x"] secret "x/y" {} } app "b" { folders = ["xy"] secret "x" {} }"#, "accepted"),
  ])
  func twoApplicationsCannotClaimOnePath(text: String, reason: String) {
    #expect(error(text).contains(reason), "\(error(text))")
  }

  @Test func aFolderCannotTakeInWhatAuthorizesARotation() {
    let rotation = """
      rotation "key" {
        secret = "kvv2/a/key"
        host   = "api.example.com"
        interval = "30d"
        inputs = { admin = "${kv.kvv2/vendor/admin#token}" }
        create {
          path    = "/keys"
          headers = { Authorization = "{{input.admin}}" }
          take    = { key = "/key" }
        }
        check {
          path    = "/me"
          headers = { Authorization = "{{value.key}}" }
        }
        revoke { path = "/keys/{{value.key}}" }
      }

      """
    #expect(error(rotation + #"app "a" { folders = ["a"] }"#) == "accepted")
    for claim in [#"folders = ["vendor"]"#, #"secret "vendor/admin" {}"#] {
      #expect(error(rotation + "app \"a\" { \(claim) }").contains(#"belongs to the rotation "key""#))
    }
  }

  @Test func aPathThatRepeatsTheMountGetsAWarning() throws {
    #expect(try read(#"app "a" { folders = ["kvv2/a"] }"#).warnings.joined().contains("is kvv2/kvv2/a"))
  }

  private func creationStatements(_ text: String) throws -> [String] {
    let role = try #require(try read(text).objects.first { $0.kind.name == "database_role" })
    return (role.fields["creation_statements"]?.arrayValue ?? []).compactMap(\.stringValue)
  }

  @Test func onlyTheOwnerDecidesWhetherItsRoleIsCreated() throws {
    let statements = try creationStatements(
      """
      app "billing" { database = "main" grants = ["billing", "ledger"] }
      app "ledger" { create_role = true share_role_with = ["billing"] }
      """)
    #expect(statements.count == 4)
    #expect(statements.first?.hasPrefix(#"DO $role$ BEGIN CREATE ROLE "ledger_role" NOLOGIN;"#) == true)
    #expect(statements.contains { $0.contains(#"GRANT "billing_role", "ledger_role" TO "billing_role+shared";"#) })
    #expect(statements.last == #"ALTER ROLE "{{name}}" SET ROLE "billing_role+shared";"#)
  }

  @Test func usersActAsTheRoleOfTheirApplication() throws {
    let statements = try creationStatements(#"app "erp" { database = "main" grants = ["erp"] }"#)
    #expect(statements.last == #"ALTER ROLE "{{name}}" SET ROLE "erp_role";"#)
    #expect(try creationStatements(#"app "erp" { database = "main" }"#).count == 1)
  }

  @Test func roleNamesCannotEndTheirStatement() throws {
    let statements = try creationStatements(
      #"""
      app_defaults { postgresql_role = "{app}\"$role$" }
      app "a" { database = "main" grants = ["a"] create_role = true }
      """#)
    #expect(statements.first?.hasPrefix(#"DO $_role$ BEGIN CREATE ROLE "a""$role$" NOLOGIN;"#) == true)
  }

  @Test func refusesRolesThatNobodyGetsOrThatCollide() {
    #expect(error(#"app "a" { database = "main" create_role = true }"#).contains("has no effect"))
    #expect(error(#"app "a" { create_role = "perhaps" }"#).contains("expected true or false"))
    let colliding = """
      app_defaults { postgresql_role = "\(String(repeating: "x", count: 63)){app}" }
      app "a" { database = "main" }
      app "b" { create_role = true share_role_with = ["a"] }
      """
    #expect(error(colliding).contains("have the same PostgreSQL role"))
  }

  @Test func oneDeclarationLeadsToAllObjects() throws {
    let declared = try read(billing)
    let objects = declared.objects.filter { $0.app == "billing" }
    #expect(
      objects.map(\.path) == [
        "sys/policies/acl/billing", "sys/policies/acl/billing-ops", "postgres/roles/billing",
        "auth/kubernetes/role/billing", "auth/jwt/role/gitea_cicd_billing",
      ])
    #expect(declared.secrets.map(\.title) == ["kvv2/billing/config", "kvv2/ledger/config", "kvv2/ledger/rates"])
    let policy = objects[0].fields["policy"]?.stringValue ?? ""
    for path in ["kvv2/data/billing/config", "postgres/creds/billing", "kvv2/data/ledger/rates"] {
      #expect(policy.contains("path \"\(path)\" {\n  capabilities = [\"read\"]\n}"))
    }
    #expect(
      objects[2].fields["creation_statements"]?.arrayValue?.first?.stringValue?.contains(
        "IN ROLE \"billing_role\";") == true)
    #expect(
      objects[4].fields["bound_claims"] == [
        "iss": "https://git.example.com", "repository": "shop/billing", "ref": "refs/heads/main",
        "ref_protected": "true",
      ])
    #expect(objects[4].fields["bound_audiences"] == ["coffer"])
  }

  @Test func theNamingRuleChangesPaths() throws {
    let declared = try read(
      billing.replacing(
        "app_defaults {", with: "app_defaults {\nkv_mount = \"secret\" kv_path = \"apps/{app}\" policy = \"app-{app}\"")
    )
    #expect(declared.secrets.first?.title == "secret/apps/billing")
    #expect(declared.objects.first?.name == "app-billing")
  }

  /// Those who operate an application can list its folder, but no folder that others share.
  @Test(arguments: [("{app}/config", true), ("apps/{app}/a", true), ("apps/{app}", false), ("{app}", false)])
  func listsOwnFolders(path: String, isOwn: Bool) throws {
    let declared = try read("app_defaults { kv_path = \"\(path)\" }\napp \"shop\" {}")
    let policy = declared.objects.first { $0.name == "shop-ops" }?.fields["policy"]?.stringValue ?? ""
    #expect(policy.contains("shop/\" {\n  capabilities = [\"list\"]\n}") == isOwn)
    #expect(policy.contains("list") == isOwn)
  }

  @Test(arguments: [
    ("app \"billing-ops\" {}", "policy \"billing-ops\" is the same object as policy \"billing-ops\""),
    ("app \"billing\" {}", "the application \"billing\" is already declared in apps.hcl:5"),
    ("policy \"Billing\" { policy = \"path \\\"a\\\" {}\" }", "is the same object as"),
    ("app \"other\" { reads = [\"ledger/rates\"] }", "\"ledger\" does not share \"rates\" with \"other\""),
    ("app \"other\" { reads = [\"billing/config\"] }", "\"billing\" does not share \"config\" with \"other\""),
    ("app \"other\" { database = \"main\" grants = [\"billing\"] }", "does not share its PostgreSQL role"),
    ("app \"Other\" {}", "lower-case letters"),
    ("app \"other\" { databse = \"main\" }", "no field \"databse\""),
    ("app \"other\" { generate \"a\" {} value \"a\" {} }", "have the same name"),
    ("app \"other\" { generate \"a\" { length = 4 } }", "from 16 to 1024"),
    ("app_defaults { kv_path = \"shared\" }", "have the same secret, kvv2/shared"),
    ("app_defaults { postgresql_role = \"all\" }\napp \"other\" { database = \"main\" }", "the same PostgreSQL role"),
    ("app_defaults { kv_path = \"{app}/*\" }", "cannot be the path of a secret"),
  ])
  func refusesConflicts(text: String, expected: String) {
    let message = error(billing + text)
    #expect(message.contains(expected), "\(message)")
  }

  @Test(arguments: [
    (#"app "my_shop" {}"#, #""my_shop" cannot be a name in Kubernetes"#),
    (#"app "a" { namespaces = "a, b" }"#, "cannot be a name in Kubernetes"),
    (#"app "a" { namespaces = [] }"#, "pods need a namespace"),
    (#"app "a" { grants = ["a"] }"#, "has no effect"),
    (#"app "a" { branch = "main" }"#, #"need a "repository""#),
    (#"app "a" { repository = "https://git.example.com/a/b" }"#, "must be OWNER/NAME"),
    (#"app "a" { repository = "b" }"#, "must be OWNER/NAME"),
    (#"app "a" { repository = "a/b" branch = "refs/heads/main" }"#, "without refs/heads/"),
  ])
  func warnsOfFieldsThatCannotWork(text: String, expected: String) throws {
    let warnings = try read(billing + "\n" + text).warnings
    #expect(warnings.count == 1 && warnings[0].hasPrefix("apps.hcl:") && warnings[0].contains(expected), "\(warnings)")
  }

  @Test(arguments: [#"app "my_shop" { service_accounts = [] }"#, #"app "a" { namespaces = ["team-*"] }"#])
  func doesNotWarnOfFieldsThatWork(text: String) throws {
    #expect(try read(billing + text).warnings == [])
  }

  @Test(arguments: [
    (#"app "a" { repository = "a/b" branch = "main" environment = "production" }"#, "binds only one"),
    (#"app_defaults { pipeline_ref_protected = "yes" }"#, "must be true or false"),
    (#"app_defaults { pipeline_ref_protected = "" }"#, "must be true or false"),
    (#"app_defaults { token_ttl = "1 hour" }"#, "must be a duration"),
    (#"app_defaults { pipeline_audience = "other" }"#, "already has another value"),
    (#"app_defaults { pipeline_audience = "coffer" }"#, "accepted"),
  ])
  func refusesAmbiguousAndInvalidFields(text: String, expected: String) {
    let message = error(billing + text)
    #expect(message.contains(expected), "\(message)")
  }

  @Test(arguments: [("true", true), (#""True""#, true), ("false", false), (#""false""#, false)])
  func bindsProtectedBranchesUnlessToldOtherwise(value: String, isBound: Bool) throws {
    let declared = try read(billing + "app_defaults { pipeline_ref_protected = \(value) }")
    let role = try #require(declared.objects.first { $0.kind.name == "jwt_role" })
    #expect((role.fields["bound_claims"]?["ref_protected"] != nil) == isBound)
  }

  /// Otherwise any repository of the server could log in.
  @Test func pipelineRolesNeedAnIssuerAndAnAudience() {
    #expect(error("app \"a\" { repository = \"a/b\" }").contains("pipeline_issuer"))
  }

  @Test func generatedValuesAreNeverOverwritten() throws {
    let declared = try read("mount \"kvv2\" { type = \"kv-v2\" }\n" + billing)
    var comparison = Comparison()
    var state = ServerState(objects: [])
    let new = try #require(comparison.secretChanges(declared, state).first)
    #expect(new.keys == ["session_key"])
    #expect(new.refusal == nil)
    #expect(new.values(.seeded(1))["session_key"]?.stringValue?.utf8.count == 64)
    state.secrets["kvv2/billing/config"] = StoredSecretKeys(keys: ["session_key"], version: 3)
    #expect(comparison.secretChanges(declared, state).isEmpty)
    comparison.fillsPlaceholders = true
    let filled = try #require(comparison.secretChanges(declared, state).first)
    #expect(filled.values(.seeded(1)) == ["smtp_password": "placeholder", "smtp_port": "65535"])
    #expect(filled.version == 3)
    // A deleted secret can be restored, but not if new values take its place.
    state.secrets["kvv2/billing/config"] = StoredSecretKeys(version: 3, isDeleted: true)
    #expect(comparison.secretChanges(declared, state).first?.refusal?.contains("kv undelete") == true)
  }

  @Test func explainsWhoCanUseAnApplication() throws {
    let declared = try read(billing + "group \"finance\" { policies = [\"billing-ops\"] }")
    let text = try #require(declared.explanation(of: "billing")).joined(separator: "\n")
    #expect(text.contains("  kvv2/billing/config\n    session_key: generated\n"))
    #expect(text.contains("    pods with the ServiceAccount billing in the namespace shop\n"))
    #expect(text.contains("repository=shop/billing, ref=refs/heads/main"))
    #expect(text.contains("    group \"finance\""))
    #expect(declared.explanation(of: "other") == nil)
  }

  @Test func drawsWhoReadsWhat() throws {
    let declared = try read(
      "mount \"kvv2\" { type = \"kv-v2\" }\nmount \"postgres\" { type = \"database\" }\n" + billing)
    let lines = Diagram.text(declared.objects).lines
    #expect(lines.first == "flowchart LR")
    #expect(lines.contains("  m0[(\"kvv2 (kv-v2)\")]"))
    #expect(lines.contains { $0.hasSuffix("-->|reads| m1") })
    #expect(lines.contains { $0.hasSuffix("-->|reads, writes| m0") })
  }

  @Test func builtInPoliciesAreNotReplaced() {
    #expect(error(#"app "default" {}"#).contains("built-in"))
    #expect(error("app_defaults { ops_policy = \"Default\" }\napp \"a\" {}").contains("built-in"))
    #expect(error("variable \"a\" { default = \"default\" }\npolicy \"${var.a}\" {}").contains("built-in"))
  }

  @Test func warnsAboutAllNamespaces() throws {
    #expect(try read(#"app "a" { namespaces = ["*"] }"#).warnings.first?.contains("any namespace") == true)
  }

  @Test(arguments: [#"x" { capabilities = ["read"] } path "secret"#, "*", "+", "{{identity.entity.name}}", "a\n", "\\"])
  func variablesAddNoRules(_ value: String) throws {
    for text in [
      #"path "a/${var.b}" { capabilities = ["read"] }"#,
      #"policy "a" { policy = "path \"a/${var.b}\" { capabilities = [\"read\"] }" }"#,
      "app_defaults { database_role = \"${var.b}\" }\napp \"a\" { database = \"main\" }",
    ] {
      let files = [SourceFile(path: "a.hcl", text: text)]
      _ = try DeclaredConfiguration(files, variables: ["b": "feature/a-1"])
      #expect(throws: ConfigurationFileError.self) { try DeclaredConfiguration(files, variables: ["b": value]) }
    }
  }

  @Test(arguments: [
    [#"path "${var.b}/*" { capabilities = ["read"] }"#, ""],
    [#"path "a/${var.b}/*" { capabilities = ["deny"] }"#, "x/"],
    [#"path "a/${var.b}*" { capabilities = ["read"] }"#, ""],
    [#"policy "${var.b}" { policy = "path \"a\" { capabilities = [\"read\"] }" }"#, "default "],
    [#"approle_role "approle" "a" { token_policies = "preview-${var.b}" }"#, "x,admin"],
  ])
  func variablesWidenNothing(_ test: [String]) throws {
    let files = [SourceFile(path: "a.hcl", text: test[0])]
    _ = try DeclaredConfiguration(files, variables: ["b": "x"])
    #expect(throws: ConfigurationFileError.self) { try DeclaredConfiguration(files, variables: ["b": test[1]]) }
  }
}
