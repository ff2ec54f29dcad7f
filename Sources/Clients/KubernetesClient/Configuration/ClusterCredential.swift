internal import Primitives
package import SecretMemory

/// What a request presents to the API server. Empty for anonymous requests.
package struct PresentedCredential: Sendable, Equatable {
  package var token: SecretBytes?
  /// PEM.
  package var certificate = ""
  /// PEM.
  package var key: SecretBytes?
  /// The value of `Authorization`, for servers that want a name and a password.
  package var basic: SecretBytes?

  package init(token: SecretBytes? = nil) { self.token = token }
}

package protocol ClusterCredential: Sendable {
  /// The credential for the next request.
  func current() throws(KubernetesError) -> PresentedCredential

  /// The API server responded with 401 to this credential.
  /// - Returns: whether `current` may return another one now.
  func wasRefused(_ credential: PresentedCredential) -> Bool
}

/// A credential from a configuration, or from files that it names. The files are read for each request.
package struct StoredCredential: ClusterCredential {
  package var token: SecretBytes?
  package var tokenFile = ""
  var certificate = ""
  var certificateFile = ""
  var key: SecretBytes?
  var keyFile = ""
  var basic: SecretBytes?

  package init(token: SecretBytes? = nil, tokenFile: String = "") {
    self.token = token
    self.tokenFile = tokenFile
  }

  package func current() throws(KubernetesError) -> PresentedCredential {
    var presented = PresentedCredential(token: token)
    if !tokenFile.isEmpty {
      // While another program replaces the file, the older token may still be good.
      if let text = LocalFile.text(tokenFile) {
        presented.token = SecretBytes(copying: text.utf8)
      } else if token == nil {
        throw Self.unreadable("token", tokenFile)
      }
    }
    presented.certificate = certificate
    if certificate.isEmpty && !certificateFile.isEmpty {
      guard let text = LocalFile.text(certificateFile) else { throw Self.unreadable("certificate", certificateFile) }
      presented.certificate = text
    }
    presented.key = key
    if key == nil && !keyFile.isEmpty {
      guard let bytes = LocalFile.read(keyFile) else { throw Self.unreadable("key", keyFile) }
      presented.key = SecretBytes(copying: bytes)
    }
    presented.basic = basic
    return presented
  }

  /// A replaced file can contain a new credential already.
  package func wasRefused(_ credential: PresentedCredential) -> Bool {
    guard let now = try? current() else { return false }
    return now != credential
  }

  private static func unreadable(_ what: String, _ path: String) -> KubernetesError {
    KubernetesError(status: 0, "cannot read the \(what) for the Kubernetes API server from \(path)")
  }
}
