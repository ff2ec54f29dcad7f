package import Primitives

/// An engine or auth method that changes passwords or keys in other systems. A restore brings back the old ones.
package protocol RotatingEngine: Engine {
  /// One for each stored credential that the engine has rotated, or may have. It calls no other system.
  func lastRotations() throws -> [LastRotation]
}

package struct LastRotation: Sendable {
  /// The API path of the credential's configuration, relative to the mount.
  package let path: String
  /// Nil if it is not recorded whether, or when, the credential was rotated.
  package let time: Timestamp?
  /// Whether the engine itself logs in with the credential, so that it cannot replace a dead one.
  package let isOwnLogin: Bool

  package init(_ path: String, at time: Timestamp?, isOwnLogin: Bool = false) {
    self.path = path
    self.time = time
    self.isOwnLogin = isOwnLogin
  }
}
