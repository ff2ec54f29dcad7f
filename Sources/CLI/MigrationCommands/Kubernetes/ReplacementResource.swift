internal import JSONText
internal import KubernetesClient
internal import Primitives

/// The resource with which an operator delivers a Secret: the same name, type, keys and bytes as before.
struct ReplacementResource {
  enum Kind: Sendable, Equatable {
    /// `login` is a VaultAuth; empty for the operator's default.
    case vaultStaticSecret(login: String)
    case externalSecret(store: String, isForCluster: Bool)
  }

  let kind: Kind
  let secret: ClusterSecret
  /// The mount of the KV engine.
  let mount: String
  /// The path of the secret in it.
  let path: String

  private var encodedKeys: [String] { KVFields(secret.data).encoded }

  var manifest: JSONObject {
    switch kind {
    case .vaultStaticSecret(let login):
      object("secrets.hashicorp.com/v1beta1", "VaultStaticSecret", staticSecret(login: login))
    case .externalSecret(let store, let isForCluster):
      object("external-secrets.io/v1", "ExternalSecret", externalSecret(store: store, isForCluster: isForCluster))
    }
  }

  private func object(_ version: String, _ kind: String, _ spec: JSONObject) -> JSONObject {
    [
      "apiVersion": .string(version), "kind": .string(kind),
      "metadata": ["name": .string(secret.name.name), "namespace": .string(secret.name.namespace)],
      "spec": .object(spec),
    ]
  }

  // MARK: VaultStaticSecret

  /// The operator gives these labels its own values.
  private static let operatorLabels: StringSet = [
    "app.kubernetes.io/name", "app.kubernetes.io/managed-by", "app.kubernetes.io/component",
  ]

  private func staticSecret(login: String) -> JSONObject {
    var transformation: JSONObject = ["excludeRaw": true]
    if !encodedKeys.isEmpty {
      transformation["templates"] = .object(
        JSONObject(encodedKeys.map { ($0, ["text": .string("{{ get .Secrets \"\($0)\" | b64dec }}")]) }))
    }
    var destination: JSONObject = [
      "name": .string(secret.name.name), "create": true,
      // The Secret exists, and belongs to somebody else.
      "overwrite": true, "type": .string(secret.type), "transformation": .object(transformation),
    ]
    destination["labels"] = Self.texts(labels.filter { !Self.operatorLabels.contains($0.key) })
    destination["annotations"] = Self.texts(annotations)
    var spec: JSONObject = [
      "type": "kv-v2", "mount": .string(mount), "path": .string(path), "refreshAfter": "1m",
      "destination": .object(destination),
    ]
    if !login.isEmpty { spec["vaultAuthRef"] = .string(login) }
    return spec
  }

  // MARK: ExternalSecret

  private func externalSecret(store: String, isForCluster: Bool) -> JSONObject {
    var metadata: JSONObject = [:]
    metadata["labels"] = Self.texts(labels)
    // These texts are templates.
    metadata["annotations"] = Self.texts(annotations.mapValues { $0.replacing("{{", with: "{{ \"{{\" }}") })
    var template: JSONObject = ["type": .string(secret.type)]
    if !metadata.isEmpty { template["metadata"] = .object(metadata) }
    var spec: JSONObject = [
      "refreshInterval": "1m",
      "secretStoreRef": ["name": .string(store), "kind": isForCluster ? "ClusterSecretStore" : "SecretStore"],
      "target": ["name": .string(secret.name.name), "creationPolicy": "Owner", "template": .object(template)],
      "dataFrom": [["extract": ["key": .string(path)]]],
    ]
    if !encodedKeys.isEmpty {
      // These replace what `dataFrom` gave.
      spec["data"] = .array(
        encodedKeys.map { key in
          [
            "secretKey": .string(key),
            "remoteRef": ["key": .string(path), "property": .string(key), "decodingStrategy": "Base64"],
          ]
        })
    }
    return spec
  }

  private var labels: StringMap<String> { secret.object.labels.filter { !ToolMetadata.isForeign($0.key) } }

  private var annotations: StringMap<String> {
    secret.annotations.merging(ToolMetadata.protection(secret.object)) { $1 }
  }

  /// Nil without any, so that the member is left out.
  private static func texts(_ texts: StringMap<String>) -> JSONValue? {
    texts.isEmpty
      ? nil : .object(JSONObject(texts.sorted { $0.key < $1.key }.map { ($0.key, JSONValue.string($0.value)) }))
  }
}
