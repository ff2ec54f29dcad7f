internal import JSONText
package import KubernetesClient
internal import Primitives

/// Types of Secrets that give access to the cluster. The operator never writes or copies them: whoever may create its
/// resources could otherwise get the token of any ServiceAccount in the namespace.
package enum ClusterCredentials {
  private static let types = ["kubernetes.io/service-account-token", "bootstrap.kubernetes.io/token"]

  /// Why a Secret of this type is not written; nil if it can be.
  package static func refusal(ofType type: String) -> String? {
    guard types.contains(where: { $0 == type }) else { return nil }
    return "a Secret of the type \(type) would give access to the cluster, and is never written"
  }

  package static func areIn(_ secret: KubernetesObject) -> Bool { types.contains(secret["type"]?.stringValue ?? "") }

  static func refuseReading(_ secret: KubernetesObject) throws(Interruption) {
    guard areIn(secret) else { return }
    throw .failed(
      reason: "SecretSyncError",
      "the Secret \"\(secret.name.name)\" gives access to the cluster, and is never copied or changed")
  }

  static func withoutCredentials(_ secret: KubernetesObject) -> KubernetesObject {
    guard areIn(secret) else { return secret }
    var data = secret["data"]?.objectValue ?? [:]
    for name in data.names where name != "ca.crt" { data[name] = .string("") }
    var secret = secret
    secret["data"] = .object(data)
    return secret
  }
}
