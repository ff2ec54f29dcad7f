package import EngineAPI
internal import Primitives
package import Tokens

extension MountClass {
  /// The class of the mounts that can serve a path. The path is relative to its namespace.
  package init(ofPath path: String) { self = path.hasPrefix(Self.auth.pathPrefix) ? .auth : .secret }

  /// What requests have in front of a mount's own path.
  package var pathPrefix: String { self == .auth ? "auth/" : "" }

  /// The folder that has the data of all these mounts.
  package var storageFolder: String { self == .auth ? "auth/" : "logical/" }
}

extension TokenEntry {
  /// True if the request that created the token went to an auth method, which can be `token/`.
  package var isFromAuthMethod: Bool { MountClass(ofPath: path) == .auth }
}
