internal import Primitives

/// Bounds what tenants can make the server keep in memory. Lower limits remove nothing that exists.
package struct NamespaceLimits: Sendable, Equatable {
  /// Of all namespaces below the root.
  package var count: Int = 20_000
  package var depth: Int = 16
  /// Of the secrets engines and auth methods in one namespace, with the built-in ones. The root has no limit.
  package var mounts: Int = 1000
  /// The server's limit for requests that wait for other systems. Tenants get shares of it.
  package var outboundRequests: Int = 256

  package init() {}
}
