internal import Primitives

/// What the caller's policies hide below a folder. All names are relative to that folder, also in subfolders.
package protocol NameFilter: Sendable {
  /// - Throws: if the request has spent too much time on its filter.
  func shows(_ name: String) throws -> Bool

  /// The filter for the names in a subfolder; nil if all of them are hidden.
  func entering(_ subfolder: String) throws -> (any NameFilter)?
}

extension Reply {
  /// Says that the handler has applied `Call.nameFilter`, as it must before it cuts a page. The kernel filters all
  /// other lists.
  package consuming func filtered() -> Reply {
    var reply = self
    reply.isFiltered = true
    return reply
  }
}
