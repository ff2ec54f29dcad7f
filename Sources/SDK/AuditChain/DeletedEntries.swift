package import AuditAPI
package import JSONText
internal import Primitives

/// The last entry that the server has deleted because of its age. The server writes it to a file beside the log, so
/// that `audit verify` accepts that the log begins after this entry.
package struct DeletedEntries: Sendable, Equatable {
  /// The file's name is that of the log with this suffix.
  package static let fileSuffix = ".deleted"

  package let last: AuditChainHead

  package init(last: AuditChainHead) { self.last = last }

  package init?(_ bytes: [UInt8]) {
    guard let record = try? JSONParser.parse(bytes).objectValue, let id = record["id"]?.stringValue,
      let sequence = record["seq"]?.int64Value, sequence > 0, let hash = record["hash"]?.stringValue
    else { return nil }
    last = AuditChainHead(id: id, sequence: sequence, hash: hash)
  }

  package var json: JSONText {
    let record: JSONObject = ["id": .string(last.id), "seq": .int(last.sequence), "hash": .string(last.hash)]
    return JSONText(record)
  }

  /// Whether a log can begin after `entry`.
  func cover(_ entry: AuditChainHead, ofPreviousChain isOtherChain: Bool) -> Bool {
    // After a crash, a new chain names the last entry that the server knew. The log may have had further ones.
    if isOtherChain { return entry.id == last.id && entry.sequence <= last.sequence }
    return entry == last
  }
}
