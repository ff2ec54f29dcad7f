package import AWSSignature
internal import Primitives

/// Where the keys for signatures come from.
package protocol AWSCredentialSource: Sendable {
  /// Keys that are valid now. May call another system.
  func keys() throws(AWSError) -> AWSKeys
}

/// Keys from the configuration or the environment.
package struct FixedCredentials: AWSCredentialSource {
  private let fixed: AWSKeys

  package init(_ keys: AWSKeys) { fixed = keys }

  package func keys() throws(AWSError) -> AWSKeys { fixed }
}
