import JSONText
import KubernetesClient
import Primitives
import ResourceDefinitions
import Testing

private func vso(_ kind: String) -> ResourceType {
  ResourceType(group: "secrets.hashicorp.com", version: "v1beta1", kind: kind, plural: kind.lowercased() + "s")
}

private func eso(_ kind: String, _ version: String = "v1") -> ResourceType {
  ResourceType(group: "external-secrets.io", version: version, kind: kind, plural: kind.lowercased() + "s")
}

/// The API server checks and completes resources by the installed definitions.
@Suite(.enabled(if: Cluster.isThere))
struct InstalledDefinitionTests {
  private let client: APIServerClient
  private let namespace: String

  /// The tests install at the same time, as replicas of the operator do.
  init() throws {
    client = try Cluster.client()
    namespace = try Cluster.namespace(client)
    try installDefinitions(client)
  }

  private func create(_ type: ResourceType, _ spec: JSONObject) throws -> KubernetesObject {
    var object = KubernetesObject(type, ObjectName(namespace: namespace, name: "a"))
    object["spec"] = .object(spec)
    return try client.create(type, object)
  }

  @Test func nothingChangesTheSecondTime() throws {
    let changes = Reports()
    try installDefinitions(client, report: { changes.add($0) })
    changes.add("end")
    #expect(changes.wait(for: "end") == ["end"])
  }

  @Test func defaultsAreFilledIn() throws {
    let spec: JSONObject = ["type": "kv-v2", "mount": "secret", "path": "web", "destination": ["name": "web"]]
    let secret = try create(vso("VaultStaticSecret"), spec)
    #expect(secret.spec["hmacSecretData"] == true)
    #expect(secret.spec["destination"] == ["name": "web", "create": false, "overwrite": false])
  }

  /// Objects pass through the older version without a loss.
  @Test func bothVersionsOfExternalSecretsShowTheSameObject() throws {
    let reference: JSONValue = ["key": "web", "nullBytePolicy": "Fail"]
    let old = try create(
      eso("ExternalSecret", "v1beta1"), ["data": [["secretKey": "a", "remoteRef": reference]]])
    #expect(old.spec["data"]?.arrayValue?.first?["remoteRef"]?["decodingStrategy"] == "None")
    let new = try client.get(eso("ExternalSecret"), old.name)
    #expect(new?.spec == old.spec && new?.apiVersion == "external-secrets.io/v1")
  }

  @Test func otherProvidersStay() throws {
    let provider: JSONValue = ["aws": ["region": "eu-west-1", "auth": ["jwt": ["a": 1]]]]
    #expect(try create(eso("SecretStore"), ["provider": provider]).spec["provider"] == provider)
  }

  @Test(
    arguments: [
      (vso("VaultStaticSecret"), ["type": "kv", "mount": "a", "path": "a", "destination": ["name": "a"]], "spec.type"),
      (vso("VaultConnection"), ["address": "https://a", "timeout": "1h30m"], "spec.timeout"),
      (vso("VaultAuth"), ["kubernetes": ["tokenExpirationSeconds": 60]], "spec.kubernetes.tokenExpirationSeconds"),
      (vso("VaultDynamicSecret"), ["mount": "a", "path": "a"], "spec.destination"),
      (eso("SecretStore"), ["provider": ["vault": ["server": "https://a"], "aws": [:]]], "spec.provider"),
      (eso("ExternalSecret"), ["target": ["creationPolicy": "Mine"]], "spec.target.creationPolicy"),
      (eso("PushSecret", "v1alpha1"), ["secretStoreRefs": []], "spec.selector"),
    ] as [(ResourceType, JSONObject, String)])
  func wrongFieldsAreRefused(_ type: ResourceType, _ spec: JSONObject, _ field: String) throws {
    let error = try refusal { try create(type, spec) }
    #expect(error.status == 422 && error.description.contains(field + ":"))
  }
}
