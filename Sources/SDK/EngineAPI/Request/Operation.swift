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

  // Swift would compare and hash the raw values, which are strings.
  package static func == (a: Operation, b: Operation) -> Bool { a.number == b.number }
  package static func != (a: Operation, b: Operation) -> Bool { a.number != b.number }
  package func hash(into hasher: inout Hasher) { hasher.combine(number) }

  private var number: UInt8 {
    switch self {
    case .read: 0
    case .list: 1
    case .create: 2
    case .update: 3
    case .patch: 4
    case .delete: 5
    case .scan: 6
    case .header: 7
    case .options: 8
    case .help: 9
    }
  }
}
