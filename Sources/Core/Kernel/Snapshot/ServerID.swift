package import EngineAPI
package import JSONText
package import Primitives

/// Tells the servers of one cluster apart, and says which was restored or resumed last. All nodes of a server share it.
package struct ServerID: Sendable, Hashable, Comparable, CustomStringConvertible {
  /// The server that has never been restored.
  package static let original: ServerID = ServerID(milliseconds: 0, nonce: 0)
  /// Leaves room below the end of `Timestamp`.
  private static let maxMilliseconds: Int64 = 9_000_000_000_000

  private let milliseconds: Int64
  private let nonce: UInt32

  private init(milliseconds: Int64, nonce: UInt32) {
    self.milliseconds = min(milliseconds, Self.maxMilliseconds)
    self.nonce = nonce
  }

  /// An ID that is later than `earlier`, even if the clock is behind.
  package init(at time: Timestamp, nonce: UInt32, after earlier: ServerID = .original) {
    self.init(milliseconds: max(time.milliseconds, earlier.milliseconds + 1), nonce: nonce)
  }

  package init(at time: Timestamp, random: RandomSource) {
    self.init(at: time, nonce: UInt32(truncatingIfNeeded: random.below(1 << 32)))
  }

  package init?(_ text: String) {
    let parts = text.utf8.split(separator: UInt8(ascii: "-")).map { String(decoding: $0, as: UTF8.self) }
    guard parts.count == 2, let milliseconds = Int64(parts[0]), let nonce = UInt32(parts[1], radix: 16) else {
      return nil
    }
    self.init(milliseconds: milliseconds, nonce: nonce)
    guard description == text else { return nil }
  }

  /// This ID if it is later than `other`, or else the next one with the same nonce.
  package func moved(after other: ServerID) -> ServerID {
    ServerID(milliseconds: max(milliseconds, other.milliseconds + 1), nonce: nonce)
  }

  package var time: Timestamp { Timestamp(seconds: milliseconds / 1000) }

  package var description: String { "\(milliseconds)-\(String(nonce, radix: 16))" }

  package static func < (a: ServerID, b: ServerID) -> Bool {
    a.milliseconds != b.milliseconds ? a.milliseconds < b.milliseconds : a.nonce < b.nonce
  }
}

extension ServerID: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> ServerID? {
    json.stringValue.flatMap { ServerID($0) }
  }

  package var shown: JSONValue { .string(description) }
}
