internal import Primitives

/// Types of Secrets that give access to the cluster. The operator never writes them: whoever may create its resources
/// could otherwise get the token of any ServiceAccount in the namespace.
package enum ClusterCredentials {
  private static let types = ["kubernetes.io/service-account-token", "bootstrap.kubernetes.io/token"]

  /// Why a Secret of this type is not written; nil if it can be.
  package static func refusal(ofType type: String) -> String? {
    guard types.contains(where: { $0 == type }) else { return nil }
    return "a Secret of the type \(type) would give access to the cluster, and is never written"
  }
}
