package import AuditAPI
internal import Primitives

/// Links each entry to the previous one.
package struct ChainWriter: Sendable {
  /// The newest entry. Nil before the first entry of a new chain.
  package private(set) var head: AuditChainHead?
  private let key: ChainKey
  /// The ID of a new chain.
  private let id: String
  private let follows: AuditChainHead?

  /// - Parameters:
  ///   - head: the entry to continue after. Nil starts a new chain.
  ///   - newID: 16 hexadecimal digits that identify a new chain.
  ///   - follows: the last known entry of the previous chain, for a new chain.
  package init(key: ChainKey, head: AuditChainHead?, newID: String, follows: AuditChainHead? = nil) {
    self.key = key
    self.head = head
    id = newID
    self.follows = head == nil ? follows : nil
  }

  /// Adds links to the lines of `entries`. Each line is a JSON object with a line feed.
  /// - Parameter torn: the incomplete entry before them in the file.
  package mutating func link(_ entries: [UInt8], torn: ChainLink.Fragment? = nil) -> [UInt8] {
    var out: [UInt8] = []
    out.reserveCapacity(entries.count &+ 512)
    var torn = torn
    var rest = entries[...]
    while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
      let previous = head ?? AuditChainHead(id: id, sequence: 0, hash: ChainLink.noHash)
      let begins = head == nil
      head = ChainLink.append(
        rest[...end], after: previous, begins: begins, follows: begins ? follows : nil, torn: torn, key: key, to: &out)
      torn = nil
      rest = rest[(end &+ 1)...]
    }
    return out
  }
}
