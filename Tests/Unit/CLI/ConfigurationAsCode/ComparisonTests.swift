import JSONText
import Primitives
import Testing

@testable import ConfigurationAsCode

@Suite struct ComparisonTests {
  private func declared(_ text: String) throws -> [ConfigurationObject] {
    let store = "secret_versions { mount = \"kv\" path = \"versions\" }\n"
    return try DeclaredConfiguration([SourceFile(path: "a.hcl", text: store + text)]).objects
  }

  private func object(_ kind: String, _ mount: String = "", _ name: String, _ fields: JSONObject) -> ConfigurationObject
  {
    ConfigurationObject(ObjectKinds.named(kind) ?? ObjectKinds.all[0], mount: mount, name: name, fields: fields)
  }

  private func state(_ objects: ConfigurationObject...) -> ServerState {
    var state = ServerState(objects: objects)
    for object in objects where object.kind.name == "mount" || object.kind.name == "auth_method" {
      state.mountTypes[object.path] = object.type
    }
    return state
  }

  @Test(arguments: [
    (
      "aws", "aws_secrets_config", #"access_key = "${env.A}" secret_key = "${env.B}" region = "eu-west-1""#
    ),
    ("kubernetes", "kubernetes_secrets_config", #"service_account_jwt = "${env.A}" kubernetes_host = "https://a""#),
  ])
  func updatesEnginesThatKeepTheirSecret(type: String, kind: String, fields: String) throws {
    let server = state(object("mount", "", "m", ["type": .string(type)]), object(kind, "m", "", [:]))
    let change = try #require(Comparison().changes(try declared("\(kind) \"m\" { \(fields) }"), server).first)
    #expect(change.action == .update && change.refusal == nil && !change.sendsSecrets)
  }

  @Test func aFailureHoldsBackOnlyWhatNeedsIt() throws {
    let objects = try declared(
      """
      mount "db" { type = "database" }
      policy "new" { policy = "path \\"a\\" { capabilities = [\\"read\\"] }" }
      database_connection "db" "down" {}
      database_connection "db" "up" {}
      database_role "db" "a" { db_name = "down" }
      database_role "db" "b" { db_name = "up" }
      snapshot_schedule "nightly" { schedule = "0 3 * * *" }
      """)
    var comparison = Comparison()
    comparison.deletesUndeclared = true
    let changes = comparison.changes(objects, state(object("policy", "", "old", [:])))
    func pending(by name: String) -> [String] {
      let rest = changes.drop { $0.object.name != name }
      return rest.dropFirst().filter { change in rest.first.map(change.waits) == true }.map(\.object.name)
    }
    #expect(pending(by: "down") == ["a", "old"])
    #expect(pending(by: "new") == ["down", "up", "a", "b", "nightly", "old"])
  }

  @Test(arguments: [
    (#"mount "team/kv/a""#, #"overlaps with "team/kv""#), (#"mount "team""#, #"overlaps with "team/kv""#),
    (#"mount "sys/a""#, "reserves"), (#"auth_method "token""#, "reserves"), (#"mount "team/kv2""#, "accepted"),
    (#"mount "system""#, "accepted"), (#"auth_method "team""#, "accepted"),
  ])
  func refusesMountsWhosePathsAreTaken(block: String, expected: String) throws {
    let server = state(object("mount", "", "team/kv", ["type": "kv"]))
    let change = try #require(Comparison().changes(try declared(block + #" { type = "kv" }"#), server).first)
    #expect((change.refusal ?? "accepted").contains(expected))
  }

  @Test(arguments: [
    ("shop", "main", "accepted"), ("shop", "old", "accepted"), ("shop", "mian", "no database connection"),
    ("billing", "main", "does not allow this role"),
  ])
  func refusesApplicationsThatCouldGetNoDatabaseUser(app: String, connection: String, expected: String) throws {
    let objects = try declared(
      """
      mount "postgres" { type = "database" }
      database_connection "postgres" "main" { allowed_roles = ["sh*"] }
      app "\(app)" { database = "\(connection)" }
      """)
    let server = state(object("database_connection", "postgres", "old", ["allowed_roles": ["*"]]))
    let change = try #require(Comparison().changes(objects, server).first { $0.object.kind.name == "database_role" })
    #expect((change.refusal ?? "accepted").contains(expected))
  }

  @Test func spellingsOfAValueAreEqual() throws {
    let objects = try declared(
      """
      auth_method "jwt" { type = "jwt" }
      jwt_role "jwt" "ci" {
        role_type       = "jwt"
        token_ttl       = "1h"
        token_policies  = "b, a"
        bound_claims    = { repository = "app" ref = ["refs/heads/main"] }
        bound_audiences = ["coffer"]
      }
      """)
    let role = object(
      "jwt_role", "jwt", "ci",
      [
        "role_type": "jwt", "token_ttl": 3600, "token_policies": ["a", "b"], "bound_audiences": ["coffer"],
        "bound_claims": ["ref": "refs/heads/main", "repository": ["app"]], "claim_mappings": .null,
      ])
    #expect(Comparison().changes(objects, state(object("auth_method", "", "jwt", ["type": "jwt"]), role)).isEmpty)
  }

  /// Somebody who extends a lifetime by hand must not go unnoticed because the file does not mention it.
  @Test func undeclaredFieldsHaveTheirDefaults() throws {
    let objects = try declared("approle_role \"approle\" \"ci\" { token_policies = [\"ci\"] }")
    let server = state(
      object("auth_method", "", "approle", ["type": "approle"]),
      object("approle_role", "approle", "ci", ["token_policies": ["ci", "admin"], "token_ttl": 86400]))
    let change = try #require(Comparison().changes(objects, server).first)
    #expect(change.action == .update)
    #expect(
      ChangeText.lines(change) == [
        "~ approle_role \"approle\" \"ci\"", "    token_ttl     : 24h → 0s", "    token_policies: -\"admin\"",
      ])
  }

  @Test func issuersNeedTheirKey() throws {
    let mount = object("mount", "", "pki", ["type": "pki"])
    func refusal(_ fields: String) throws -> String? {
      let objects = try declared("pki_issuer \"pki\" \"root\" { \(fields) }")
      return try #require(Comparison().changes(objects, state(mount)).first).refusal
    }
    #expect(try refusal("usage = \"read-only\"")?.contains("Create the issuer first") == true)
    #expect(try refusal("pem_bundle = \"${file.ca.pem}\"") == nil)
    #expect(try refusal("certificate = \"-----BEGIN CERTIFICATE-----\"") == nil)
  }

  @Test func createsInTheOrderOfDependencies() throws {
    let objects = try declared(
      """
      group "all" { member_groups = ["ops"] }
      group "ops" { policies = ["ops"] }
      kubernetes_role "kubernetes" "a" {}
      kubernetes_config "kubernetes" { kubernetes_host = "https://127.0.0.1" }
      policy "ops" { policy = "path \\"a\\" {}" }
      auth_method "kubernetes" { type = "kubernetes" }
      audit_device "file" { type = "file" }
      """)
    let changes = Comparison().changes(objects, state())
    #expect(
      changes.map(\.object.shortPath) == [
        "audit/file", "auth/kubernetes", "sys/policies/acl/ops", "auth/kubernetes/config", "auth/kubernetes/role/a",
        "identity/group/name/ops", "identity/group/name/all",
      ])
    #expect(changes.allSatisfy { $0.refusal == nil && $0.action == .create })
  }

  @Test func refusesObjectsWithoutTheirMount() throws {
    let objects = try declared("kubernetes_role \"kubernetes\" \"a\" {}")
    #expect(Comparison().changes(objects, state()).first?.refusal?.contains("there is no mount") == true)
    let other = state(object("auth_method", "", "kubernetes", ["type": "jwt"]))
    #expect(Comparison().changes(objects, other).first?.refusal != nil)
  }

  /// The server would refuse these after other changes were made.
  @Test func refusesWhatTheServerDoesNotHave() throws {
    let objects = try declared(
      """
      mount "a" { type = "kv-v2" }
      mount "b" { type = "nope" }
      mount "c" {}
      mount "db" { type = "database" }
      auth_method "d" { type = "kv" }
      database_connection "db" "e" { plugin_name = "nope" }
      group "f" { member_groups = ["g"] }
      """)
    var server = state()
    server.catalog = OfferedTypes(["secret": ["kv", "database"], "auth": ["jwt"], "database": ["mysql"]])
    let refusals = Comparison().changes(objects, server).compactMap(\.refusal)
    #expect(
      refusals == [
        "the server has no type \"nope\". It has database, generic, kv",
        "\"type\" is missing. It has database, generic, kv", "the server has no type \"kv\". It has jwt",
        "the server has no plugin_name \"nope\". It has mysql", "there is no group \"g\"",
      ])
    // What exists is not checked again, and an unreadable catalog refuses nothing.
    #expect(Comparison().changes(objects, state()).compactMap(\.refusal) == ["there is no group \"g\""])
  }

  /// After `rotate-root` the password of the files is out of date, and would end all database logins.
  @Test func sendsSecretsOnlyAtCreationOrWhenTheirVersionRises() throws {
    let text = "database_connection \"db\" \"a\" { username = \"u\" password = \"${env.P}\" version = VERSION }"
    func changes(_ version: String, _ server: ServerState) throws -> [Change] {
      Comparison().changes(try declared(text.replacing("VERSION", with: version)), server)
    }
    let mount = object("mount", "", "db", ["type": "database"])
    var server = state(mount, object("database_connection", "db", "a", ["username": "u"]))
    #expect(try changes("1", state(mount)).map(\.sendsSecrets) == [true])
    #expect(try changes("1", server).isEmpty)
    #expect(try changes("2", server).map(\.sendsSecrets) == [true])
    server.secretVersions["db/config/a"] = 2
    #expect(try changes("2", server).isEmpty)
    #expect(try changes("3", server).map(\.sendsSecrets) == [true])
    server.objects[1].fields["username"] = "other"
    #expect(try changes("2", server).map(\.sendsSecrets) == [false])
  }

  /// The endpoint replaces the whole configuration.
  @Test func refusesUpdatesThatWouldDeleteASecret() throws {
    let text = "jwt_config \"oidc\" { oidc_client_id = \"b\" oidc_client_secret = \"${env.S}\" }"
    let server = state(
      object("auth_method", "", "oidc", ["type": "oidc"]), object("jwt_config", "oidc", "", ["oidc_client_id": "a"]))
    #expect(Comparison().changes(try declared(text), server).first?.refusal?.contains("oidc_client_secret") == true)
    let raised = text.replacing("}\" }", with: "}\" version = 2 }")
    #expect(Comparison().changes(try declared(raised), server).first?.refusal == nil)
  }

  @Test func deletesMountsOnlyIfTheyAreNamed() throws {
    let objects = try declared("mount \"kv\" { type = \"kv\" }\ntransit_key \"transit\" \"a\" {}")
    let server = state(
      object("mount", "", "kv", ["type": "pki"]), object("mount", "", "transit", ["type": "transit"]),
      object("transit_key", "transit", "a", [:]), object("transit_key", "transit", "b", [:]))
    var comparison = Comparison()
    #expect(comparison.changes(objects, server).map(\.action) == [.replace])
    comparison.deletesUndeclared = true
    var changes = comparison.changes(objects, server)
    #expect(changes.map(\.action) == [.replace, .delete])
    #expect(changes.allSatisfy { $0.refusal?.contains("-allow-destroy=") == true })
    comparison.destroyable = ["kv", "transit/keys/b"]
    changes = comparison.changes(objects, server)
    #expect(changes.map(\.refusal) == [nil, nil])
    // Without -prune, only what is named.
    comparison.deletesUndeclared = false
    comparison.destroyable = ["transit/keys/b"]
    #expect(comparison.changes(objects, server).map(\.object.shortPath) == ["kv", "transit/keys/b"])
  }

  @Test func showsChangedLines() {
    #expect(
      LineDifference.lines(["a", "b", "c", "d", "e", "f", "g"], ["a", "b", "c", "d", "e", "x", "g"])
        == ["  …", "  d", "  e", "- f", "+ x", "  g"])
    #expect(LineDifference.lines([], ["a"]) == ["+ a"])
  }

  @Test func applicationsAdoptOnlyIfAllowed() throws {
    let app = try declared(#"app "admin" { service_accounts = [] }"#)
    let written = object("policy", "", "admin", ["policy": #"path "*" { capabilities = ["sudo"] }"#])
    var comparison = Comparison()
    #expect(comparison.changes(app, state(written)).contains { $0.refusal?.contains("-take-over=admin") == true })
    // The other policy shows that the application was there before.
    #expect(comparison.changes(app, state(written, app[1])).map(\.refusal) == [nil])
    comparison.adopting = ["admin"]
    #expect(comparison.changes(app, state(written)).allSatisfy { $0.refusal == nil })
  }
}
