internal import Primitives

/// A file or folder that no plugin may read. It need not exist yet.
package struct ProtectedPath: Sendable, Hashable {
  package enum Kind: Sendable {
    case secret
    /// The server writes there, so it must also lie outside `plugin_directory`.
    case written
    /// `plugin_readable_paths` may name this folder or a file in it, but no folder around it.
    case readableIfListed
  }

  package let path: String
  /// For messages, such as "the data folder".
  package let name: String
  package let kind: Kind

  package init(_ path: String, name: String, kind: Kind = .secret) {
    self.path = path
    self.name = name
    self.kind = kind
  }
}
