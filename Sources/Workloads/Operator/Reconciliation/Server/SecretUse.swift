internal import Primitives

/// A request that a resource will need from its server. It lets the resource be checked before it is applied.
package struct SecretUse: Sendable {
  package enum Operation: String, Sendable { case read, list, update }

  package var login: LoginSettings
  /// Of the paths.
  package var namespace: String
  package var operation: Operation
  /// Below `/v1/`. If there are several, the operator uses the first one at which it finds a secret.
  package var paths: [String]
  /// Fields that the secret must have.
  package var fields: [String]
  /// Of a secret in version 2 of the KV engine; 0 for the latest.
  package var version: Int64 = 0

  package init(
    _ login: LoginSettings, _ operation: Operation, paths: [String], fields: [String] = [], namespace: String
  ) {
    self.namespace = namespace
    self.login = login
    self.operation = operation
    self.paths = paths
    self.fields = fields
  }

  package init(_ request: ServerRequest) {
    let operation: Operation =
      switch request.method {
      case "GET": .read
      case "LIST": .list
      default: .update
      }
    self.init(request.login, operation, paths: [request.path], namespace: request.namespace)
    version = request.query.first { $0.name == "version" }.flatMap { Int64($0.value) } ?? 0
  }
}
