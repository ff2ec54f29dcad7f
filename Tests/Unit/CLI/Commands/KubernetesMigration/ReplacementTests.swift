import JSONText
import KubernetesClient
import Primitives
import SecretMemory
import Testing

@testable import MigrationCommands

@Suite struct ReplacementTests {
  private let original = secret(
    "shop/db", ["password": "correct horse", "tls.key": "-----BEGIN"], type: "example.com/db",
    labels: [
      "app": "shop", "app.kubernetes.io/name": "db", "kustomize.toolkit.fluxcd.io/name": "apps",
      "argocd.argoproj.io/secret-type": "repository",
    ],
    annotations: [
      "note": "for {{ people }}", "leak": "it is correct horse", "encoded": "Y29ycmVjdCBob3JzZQ==",
      "kubectl.kubernetes.io/last-applied-configuration": "{}", "long": String(repeating: "x", count: 300),
    ])

  private func manifest(_ kind: ReplacementResource.Kind, _ object: KubernetesObject? = nil) throws -> JSONObject {
    ReplacementResource(
      kind: kind, secret: try ClusterSecret(object ?? original), mount: "secret", path: "k8s/shop/db"
    ).manifest
  }

  private var withBinary: KubernetesObject {
    var object = original
    object["data"] = ["password": "b25l", "store.jks": .string(Base64.encode([0xFE, 0xED, 0xFE, 0xED, 0]))]
    return object
  }

  @Test func aVaultStaticSecretTakesOver() throws {
    let manifest = try manifest(.vaultStaticSecret(login: "shop"))
    #expect(
      manifest == [
        "apiVersion": "secrets.hashicorp.com/v1beta1", "kind": "VaultStaticSecret",
        "metadata": ["name": "db", "namespace": "shop"],
        "spec": [
          "vaultAuthRef": "shop", "type": "kv-v2", "mount": "secret", "path": "k8s/shop/db", "refreshAfter": "1m",
          "destination": [
            "name": "db", "create": true, "overwrite": true, "type": "example.com/db",
            "labels": ["app": "shop", "argocd.argoproj.io/secret-type": "repository"],
            "annotations": ["note": "for {{ people }}", "kustomize.toolkit.fluxcd.io/prune": "disabled"],
            "transformation": ["excludeRaw": true],
          ],
        ],
      ])
  }

  @Test func anExternalSecretTakesOver() throws {
    let spec = try manifest(.externalSecret(store: "vault", isForCluster: true))["spec"]
    #expect(spec?["secretStoreRef"] == ["name": "vault", "kind": "ClusterSecretStore"])
    #expect(spec?["dataFrom"] == [["extract": ["key": "k8s/shop/db"]]])
    let template = spec?["target"]?["template"]
    #expect(template?["type"] == "example.com/db")
    #expect(template?["metadata"]?["annotations"]?["note"] == "for {{ \"{{\" }} people }}")
    #expect(template?["metadata"]?["labels"]?["app.kubernetes.io/name"] == "db")
    #expect(spec?["data"] == nil)
  }

  @Test func binaryValuesAreDecoded() throws {
    let vso = try manifest(.vaultStaticSecret(login: ""), withBinary)["spec"]
    #expect(
      vso?["destination"]?["transformation"]?["templates"] == [
        "store.jks": ["text": "{{ get .Secrets \"store.jks\" | b64dec }}"]
      ])
    #expect(vso?["vaultAuthRef"] == nil)
    let eso = try manifest(.externalSecret(store: "vault", isForCluster: false), withBinary)["spec"]
    #expect(
      eso?["data"] == [
        [
          "secretKey": "store.jks",
          "remoteRef": ["key": "k8s/shop/db", "property": "store.jks", "decodingStrategy": "Base64"],
        ]
      ])
  }

  @Test func onlyReadableTextsStayTexts() {
    let values: [(String, [UInt8], Bool)] = [
      ("text", Array("Grüße\r\n\t".utf8), true), ("empty", [], true), ("latin", [0xE9], false), ("zero", [0], false),
      ("escape", [27], false), ("base64", Array("b25l".utf8), true),
    ]
    let fields = KVFields(StringMap(values.map { ($0.0, SecretBytes(copying: $0.1)) }) { $1 })
    #expect(fields.encoded == ["escape", "latin", "zero"])
    for (name, bytes, isText) in values {
      let stored = fields.fields[name]?.stringValue ?? "none"
      let decoded = (try? Base64.decode(stored)) ?? []
      #expect((isText ? Array(stored.utf8) : decoded) == bytes)
    }
  }
}
