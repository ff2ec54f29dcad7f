internal import Primitives
package import SecretMemory

/// The credentials of a user or role at AWS or a compatible service.
package struct AWSKeys: Sendable, Equatable {
  package let accessKeyID: String
  package let secretKey: SecretBytes
  /// Empty for keys without an expiry.
  package let sessionToken: String

  package init(accessKeyID: String, secretKey: SecretBytes, sessionToken: String = "") {
    self.accessKeyID = accessKeyID
    self.secretKey = secretKey
    self.sessionToken = sessionToken
  }
}
