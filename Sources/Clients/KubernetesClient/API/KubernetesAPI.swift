package import JSONText
package import Primitives
package import SecretMemory

/// Requests to the API server of a cluster. Calls block until the response is there, and all have a time limit.
package protocol KubernetesAPI: Sendable {
  /// Nil if there is no such object.
  func get(_ type: ResourceType, _ name: ObjectName) throws(KubernetesError) -> KubernetesObject?

  /// All objects, read in pages. `namespace` nil lists the whole cluster. `selector` is a label selector.
  func list(
    _ type: ResourceType, namespace: String?, selector: String
  ) throws(KubernetesError) -> (objects: [KubernetesObject], resourceVersion: String)

  /// The objects that pass a test which no selector can express. The others do not stay in memory.
  func list(
    _ type: ResourceType, namespace: String?, where isWanted: (KubernetesObject) -> Bool
  ) throws(KubernetesError) -> [KubernetesObject]

  /// All objects with their `managedFields`, which tell who wrote which field.
  func listWithManagers(_ type: ResourceType, namespace: String?) throws(KubernetesError) -> [KubernetesObject]

  /// Creates the object (POST). The name is in its metadata.
  func create(_ type: ResourceType, _ object: KubernetesObject) throws(KubernetesError) -> KubernetesObject

  /// Replaces the object (PUT). With a `resourceVersion` in the metadata, it fails with a conflict after another
  /// change.
  func replace(
    _ type: ResourceType, _ object: KubernetesObject, subresource: String
  ) throws(KubernetesError) -> KubernetesObject

  func patch(
    _ type: ResourceType, _ name: ObjectName, _ patch: KubernetesPatch, subresource: String
  ) throws(KubernetesError) -> KubernetesObject

  /// Deletes the object if it still has this uid and version; empty texts are not compared. Succeeds if it is absent.
  func delete(
    _ type: ResourceType, _ name: ObjectName, uid: String, resourceVersion: String
  ) throws(KubernetesError)

  /// Asks the Eviction API to delete this pod.
  /// - Throws: an error with status 429 if a PodDisruptionBudget does not allow it now.
  func evict(_ pod: KubernetesObject) throws(KubernetesError)

  /// A new token for a ServiceAccount (TokenRequest). Without audiences, the API server itself accepts it.
  func token(
    _ account: ObjectName, audiences: [String], lifetime: TimeSpan
  ) throws(KubernetesError) -> AccountToken
}

extension KubernetesAPI {
  package func listWithManagers(_ type: ResourceType, namespace: String?) throws(KubernetesError) -> [KubernetesObject]
  {
    try list(type, namespace: namespace, selector: "").objects
  }

  /// For sources that have no pages.
  package func list(
    _ type: ResourceType, namespace: String?, where isWanted: (KubernetesObject) -> Bool
  ) throws(KubernetesError) -> [KubernetesObject] {
    try list(type, namespace: namespace, selector: "").objects.filter(isWanted)
  }
}

package struct AccountToken: Sendable {
  package let token: SecretBytes
  package let expires: Timestamp

  package init(token: SecretBytes, expires: Timestamp) {
    self.token = token
    self.expires = expires
  }

  /// The end that a token claims. Nil if it has none, or is no JWT.
  package static func expiry(of token: SecretBytes) -> Timestamp? {
    let parts = token.withBytes { $0.split(separator: UInt8(ascii: ".")).map { String(decoding: $0, as: UTF8.self) } }
    guard parts.count == 3, let claims = try? Base64.decode(parts[1], alphabet: .url, padded: false) else { return nil }
    return (try? JSONParser.parse(claims))?["exp"]?.int64Value.map { Timestamp(seconds: $0) }
  }
}

package enum KubernetesPatch: Sendable, Equatable {
  /// RFC 7386.
  case merge(JSONObject)
  /// Merges lists by their keys, for built-in types.
  case strategicMerge(JSONObject)
  /// RFC 6902.
  case json([JSONValue])
  /// Server-side apply.
  case apply(JSONObject, fieldManager: String, force: Bool)
}

/// Why a request failed.
package struct KubernetesError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The HTTP status; 0 if there was no response.
  package let status: Int
  /// The machine-readable reason of the API server, such as `AlreadyExists`, `Conflict` or `Expired`.
  package let reason: String
  /// The types of `details.causes`, such as `NamespaceTerminating`.
  package let causes: [String]
  /// How long the API server asks to wait.
  package let retryAfter: TimeSpan?
  package let description: String

  package init(
    status: Int, reason: String = "", causes: [String] = [], retryAfter: TimeSpan? = nil, _ description: String
  ) {
    self.status = status
    self.reason = reason
    self.causes = causes
    self.retryAfter = retryAfter
    self.description = description
  }

  /// The reason of requests that never reached the API server.
  static let notSent = "NotSent"
  /// The request cannot have had an effect, because it never reached the API server.
  package var wasNotSent: Bool { reason == Self.notSent }
  package var isConflict: Bool { status == 409 && reason != "AlreadyExists" }
  package var isAlreadyExists: Bool { status == 409 && reason == "AlreadyExists" }
  package var isNotFound: Bool { status == 404 }
  /// The API server itself says that the object does not exist. Another 404 is for an unknown type, or from a proxy.
  package var isMissingObject: Bool { isNotFound && reason == "NotFound" }
  /// The resource version is too old (or unknown) to continue from.
  package var isExpired: Bool { status == 410 || reason == "Expired" || reason == "ResourceExpired" }
}
