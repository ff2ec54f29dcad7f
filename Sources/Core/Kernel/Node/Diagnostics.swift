package import JSONText
internal import Primitives

/// The diagnoses of commands that the server offers, too. Their code is in later layers, so the program supplies it.
package protocol Diagnostics: Sendable {
  /// The findings of `coffer doctor`, with the token of the session.
  func doctor(for session: Session, isQuick: Bool) throws -> JSONObject

  /// - Throws: unless the receiver of notifications accepts it.
  func sendTestNotification(from node: Node) throws

  /// What `coffer kubernetes status` lists.
  func kubernetesResources() -> JSONObject

  /// What `coffer kubernetes status PATH` lists, for the spellings of one secret.
  /// - Parameter isHidden: whether the caller must not learn of a path that a workload requests.
  func kubernetesWorkloads(using spellings: [String], isHidden: (String) throws -> Bool) throws -> JSONObject

  /// Nil if the server has no access to a cluster.
  func kubernetesReferences() -> KubernetesReferences?
}

/// What the resources and workloads of a cluster refer to. Paths begin with their namespace.
package struct KubernetesReferences {
  /// Whether one of these API paths is requested.
  package let requestsAny: ([String]) -> Bool
  /// Those with which they log in. What is not known is empty.
  package var roles: [(mount: String, name: String)] = []
  /// What could not be read.
  package var gaps: [String] = []

  package init(requestsAny: @escaping ([String]) -> Bool) { self.requestsAny = requestsAny }
}
