internal import JSONText
package import KubernetesClient
internal import Primitives

extension ResourceType {
  package static let mutatingWebhookConfiguration = ResourceType(
    group: "admissionregistration.k8s.io", version: "v1", kind: "MutatingWebhookConfiguration",
    plural: "mutatingwebhookconfigurations", isNamespaced: false)
}

/// The object that tells the API server where the webhook is and which authorities it trusts there.
struct WebhookConfiguration {
  private let webhooks: [JSONValue]

  init(_ object: KubernetesObject) { webhooks = object["webhooks"]?.arrayValue ?? [] }

  /// The authorities that the API server trusts for all webhooks, in PEM. Empty if one webhook has others.
  var authorities: String {
    let all = webhooks.map { $0["clientConfig"]?["caBundle"]?.stringValue ?? "" }
    guard let first = all.first, all.allSatisfy({ $0 == first }), let bytes = try? Base64.decode(first) else {
      return ""
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Sets the authorities of all webhooks, and nothing else. Nil if they are right.
  func patch(_ authorities: String) -> KubernetesPatch? {
    if webhooks.isEmpty || self.authorities == authorities { return nil }
    let text = JSONValue.string(Base64.encode(Array(authorities.utf8)))
    return .json(
      webhooks.enumerated().flatMap { index, webhook -> [JSONValue] in
        [
          // The list can have changed since it was read.
          ["op": "test", "path": "/webhooks/\(index)/name", "value": webhook["name"] ?? .null],
          ["op": "add", "path": "/webhooks/\(index)/clientConfig/caBundle", "value": text],
        ]
      })
  }
}
