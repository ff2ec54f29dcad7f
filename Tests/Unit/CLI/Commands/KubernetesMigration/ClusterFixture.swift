import JSONText
import KubernetesClient
import Primitives

@testable import MigrationCommands

/// A Secret as the API server returns it.
func secret(
  _ name: String, _ data: StringMap<String> = ["password": "correct horse"], type: String = "Opaque",
  labels: StringMap<String> = [:], annotations: StringMap<String> = [:], writtenBy manager: String = "",
  owner: String = "", with more: JSONObject = [:]
) -> KubernetesObject {
  let parts = name.split(separator: "/").map(String.init)
  var object = KubernetesObject(.secret, ObjectName(namespace: parts[0], name: parts[1]))
  object.labels = labels
  object.annotations = annotations
  object["type"] = .string(type)
  object["data"] = .object(
    JSONObject(data.sorted { $0.key < $1.key }.map { ($0.key, JSONValue.string(Base64.encode(Array($0.value.utf8)))) }))
  if !owner.isEmpty { object.metadata["ownerReferences"] = [["kind": .string(owner), "name": "owner", "uid": "1"]] }
  if !manager.isEmpty {
    let names = { (texts: StringMap<String>) in
      JSONValue.object(JSONObject(texts.keys.sorted().map { ("f:" + $0, JSONValue.object([:])) }))
    }
    object.metadata["managedFields"] = [
      [
        "manager": .string(manager), "operation": "Update", "fieldsType": "FieldsV1",
        "fieldsV1": [
          "f:data": names(data), "f:metadata": ["f:annotations": names(annotations), "f:labels": names(labels)],
        ],
      ]
    ]
  }
  for member in more.members { object[member.name] = member.value }
  return object
}

/// As Reflector makes it.
func reflected(_ name: String, from source: String, by manager: String = "reflector") -> KubernetesObject {
  secret(
    name,
    annotations: [
      "reflector.v1.k8s.emberstack.com/reflects": source, "reflector.v1.k8s.emberstack.com/reflected-version": "17",
    ], writtenBy: manager)
}

extension SecretMigration {
  init(_ objects: [KubernetesObject], _ change: (inout Choices) -> Void = { _ in }) throws {
    var choices = Choices()
    change(&choices)
    try self.init(objects, choices)
  }

  /// The paths with the Secrets that they serve.
  var summary: [String] { items.map { "\($0.path): " + $0.secrets.map(\.name.description).joined(separator: " ") } }
}
