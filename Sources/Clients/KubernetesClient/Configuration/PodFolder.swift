internal import Primitives
package import SecretMemory

/// The folder in which Kubernetes gives a pod the token of its ServiceAccount and the authority of the API server.
///
/// Kubernetes replaces the token about once an hour, so each call reads the file.
package struct PodFolder: Sendable {
  package static let `default` = PodFolder(path: "/var/run/secrets/kubernetes.io/serviceaccount")

  package let path: String

  package init(path: String) { self.path = path }

  /// Nil if the program does not run in a pod.
  package func token() -> SecretBytes? { LocalFile.text(tokenFile).map { SecretBytes(copying: $0.utf8) } }

  /// PEM; empty if the program does not run in a pod.
  package func authorities() -> String {
    LocalFile.read(authorityFile).map { String(decoding: $0, as: UTF8.self) } ?? ""
  }

  /// The pod's own namespace. Nil if the program does not run in a pod.
  package func namespace() -> String? { LocalFile.text(path + "/namespace") }

  var tokenFile: String { path + "/token" }
  var authorityFile: String { path + "/ca.crt" }
}
