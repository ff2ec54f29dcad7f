internal import Primitives

/// The operation of a request. A write is an `update` until the route's existence check finds that it is a `create`.
package enum Operation: String, Sendable, Hashable, CaseIterable {
  case read, list, create, update, patch, delete
  /// A list of the names in a folder and all its subfolders.
  case scan
  /// HEAD. Few routes support it.
  case header
  /// OPTIONS outside of a CORS preflight. No route supports it.
  case options
  /// The help text of a path (`?help=1`).
  case help

  /// Most routes treat create and update alike.
  package var isWrite: Bool { self == .create || self == .update }

  /// Whether the path names a folder.
  package var listsNames: Bool { self == .list || self == .scan }
}
