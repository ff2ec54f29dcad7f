package import AuditAPI
package import JSONText
internal import Primitives

/// The end of a chain, which a device stores separately from the log.
package struct SavedChainHead: Sendable, Equatable {
  package let head: AuditChainHead
  /// The device was closed properly, so no entries follow this one.
  package let isFinal: Bool

  package init(head: AuditChainHead, isFinal: Bool) {
    self.head = head
    self.isFinal = isFinal
  }

  package init?(_ bytes: [UInt8]) {
    guard let record = try? JSONParser.parse(bytes).objectValue, let id = record["id"]?.stringValue,
      let sequence = record["seq"]?.int64Value, sequence > 0, let hash = record["hash"]?.stringValue
    else { return nil }
    head = AuditChainHead(id: id, sequence: sequence, hash: hash)
    isFinal = record["final"]?.boolValue ?? false
  }

  package var json: JSONText {
    let record: JSONObject = [
      "id": .string(head.id), "seq": .int(head.sequence), "hash": .string(head.hash), "final": .bool(isFinal),
    ]
    return JSONText(record)
  }

  /// The entry after which the chain continues when the server starts. Nil starts a new chain.
  ///
  /// If the log does not end with the expected entry, the chain continues after the saved one, so the log shows the gap
  /// permanently.
  /// - Parameters:
  ///   - tail: the last complete line of the log, if it has a link.
  ///   - isEmpty: the log is empty, for example after rotation.
  package static func resumption(
    tail: AuditChainHead?, isEmpty: Bool, saved: SavedChainHead?
  ) -> AuditChainHead? {
    guard let saved else { return tail }
    if saved.isFinal { return saved.head }
    // The server stopped unexpectedly. The log may contain more entries than the saved one, but not fewer.
    guard let tail else { return isEmpty ? nil : saved.head }
    if tail.id == saved.head.id, tail == saved.head || tail.sequence > saved.head.sequence {
      return tail
    }
    return saved.head
  }
}
