package import JSONText
internal import Primitives

extension KubernetesObject {
  /// The object as the API server would store it after a merge patch (RFC 7386).
  package func merging(_ patch: JSONObject) -> KubernetesObject {
    KubernetesObject(Self.merge(.object(json), .object(patch)).objectValue ?? [:])
  }

  private static func merge(_ target: JSONValue, _ patch: JSONValue) -> JSONValue {
    guard case .object(let changes) = patch else { return patch }
    var result = target.objectValue ?? [:]
    for member in changes.members {
      result[member.name] = member.value.isNull ? JSONValue?.none : merge(result[member.name] ?? .null, member.value)
    }
    return .object(result)
  }
}
