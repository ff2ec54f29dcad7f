internal import Consensus
internal import Primitives

/// What travels on a `PeerConnection`. A message is a frame as it is. The other kinds begin like an `Envelope`:
///
///      0  4  length of the rest
///      4  2  `Envelope.version`
///      6  1  kind, from 128 on
///      7  1  zero
///      8  8  the number of the call
///     16     its body
enum Frame: Equatable {
  case message(Envelope)
  case keepAlive
  case call(number: UInt64, body: [UInt8])
  case reply(number: UInt64, body: [UInt8])

  private enum Kind: UInt8 { case keepAlive = 128, call, reply }

  static let headerSize: Int = 16

  var encoded: [UInt8] {
    switch self {
    case .message(let envelope): envelope.encoded
    case .keepAlive: Self.encode(.keepAlive, 0, [])
    case .call(let number, let body): Self.encode(.call, number, body)
    case .reply(let number, let body): Self.encode(.reply, number, body)
    }
  }

  private static func encode(_ kind: Kind, _ number: UInt64, _ body: [UInt8]) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(headerSize + body.count)
    bytes.appendField(UInt32(clamping: headerSize - 4 + body.count))
    bytes.appendField(Envelope.version)
    bytes.appendField(UInt16(kind.rawValue))
    bytes.appendField(number)
    bytes += body
    return bytes
  }

  /// Nil if the bytes are malformed, or if a later version wrote a kind that this one does not know.
  init?(_ bytes: UnsafeRawBufferPointer) {
    guard let number = bytes.field(UInt64.self, at: 8) else { return nil }
    switch bytes.field(UInt8.self, at: 6).flatMap(Kind.init) {
    case .keepAlive: self = .keepAlive
    case .call: self = .call(number: number, body: Array(bytes.dropFirst(Self.headerSize)))
    case .reply: self = .reply(number: number, body: Array(bytes.dropFirst(Self.headerSize)))
    case nil:
      guard let envelope = Envelope(bytes) else { return nil }
      self = .message(envelope)
    }
  }
}
