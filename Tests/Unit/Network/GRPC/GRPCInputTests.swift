import Primitives
import SampleFixture
import Testing

@testable import GRPC

/// Bytes from a peer, without sockets.
@Suite struct GRPCInputTests {
  private static let budgetBytes: Int = 1000

  /// The outcome of a call that gets these frames.
  private func outcome(after frames: [UInt8]) throws -> Result<[UInt8], GRPCError>? {
    let session = try GRPCSession(isServer: false, limits: GRPCLimits(), budget: ByteBudget(Self.budgetBytes))
    try start(session)
    try (RawFrames.settings + frames).withUnsafeBytes(session.receive)
    _ = try session.output(upTo: .max)
    guard case .ended(_, let result) = session.events.first else { return nil }
    return result
  }

  private func start(_ session: GRPCSession, _ kind: GRPCCallState.Kind = .unary(GRPCCallState.Outcome(nil))) throws {
    let headers = [(":method", "POST"), (":scheme", "https"), (":path", "/a"), (":authority", "localhost")]
    _ = try session.start(kind, headers: headers, request: [1])
    _ = try session.output(upTo: .max)
  }

  @Test func readsTrailersOnlyResponses() throws {
    for (text, expected) in [("a%20%C3%A4", "a ä"), ("100%", "100%")] {
      let fields = RawFrames.responseHeaders + [("grpc-status", "12"), ("grpc-message", text)]
      let result = try outcome(after: RawFrames.headers(fields, ends: true))
      #expect(result == .failure(.status(GRPCStatus(.unimplemented, expected))))
    }
  }

  @Test(arguments: [
    RawFrames.response(data: []), RawFrames.response(data: [0, 0, 0, 0, 2, 1]),
    RawFrames.response(data: [1, 0, 0, 0, 0]), RawFrames.response(data: [0, 0, 0, 0, 0, 0]),
    RawFrames.response(data: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0]),
    RawFrames.response(data: [0, 0, 0, 0, 0], trailers: [("grpc-status", "99999999999999999999")]),
    RawFrames.headers([(":status", "404")], ends: true), RawFrames.frame(3, on: 1, RawFrames.number(0)),
    RawFrames.frame(7, on: 0, RawFrames.number(0) + RawFrames.number(0)),
  ])
  func failsACallWithoutExactlyOneReply(_ frames: [UInt8]) throws {
    let result = try outcome(after: frames)
    guard case .failure(.connection) = result else {
      Issue.record("\(String(describing: result))")
      return
    }
  }

  @Test func refusesALengthBeforeItsBytesArrive() throws {
    let frames = RawFrames.headers(RawFrames.responseHeaders) + RawFrames.frame(0, on: 1, [0, 255, 255, 255, 255])
    #expect(try outcome(after: frames) == .failure(.tooLarge))
  }

  @Test func framesMessagesInPiecesOfAnySize() throws {
    for seed in sampled(UInt64(0)..<800) {
      let random = RandomSource.seeded(seed)
      let messages = (0..<random.below(6)).map { _ in random.bytes(Int(random.below(3) * random.below(150))) }
      var encoder = MessageEncoder()
      for bytes in messages { encoder.append(Message(bytes: bytes)) }
      var decoder = MessageDecoder(maxBytes: 300, budget: ByteBudget(300))
      var (wire, decoded): ([UInt8], [[UInt8]]) = ([], [])
      while encoder.count > 0 {
        var piece = [UInt8](repeating: 0, count: Int(random.below(40)))
        try piece.withUnsafeMutableBytes { space in
          var rest = UnsafeRawBufferPointer(rebasing: space[..<encoder.write(to: space)])
          wire += rest
          while let message = try decoder.next(from: &rest) { decoded.append(message.bytes) }
        }
      }
      #expect(wire == messages.flatMap(RawFrames.message))
      #expect(decoded == messages && !decoder.isInsideMessage)
    }
  }

  @Test(arguments: [false, true]) func survivesChangedFramesAndReturnsAllMemory(isServer: Bool) throws {
    for seed in sampled(UInt64(0)..<4000) {
      let random = RandomSource.seeded(seed)
      let budget = ByteBudget(Self.budgetBytes)
      let session = try GRPCSession(isServer: isServer, limits: GRPCLimits(), budget: budget)
      if !isServer {
        try start(session)
        try start(session, .stream { _ in })
        try start(session)
      }
      var input = ((isServer ? RawFrames.preface : []) + RawFrames.settings + frames(random, isServer: isServer))[...]
      var ended = 0
      while !input.isEmpty {
        let piece = input.prefix(1 + Int(random.below(200)))
        input = input.dropFirst(piece.count)
        guard (try? piece.withUnsafeBytes(session.receive)) != nil else { break }
        for case .request(let request) in session.events where random.below(4) > 0 {
          session.respond(to: request.id, with: .success(request.message.bytes))
        }
        guard (try? session.output(upTo: .max)) != nil else { break }
        if isServer { session.events = [] }
      }
      session.failAllCalls(.timeout)
      for case .ended in session.events { ended += 1 }
      session.events = []
      session.endedStreams = []
      #expect(ended == (isServer ? 0 : 2), "seed \(seed)")
      #expect(budget.reserve(Self.budgetBytes) != nil, "seed \(seed)")
    }
  }

  /// Three valid calls with other frames between them, and a few changed bytes.
  private func frames(_ random: RandomSource, isServer: Bool) -> [UInt8] {
    var bytes: [UInt8] = []
    for id in [1, 3, 5] {
      let data = RawFrames.message(random.bytes(Int(random.below(20))))
      bytes += isServer ? RawFrames.request("/a", on: id, data: data) : RawFrames.response(on: id, data: data)
      guard random.below(3) == 0 else { continue }
      let payload = random.bytes([0, 4, 5, 6, 8][Int(random.below(5))])
      bytes += RawFrames.frame(
        UInt8(random.below(11)), flags: UInt8(random.below(6)), on: Int(random.below(8)), payload)
    }
    for _ in 0..<random.below(4) { bytes[Int(random.below(UInt64(bytes.count)))] ^= 1 << random.below(8) }
    return bytes
  }
}
