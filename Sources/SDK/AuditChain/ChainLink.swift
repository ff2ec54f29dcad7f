package import AuditAPI
internal import JSONText
internal import Primitives

/// The link of an entry to the one before: the last member of its line, `"chain":{…}`.
/// docs/reference/subjects/audit-devices.md describes the format.
///
/// The hash covers all bytes of the line before the hash's own digits, including the hash of the previous line. After
/// the digits, there are always `"}}` and a line feed.
package struct ChainLink: Sendable, Equatable {
  /// The incomplete entry that a crash left on the line before this one.
  package struct Fragment: Sendable, Equatable {
    package let bytes: Int64
    package let hash: String

    package init(bytes: Int64, hash: String) {
      self.bytes = bytes
      self.hash = hash
    }

    package init(_ fragment: some Collection<UInt8>) {
      bytes = Int64(fragment.count)
      // Without a key: the content is readable anyway, and the hash of the next line covers this one.
      hash = Hex.encode(ChainKey.plain.hash(fragment))
    }
  }

  package let id: String
  package let sequence: Int64
  /// The hash of the previous entry. Zeros at the start of a chain.
  package let previous: String
  package let begins: Bool
  package let isKeyed: Bool
  package let torn: Fragment?
  /// The last known entry of the previous chain, if the server did not find the end of that chain.
  package let follows: AuditChainHead?
  package let hash: String

  package var head: AuditChainHead { AuditChainHead(id: id, sequence: sequence, hash: hash) }

  package static let noHash = String(repeating: "0", count: hashDigits)
  static let hashDigits = 64
  static let idDigits = 16
  private static let opening = Array(",\"chain\":".utf8)
  private static let hashName = Array(",\"hash\":\"".utf8)
  private static let closing = Array("\"}}".utf8)
  /// The maximum size of a link.
  private static let maxBytes = 1024

  // MARK: Writing

  /// Appends the entry with the link as its last member. The entry is a JSON object with a line feed.
  static func append(
    _ entry: ArraySlice<UInt8>, after head: AuditChainHead, begins: Bool, follows: AuditChainHead?, torn: Fragment?,
    key: ChainKey, to out: inout [UInt8]
  ) -> AuditChainHead {
    let start = out.count
    let sequence = head.sequence &+ 1
    var text = "\"id\":\"\(head.id)\",\"seq\":\(sequence),\"prev\":\"\(head.hash)\""
    if begins { text += ",\"begins\":true" }
    if let follows {
      text += ",\"follows\":{\"id\":\"\(follows.id)\",\"seq\":\(follows.sequence),\"hash\":\"\(follows.hash)\"}"
    }
    if key.isKeyed { text += ",\"keyed\":true" }
    if let torn { text += ",\"torn\":{\"bytes\":\(torn.bytes),\"hash\":\"\(torn.hash)\"}" }
    // Without the closing brace and the line feed.
    out.append(contentsOf: entry.dropLast(2))
    out.append(contentsOf: opening)
    out.append(UInt8(ascii: "{"))
    out.append(contentsOf: text.utf8)
    out.append(contentsOf: hashName)
    let hash = Hex.encode(key.hash(out[start...]))
    out.append(contentsOf: hash.utf8)
    out.append(contentsOf: closing)
    out.append(UInt8(ascii: "\n"))
    return AuditChainHead(id: head.id, sequence: sequence, hash: hash)
  }

  // MARK: Reading

  /// Parses the link of a line without its line feed. Nil if there is no valid link.
  package init?(line: ArraySlice<UInt8>) {
    let tail = line.suffix(Self.maxBytes)
    let digits = tail.dropLast(Self.closing.count).suffix(Self.hashDigits)
    guard tail.suffix(Self.closing.count).elementsEqual(Self.closing), Self.isHex(digits, Self.hashDigits),
      tail[..<digits.startIndex].suffix(Self.hashName.count).elementsEqual(Self.hashName),
      let start = Self.lastOpening(in: tail),
      let link = try? JSONParser.parse(Array(tail[start...].dropLast())).objectValue,
      let id = link["id"]?.stringValue, Self.isHex(id.utf8, Self.idDigits),
      let sequence = link["seq"]?.int64Value, sequence > 0,
      let previous = link["prev"]?.stringValue, Self.isHex(previous.utf8, Self.hashDigits)
    else { return nil }
    self.id = id
    self.sequence = sequence
    self.previous = previous
    begins = link["begins"]?.boolValue ?? false
    isKeyed = link["keyed"]?.boolValue ?? false
    hash = String(decoding: digits, as: UTF8.self)
    if let follows = link["follows"] {
      guard let id = follows["id"]?.stringValue, let sequence = follows["seq"]?.int64Value, sequence > 0,
        let hash = follows["hash"]?.stringValue
      else { return nil }
      self.follows = AuditChainHead(id: id, sequence: sequence, hash: hash)
    } else {
      self.follows = nil
    }
    if let fragment = link["torn"] {
      guard let bytes = fragment["bytes"]?.int64Value, let hash = fragment["hash"]?.stringValue else { return nil }
      torn = Fragment(bytes: bytes, hash: hash)
    } else {
      torn = nil
    }
  }

  /// Whether the hash in the link is correct for the line.
  package func isValid(for line: ArraySlice<UInt8>, key: ChainKey) -> Bool {
    let covered = line.dropLast(Self.closing.count &+ Self.hashDigits)
    return Hex.encode(key.hash(covered)) == hash
  }

  /// The start of the object in the last `,"chain":{`. Strings in the entry cannot contain this text, because their
  /// quotation marks are escaped.
  private static func lastOpening(in tail: ArraySlice<UInt8>) -> Int? {
    var at = tail.endIndex &- opening.count &- 1
    while at >= tail.startIndex {
      if tail[at...].starts(with: opening) {
        let object = at &+ opening.count
        return object < tail.endIndex && tail[object] == UInt8(ascii: "{") ? object : nil
      }
      at &-= 1
    }
    return nil
  }

  /// Accepts only lower case, so each value has only one spelling.
  private static func isHex(_ text: some Collection<UInt8>, _ count: Int) -> Bool {
    text.count == count
      && text.allSatisfy { $0.isASCIIDigit || (97...102).contains($0) }
  }
}
