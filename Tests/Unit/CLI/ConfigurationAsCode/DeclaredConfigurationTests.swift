import JSONText
import Primitives
import Testing

@testable import ConfigurationAsCode

@Suite struct DeclaredConfigurationTests {
  private func read(_ text: String, _ variables: StringMap<String> = [:]) throws -> [ConfigurationObject] {
    try DeclaredConfiguration([SourceFile(path: "a.hcl", text: text)], variables: variables).objects
  }

  private func error(_ text: String) -> String {
    do {
      _ = try read(text)
      return "accepted"
    } catch { return "\(error)" }
  }

  @Test func replacesVariables() throws {
    let text = """
      variable "env" { default = "production" }
      mount "${var.env}/kv" {
        type        = "kv"
        description = "$${var.env} of ${var.env}"
        options     = { version = "2" }
      }
      """
    let object = try #require(try read(text).first)
    #expect(object.path == "sys/mounts/production/kv")
    #expect(object.fields["description"] == "${var.env} of production")
    #expect(object.fields["options"] == ["version": "2"])
    #expect(try read(text, ["env": "sandbox"]).first?.name == "sandbox/kv")
  }

  /// A misspelt variable would otherwise plan and apply with the default of the right one.
  @Test func refusesUnknownVariables() throws {
    let text = "variable \"env\" { default = \"a\" }\nvariable \"zone\" {}\nmount \"${var.env}\" { type = \"kv\" }"
    #expect(throws: ConfigurationFileError("the files have no variable \"envv\". Declared are env, zone")) {
      try read(text, ["envv": "sandbox"])
    }
    #expect(throws: ConfigurationFileError("the files have no variable \"a\". They declare none")) {
      try read("mount \"kv\" { type = \"kv\" }", ["a": "b"])
    }
    #expect(try read(text, ["zone": "b"]).first?.name == "a")
  }

  @Test func refusesMistakesWithVariables() {
    let empty = #"variable "env" { default = "" }"# + "\n"
    #expect(error(empty + #"mount "${var.env}/kv" { type = "kv" }"#).contains("an empty variable"))
    #expect(error(empty + #"mount "${var.env}kv/" { type = "kv" }"#) == "accepted")
    #expect(error(empty + #"variable "env" { default = "a" }"#).contains("already has another default"))
    #expect(error(#"mount "kv" { type = var.type }"#).contains("Texts need quotes"))
  }

  @Test func referencesCanContainVariables() throws {
    let user = #"userpass_user "userpass" "ann" { password = "${kv.${var.env}/users#ann}" }"#
    #expect(try read(user, ["env": "test"]).first?.references.first?.reference.text == "${kv.test/users#ann}")
    let mount = #"mount "kv" { description = "${var.text}" }"#
    #expect(try read(mount, ["text": "${env.HOME}"]).first?.references.isEmpty == true)
  }

  @Test func variablesStayInTheFolderOfAReference() throws {
    func reference(_ text: String, _ value: String) -> String? {
      try? read("mount \"kv\" { description = \"\(text)\" }", ["env": value]).first?.references.first?.reference.text
    }
    for text in ["${kv.secret/preview/${var.env}/db#password}", "${file.secrets/${var.env}}", "${kv.a/${var.env}#b}"] {
      for value in ["../prod", "..", ".", "", "a//b", "a/../../b"] { #expect(reference(text, value) == nil) }
      #expect(reference(text, "team/v1..2") == text.replacing("${var.env}", with: "team/v1..2"))
    }
    #expect(reference("${file.../${var.env}}", "key") == "${file.../key}")
    #expect(reference("${file.${var.env}/key}", "../secrets") == "${file.../secrets/key}")
  }

  @Test func lineEndsOfWindowsChangeNothing() throws {
    let policy = "path \"a\" {\n  capabilities = [\"read\"]\n}\n"
    let windows = policy.replacing("\n", with: "\r\n")
    for text in [windows, "policy \"a\" {\r\n  policy = <<EOT\r\n\(windows)EOT\r\n}\r\n"] {
      let objects = try read(text)
      #expect(objects.first?.fields["policy"]?.stringValue == policy)
      for stored in [policy, windows] {
        var server = objects
        server[0].fields["policy"] = .string(stored)
        #expect(Comparison().changes(objects, ServerState(objects: server)).isEmpty)
      }
    }
  }

  @Test func readsPlainPoliciesAndSkipsTheirTests() throws {
    let policy = "path \"${var.env}/data/a/${x}\" {\n  capabilities = [\"read\"]\n}\n"
    let files = [
      SourceFile(path: "policies/billing.hcl", text: policy),
      SourceFile(path: "policies/billing_test.hcl", text: "case \"a\" { policies = [\"billing\"] }"),
    ]
    let objects = try DeclaredConfiguration(files, variables: ["env": "kv"]).objects
    #expect(objects.map(\.path) == ["sys/policies/acl/billing"])
    #expect(objects[0].fields["policy"]?.stringValue == policy.replacing("${var.env}", with: "kv"))
  }

  @Test func secretsAreReferences() throws {
    let object = try #require(
      try read("userpass_user \"userpass\" \"ann\" { password = \"${kv.ops/users#ann}\" }").first)
    #expect(object.references.map(\.field) == ["password"])
    #expect(object.references.first?.reference == .secret(path: "ops/users", key: "ann"))
    #expect(object.fields.isEmpty)
    let message = error("userpass_user \"userpass\" \"ann\" { password = \"hunter2\" }")
    #expect(message.hasPrefix("a.hcl:1: \"password\" is a secret"))
    #expect(!message.contains("hunter2"))
    #expect(
      error("database_connection \"db\" \"a\" { connection_url = \"postgresql://a:hunter2@db/x\" }")
        .contains("contains a password"))
    #expect(
      error("database_connection \"db\" \"a\" { connection_url = \"postgresql://{{username}}:{{password}}@db/x\" }")
        == "accepted")
  }

  @Test(arguments: [
    ("mount \"a\" { tpye = \"kv\" }", "a.hcl:1: mount has no field \"tpye\""),
    ("\nmuont \"a\" {}", "a.hcl:2: unknown block \"muont\""),
    ("mount \"a\" \"b\" {}", "expected mount \"NAME\""),
    ("mount \"a\" {}\nmount \"a/\" {}", "a.hcl:2: mount \"a\" is the same object as mount \"a\", declared in a.hcl:1"),
    ("mount \"a/../b\" {}", "cannot be a name"),
    ("mount \"\" {}", "cannot be a name"),
    ("mount \"a\" { description = \"${var.none}\" }", "the variable \"none\" has no value"),
    ("mount \"a\" { description = \"x ${env.HOME}\" }", "unknown expression"),
    ("mount \"a\" { max_lease_ttl = \"soon\" }", "a.hcl:1: \"max_lease_ttl\" must be a duration"),
    ("mount \"a\" { local = \"maybe\" }", "must be true or false"),
    ("mount \"a\" { type = \"kv\" type = \"pki\" }", "\"type\" is repeated"),
    ("policy \"a\" { policy = \"path {\" }", "the policy \"a\" is not valid"),
    ("policy \"Root\" { policy = \"path \\\"a\\\" {}\" }", "cannot be changed"),
    ("mount \"a\" { version = 2 }", "nothing says where the versions are stored"),
    ("mount \"a\" {", "a.hcl:"),
  ])
  func explainsErrors(text: String, expected: String) {
    let message = error(text)
    #expect(message.contains(expected), "\(message)")
  }

  /// Policies are compared without case by the server.
  @Test func namesOfTheSamePolicyAreEqual() {
    let policy = "{ policy = \"path \\\"a\\\" {}\" }"
    #expect(error("policy \"Billing\" \(policy)\npolicy \"billing\" \(policy)").contains("is the same object"))
  }

  @Test func survivesDamagedFiles() {
    let text = """
      variable "a" { default = "b" }
      secret_versions { mount = "kv" path = "x" }
      kubernetes_role "k" "${var.a}" { token_ttl = "1h" token_policies = ["a", "$${b}"] version = 3 }
      database_connection "db" "x" { password = "${env.A}" tls = { a = [1, {}] } }
      policy "p" { policy = <<EOT
      path "a" { capabilities = ["read"] }
      EOT
      }
      """
    let bytes = Array(text.utf8)
    let random = RandomSource.seeded(27)
    for _ in 0..<2000 {
      var damaged = bytes
      for byte in random.bytes(3) {
        let at = (Int(byte) * 251 + Int(random.bytes(1)[0])) % damaged.count
        if byte % 2 == 0 { damaged.remove(at: at) } else { damaged[at] = Array("${}\"\\=[]\n a1".utf8)[Int(byte) % 12] }
      }
      let text = String(decoding: damaged, as: UTF8.self)
      guard let objects = try? read(text) else { continue }
      #expect(objects.allSatisfy { !$0.path.contains("//") })
    }
  }
}
