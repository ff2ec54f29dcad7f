import JSONText
import KubernetesClient
import Primitives
import Testing

@testable import ResourceDefinitions

struct DefinitionTests {
  private let all = ResourceFamily.allCases.flatMap(\.definitions)

  @Test func namesAreUniqueAndOneVersionIsStored() {
    #expect(StringSet(all.map(\.name)).count == all.count)
    for definition in all {
      let versions = definition.object.spec["versions"]?.arrayValue ?? []
      #expect(versions.filter { $0["storage"] == true }.count == 1, "\(definition.name)")
      #expect(versions.allSatisfy { $0["served"] == true })
    }
  }

  @Test func eachServedKindIsDefinedOnceInItsFamily() {
    for kind in ResourceKind.all {
      let definitions = kind.family.definitions.filter { $0.type == kind.type }
      #expect(definitions.count == 1, "\(kind.type.kind)")
      #expect(definitions.first?.versions.first?.name == kind.type.version)
    }
  }

  @Test func eachDefinitionWithFieldsIsOfAServedKind() {
    for definition in all where !ResourceKind.types().contains(definition.type) {
      #expect(definition.versions[0].fields.json["description"] == "Coffer does not serve this kind.")
    }
  }

  /// The API server refuses such definitions.
  @Test func requiredFieldsAndDefaultsFitTheirSchemas() {
    func check(_ schema: JSONValue, _ path: String) {
      let fields = schema["properties"]?.objectValue ?? [:]
      for name in schema["required"]?.arrayValue ?? [] { #expect(fields[name.stringValue ?? ""] != nil, "\(path)") }
      if let value = schema["default"], let values = schema["enum"]?.arrayValue {
        #expect(values.contains(value), "\(path)")
      }
      for field in fields.members { check(field.value, "\(path).\(field.name)") }
      for part in ["items", "additionalProperties"] { if let inner = schema[part] { check(inner, path) } }
    }
    for definition in all {
      for version in definition.object.spec["versions"]?.arrayValue ?? [] {
        check(version["schema"]?["openAPIV3Schema"] ?? .null, definition.kind)
      }
    }
  }

  // MARK: Existing definitions

  /// As another operator installed it: with a provider of its own, without what newer versions have.
  private var foreign: KubernetesObject {
    var object = KubernetesObject(.customResourceDefinition, ObjectName(name: "secretstores.external-secrets.io"))
    let provider: JSONValue = [
      "type": "object",
      "properties": [
        "aws": ["type": "object", "properties": ["region": ["type": "string"]]],
        "vault": [
          "type": "object",
          "properties": [
            "version": ["type": "string", "enum": ["v2", "v3"], "default": "v3"], "server": ["type": "string"],
          ],
        ],
      ],
    ]
    let schema: JSONValue = [
      "openAPIV3Schema": [
        "type": "object", "properties": ["spec": ["type": "object", "properties": ["provider": provider]]],
      ]
    ]
    object["spec"] = [
      "group": "external-secrets.io", "conversion": ["strategy": "Webhook"],
      "versions": [["name": "v1beta1", "served": false, "storage": true, "schema": schema]],
    ]
    return object
  }

  private func ours(_ kind: String) throws -> KubernetesObject {
    try #require(all.first { $0.kind == kind && $0.group != GeneratorDefinitions.group }).object
  }

  @Test func aVersionThatIsTurnedOffIsNotServed() throws {
    let definition = try #require(all.first { $0.kind == "SecretStore" })
    #expect(InstalledDefinition(definition: definition, object: foreign).problem?.contains("serves no version") == true)
  }

  @Test func addsToADefinitionAndRemovesNothing() throws {
    let merged = DefinitionMerge.union(foreign, try ours("SecretStore"))
    let versions = try #require(merged.spec["versions"]?.arrayValue)
    #expect(versions.map { $0["name"] } == ["v1beta1", "v1"])
    #expect(versions.map { $0["storage"] } == [true, false])
    #expect(versions.map { $0["served"] } == [true, true])
    let root = versions[0]["schema"]?["openAPIV3Schema"]
    let provider = root?["properties"]?["spec"]?["properties"]?["provider"]
    #expect(provider?["properties"]?["aws"]?["properties"]?["region"] == ["type": "string"])
    #expect(provider?["x-kubernetes-preserve-unknown-fields"] == nil)
    let vault = provider?["properties"]?["vault"]?["properties"]
    #expect(vault?["version"] == ["type": "string", "enum": ["v2", "v3", "v1"], "default": "v3"])
    #expect(vault?["auth"]?["properties"]?["appRole"] != nil)
    #expect(DefinitionMerge.union(merged, try ours("SecretStore")) == merged)
  }

  private func installed(_ object: KubernetesObject, managers: [String]) throws -> InstalledDefinition {
    var object = object
    object.metadata["managedFields"] = .array(managers.map { ["manager": .string($0), "fieldsV1": ["f:spec": [:]]] })
    return InstalledDefinition(definition: try #require(all.first { $0.name == object.name.name }), object: object)
  }

  @Test func aDefinitionIsOwnIfNobodyElseHasWrittenIt() throws {
    #expect(try installed(foreign, managers: ["coffer"]).isOwn)
    for managers in [[], ["helm"], ["helm", "coffer"]] { #expect(try !installed(foreign, managers: managers).isOwn) }
  }

  @Test func adoptionEndsTheWebhookUnlessStoredObjectsNeedIt() throws {
    let adopted = try installed(foreign, managers: ["helm"]).adopted()
    #expect(adopted.spec["conversion"] == ["strategy": "None"] && adopted.fieldManagers.map(\.name) == ["coffer"])
    var old = foreign
    old["status"] = ["storedVersions": ["v1alpha1", "v1beta1"]]
    #expect(throws: KubernetesError.self) { try installed(old, managers: ["helm"]).adopted() }
  }

  @Test func objectsThatKeepAllFieldsStayAsTheyAre() throws {
    var existing = try ours("VaultStaticSecret")
    existing["spec"] = [
      "versions": [
        [
          "name": "v1beta1", "served": true, "storage": true,
          "schema": ["openAPIV3Schema": ["type": "object", "x-kubernetes-preserve-unknown-fields": true]],
        ]
      ]
    ]
    #expect(DefinitionMerge.union(existing, try ours("VaultStaticSecret")) == existing)
  }

  @Test func anExistingDefinitionGetsOnlyTheListsOfNamesThatItLacks() throws {
    var existing = try ours("SecretStore")
    var spec = existing.spec
    spec["names"] = ["kind": "SecretStore", "shortNames": ["own"]]
    existing["spec"] = .object(spec)
    let names = DefinitionMerge.union(existing, try ours("SecretStore")).spec["names"]
    #expect(names?["shortNames"] == ["own"])
    #expect(names?["categories"] == ["external-secrets"])
  }
}
