package import EngineAPI
internal import Primitives

/// The list of Kubernetes roles about which pipelines may ask, for `coffer kubernetes check`. Only auth methods with
/// roles have it: the server looks it up at the role with which the caller has logged in.
extension TokenFields {
  package static let checkedRoles = Field.commaStrings(
    "kubernetes_check_roles",
    "The Kubernetes roles, as MOUNT/ROLE, for which the holders of the tokens can check manifests. A ROLE alone is one "
      + "of the mount kubernetes.")
}

extension TokenParameters {
  private static let defaultMount = "kubernetes"

  static func checkedRoles(named names: [String]) throws(EngineError) -> [String] {
    var roles: [String] = []
    for name in names where !name.isEmpty {
      let parts = name.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
      guard let role = parts.last, !parts.contains(""), !role.contains("*") else {
        throw .invalid("'kubernetes_check_roles' must contain names such as \"kubernetes/web\", not \"\(name)\"")
      }
      roles.append(
        (parts.count == 1 ? Self.defaultMount : parts.dropLast().joined(separator: "/")) + "/" + role.lowercased())
    }
    return StringSet(roles).sorted()
  }
}
