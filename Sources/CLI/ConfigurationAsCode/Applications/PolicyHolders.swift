internal import JSONText
internal import Primitives

/// Who gets which policies, as far as files say.
package struct PolicyHolders: Sendable {
  package struct Holder: Sendable {
    package let object: ConfigurationObject
    package let policies: [String]
    /// For people, such as `pods with the ServiceAccount billing in the namespace shop`.
    package let description: String
  }

  package let all: [Holder]
  /// By the names of the policies, in lower case.
  private var byPolicy: StringMap<[Holder]> = [:]

  package init(_ objects: [ConfigurationObject]) {
    all = objects.compactMap { object in
      let names = ["token_policies", "policies", "value"].filter { object.kind.field($0)?.type == .list }
      let policies = names.flatMap { Self.texts(object, $0) }
      if policies.isEmpty { return nil }
      return Holder(object: object, policies: policies, description: Self.description(object))
    }
    for holder in all {
      for name in StringSet(holder.policies.map { $0.lowercased() }) { byPolicy[name, default: []].append(holder) }
    }
  }

  package func holders(of policy: String) -> [Holder] { byPolicy[policy.lowercased()] ?? [] }

  private static func texts(_ object: ConfigurationObject, _ field: String) -> [String] {
    guard let field = object.kind.field(field) else { return [] }
    return (object.canonical(field).arrayValue ?? []).compactMap(\.stringValue)
  }

  private static func description(_ object: ConfigurationObject) -> String {
    switch object.kind.name {
    case "kubernetes_role":
      let accounts = texts(object, "bound_service_account_names").joined(separator: ", ")
      let namespaces = texts(object, "bound_service_account_namespaces").joined(separator: ", ")
      return "pods with the ServiceAccount \(accounts) in the namespace \(namespaces)"
    case "jwt_role":
      let claims = object.fields["bound_claims"]?.objectValue?.members ?? []
      let texts = claims.map { "\($0.name)=\($0.value.stringValue ?? JSONText($0.value).string)" }
      return "tokens with " + (texts.isEmpty ? "any claims" : texts.joined(separator: ", "))
    default: return object.title
    }
  }
}
