package import JSONText
package import KubernetesClient
internal import Primitives

/// The generator `VaultDynamicSecret`: any request to the server whose response becomes the data.
package struct DynamicSecretGenerator: Sendable, Equatable {
  package enum Result: String, Sendable, CaseIterable { case data = "Data", auth = "Auth", raw = "Raw" }

  package let controller: String
  /// `GET`, `LIST`, `DELETE` or a write.
  package let method: String
  /// Without `/v1`.
  package let path: String
  package let parameters: JSONObject
  package let query: [(name: String, value: String)]
  package let result: Result
  package let acceptsEmptyResponse: Bool
  package let provider: VaultProvider

  package init(_ object: KubernetesObject) throws(SyncFailure) {
    let spec = object.spec
    controller = spec.text("controller") ?? ""
    method = spec.text("method") ?? "GET"
    guard let path = spec.text("path") else { throw SyncFailure("VaultDynamicSecret \(object.name) needs a path") }
    self.path = path.split(separator: "/").joined(separator: "/")
    parameters = spec.object("parameters") ?? [:]
    query = (spec.object("getParameters") ?? [:]).members.flatMap { member in
      (member.value.arrayValue ?? []).compactMap { value in value.stringValue.map { (member.name, $0) } }
    }
    result = try spec.choice("resultType", default: .data)
    acceptsEmptyResponse = spec.flag("allowEmptyResponse")
    provider = try VaultProvider(spec.object("provider") ?? [:])
  }

  package static func == (a: DynamicSecretGenerator, b: DynamicSecretGenerator) -> Bool {
    a.controller == b.controller && a.method == b.method && a.path == b.path && a.parameters == b.parameters
      && a.query.elementsEqual(b.query) { $0.name == $1.name && $0.value == $1.value } && a.result == b.result
      && a.acceptsEmptyResponse == b.acceptsEmptyResponse && a.provider == b.provider
  }
}
