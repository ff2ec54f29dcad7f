import JSONText
import Primitives
import Testing

@testable import ConfigurationAsCode

@Suite struct ExportTests {
  /// The name and fields of a plugin cannot be any text, so `PluginTests` exports those.
  private static let kinds: [String] = ObjectKinds.all.map(\.name).filter { $0 != "plugin" }

  /// A server without the secrets that files refer to.
  private func state(_ objects: [ConfigurationObject]) -> ServerState {
    var state = ServerState(objects: objects)
    for object in objects {
      guard let path = object.ownerPath else { continue }
      switch object.kind.owner {
      case .server: break
      case .secretsEngine(let types), .authMethod(let types): state.mountTypes[path] = types[0]
      }
    }
    return state
  }

  private func changes(_ objects: [ConfigurationObject]) throws -> [Change] {
    let declared = try DeclaredConfiguration(ExportedFiles(objects).files)
    #expect(declared.objects.count == objects.count)
    return Comparison().changes(declared.objects, state(objects))
  }

  @Test func aPluginsOwnFieldBecomesAReference() throws {
    var connection = object(try #require(ObjectKinds.all.first { $0.name == "database_connection" }), "a")
    connection.fields["pem_json"] = "hidden value"
    connection.fields["password_authentication"] = "scram-sha-256"
    let text = ExportedBlock(connection).text()
    #expect(!text.contains("hidden value"))
    #expect(text.contains("_PEM_JSON}"))
    #expect(text.contains("scram-sha-256"))
  }

  private func object(_ kind: ObjectKind, _ text: String) -> ConfigurationObject {
    var fields = JSONObject()
    for field in kind.fields {
      switch field.type {
      case .text where field.name == "policy": fields["policy"] = .string("path \"\(text.count)\" {}\n")
      case .text: fields[field.name] = .string(text)
      case .number: fields[field.name] = 17
      case .flag: fields[field.name] = .bool(field.defaultValue == false)
      case .duration: fields[field.name] = 5430
      case .list, .statements: fields[field.name] = ["b", .string(text), "a"]
      case .map: fields[field.name] = ["k": .string(text), "list": ["y", "x"], "a b": "c"]
      case .secret: break
      }
    }
    return ConfigurationObject(
      kind, mount: kind.hasMount ? "a/b" : "", name: kind.hasName ? "name" : "", fields: fields)
  }

  @Test(
    arguments: kinds,
    [
      "plain", "a \"quoted\" \\ text", "two\nlines ${var.x}\n", "$${a} ${b", "tab\t, EOT\nEOT\n", "ü€\u{1}\u{7F}",
      "%{x}",
    ])
  func exportedObjectsAreUnchanged(kind: String, text: String) throws {
    let kind = try #require(ObjectKinds.named(kind))
    let object = object(kind, text)
    let found = try changes([object])
    #expect(found.isEmpty, "\(found.flatMap(ChangeText.lines)) \(ExportedBlock(object).text())")
  }

  @Test(arguments: kinds)
  func objectsWithDefaultsAreUnchanged(kind: String) throws {
    let kind = try #require(ObjectKinds.named(kind))
    if kind.name == "policy" { return }  // the server refuses empty policies
    #expect(try changes([ConfigurationObject(kind, mount: "m", name: "n", fields: [:])]).isEmpty)
  }

  @Test func writesReferencesInPlaceOfSecrets() throws {
    let kind = try #require(ObjectKinds.named("database_connection"))
    let masked = ConfigurationObject(
      kind, mount: "postgres", name: "main",
      fields: ["username": "coffer", "connection_url": "postgresql://a:*****@db/app"])
    #expect(
      ExportedBlock(masked).text() == """
        database_connection "postgres" "main" {
          connection_url = "${env.POSTGRES_MAIN_CONNECTION_URL}"
          username       = "coffer"
          password       = "${env.POSTGRES_MAIN_PASSWORD}"
        }

        """)
    #expect(try changes([masked]).isEmpty)
  }

  @Test(arguments: ["a = 1\n}\npolicy \"p\" {\n policy", "${env.TOKEN}", "${var.x}", "a b", "true", "1", "\"", ""])
  func namesFromTheServerAreOnlyNames(name: String) throws {
    let connection = try #require(ObjectKinds.named("database_connection"))
    let mount = try #require(ObjectKinds.named("mount"))
    let objects = [
      ConfigurationObject(connection, mount: "db", name: "main", fields: [name: "x"]),
      ConfigurationObject(mount, name: "${x}", fields: ["type": "kv", "options": [name: "x"]]),
    ]
    #expect(try changes(objects).isEmpty)
  }

  @Test func whatFilesCannotDeclareBecomesAComment() throws {
    let connection = try #require(ObjectKinds.named("database_connection"))
    let group = try #require(ObjectKinds.named("group"))
    let export = ExportedFiles([
      ConfigurationObject(connection, mount: "db", name: "main", fields: ["version": "true"]),
      ConfigurationObject(group, name: "../x", fields: [:]), ConfigurationObject(group, name: "x", fields: [:]),
    ])
    #expect(try DeclaredConfiguration(export.files).objects.map(\.title) == ["group \"x\""])
    #expect(export.omitted.count == 2)
    #expect(export.omitted.contains(#"group "../x", because "../x" cannot be a name"#))
  }

  @Test func writesPoliciesAsFiles() throws {
    let kind = try #require(ObjectKinds.named("policy"))
    let text = "# for billing\npath \"kv/{{identity.entity.name}}\" { capabilities = [\"read\"] }\n"
    let files = ExportedFiles([
      ConfigurationObject(kind, name: "billing", fields: ["policy": .string(text)]),
      ConfigurationObject(kind, name: "team/a", fields: ["policy": .string(text)]),
      ConfigurationObject(kind, name: "root", fields: [:]),
    ]).files
    #expect(files.map(\.path) == ["policies.hcl", "policies/billing.hcl"])
    #expect(files.last?.text == text)
  }
}
