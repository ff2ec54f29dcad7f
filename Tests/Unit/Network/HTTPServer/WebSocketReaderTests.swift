import Primitives
import Testing

@testable import HTTPServer

/// A frame as clients send it.
func maskedFrame(_ first: UInt8, _ payload: [UInt8], mask: [UInt8] = [1, 2, 3, 4]) -> [UInt8] {
  [first, 0x80 | UInt8(payload.count)] + mask + payload.enumerated().map { $1 ^ mask[$0 % 4] }
}

struct WebSocketReaderTests {
  /// All events of the bytes, which arrive in pieces of this size.
  private func events(_ bytes: [UInt8], pieces size: Int = .max) -> [WebSocketReader.Event] {
    var reader = WebSocketReader()
    var events: [WebSocketReader.Event] = []
    var at = 0
    while at < bytes.count {
      let piece = Array(bytes[at..<min(bytes.count, at + min(size, bytes.count))])
      let (count, event) = piece.withUnsafeBufferPointer { reader.consume($0) }
      at += count
      if let event { events.append(event) }
    }
    return events
  }

  @Test(arguments: [1, 2, 5, 1000]) func readsFramesInAnyPieces(_ size: Int) {
    let ping = [UInt8](repeating: 7, count: 125)
    let bytes =
      maskedFrame(0x89, ping) + maskedFrame(0x8A, []) + maskedFrame(0x88, [0x03, 0xE8] + Array("bye".utf8))
      + maskedFrame(0x88, [])
    #expect(events(bytes, pieces: size) == [.ping(ping), .pong, .close(code: 1000), .close(code: nil)])
  }

  @Test func refusesWhatTheProtocolForbids() {
    func code(_ bytes: [UInt8]) -> UInt16? {
      if case .failure(let code, _)? = events(bytes).first { code } else { nil }
    }
    #expect(code([0x89, 0x00]) == 1002)  // no mask
    #expect(code(maskedFrame(0xC9, [])) == 1002)  // a reserved bit
    #expect(code(maskedFrame(0x09, [])) == 1002)  // a part of a ping
    #expect(code([0x89, 0xFE]) == 1002)  // a long ping
    #expect(code(maskedFrame(0x83, [])) == 1002)  // an unknown kind
    #expect(code(maskedFrame(0x88, [3])) == 1002)  // half a code
    #expect(code(maskedFrame(0x81, [65])) == 1003)  // a message
    // Nothing after a failure counts.
    #expect(events([0x89, 0x00] + maskedFrame(0x89, [])).count == 1)
  }

  @Test func fuzz() {
    let random = RandomSource.seeded(3)
    for _ in 0..<5000 {
      var bytes = maskedFrame([0x88, 0x89, 0x8A][Int(random.below(3))], random.bytes(Int(random.below(126))))
      if random.below(2) == 0 { bytes[Int(random.below(2))] = random.bytes(1)[0] }
      bytes += random.bytes(Int(random.below(40)))
      // The same events, however the bytes arrive.
      #expect(events(bytes) == events(bytes, pieces: 1 + Int(random.below(9))))
    }
  }
}

struct WebSocketFrameTests {
  @Test func lengthsHaveThreeForms() {
    func head(_ count: Int) -> [UInt8] {
      var out: [UInt8] = []
      WebSocketFrame.append(.text, [UInt8](repeating: 0, count: count), to: &out)
      return Array(out.dropLast(count))
    }
    #expect(head(0) == [0x81, 0])
    #expect(head(125) == [0x81, 125])
    #expect(head(126) == [0x81, 126, 0, 126])
    #expect(head(65535) == [0x81, 126, 255, 255])
    #expect(head(65536) == [0x81, 127, 0, 0, 0, 0, 0, 1, 0, 0])
  }

  @Test func longReasonsEndWithAWholeCharacter() {
    var out: [UInt8] = []
    WebSocketFrame.appendClose(1013, String(repeating: "é", count: 100), to: &out)
    #expect(out.count == 2 + 2 + 122)
    #expect(Array(out[..<4]) == [0x88, 124, 0x03, 0xF5])
    #expect(String(validating: out[4...], as: UTF8.self) != nil)
  }

  /// The example of RFC 6455, section 1.3.
  @Test func acceptanceOfAKey() {
    #expect(WebSocketHandshake.acceptance(of: "dGhlIHNhbXBsZSBub25jZQ==") == "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=")
  }
}
