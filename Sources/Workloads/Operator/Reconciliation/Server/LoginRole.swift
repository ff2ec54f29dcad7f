internal import Primitives

/// The role with which a resource or an agent logs in, as its manifest names it.
package struct LoginRole: Sendable, Equatable {
  /// The API path of the auth method after its namespace, such as `auth/kubernetes/`.
  package let mount: String
  /// Empty if the manifest does not name it, as with AppRole.
  package let name: String

  package init(_ name: String, mount: String, namespace: String) {
    self.name = name.lowercased()
    self.mount = ServerRequest.completePath(
      "auth/" + LoginSettings.segments(ofMount: mount).joined(separator: "/") + "/", in: namespace)
  }
}
