import Consensus
import Primitives
import Testing

@testable import ClusterTransport

@Suite struct FrameReaderTests {
  private func frames(_ random: RandomSource) -> [Frame] {
    (0...random.below(6)).map { _ in
      let (number, body) = (random.below(1 << 40), random.bytes(Int(random.below(90))))
      let entry = LogEntry(index: number + 1, term: 2, kind: .batch, payload: body)
      let append = AppendEntries(term: 2, previous: LogPosition(index: number, term: 1), commit: 1, entries: [entry])
      let all: [Frame] = [
        .keepAlive, .call(number: number, body: body), .reply(number: number, body: body),
        .message(Envelope(sender: 1, message: .append(append))),
      ]
      return all[Int(random.below(4))]
    }
  }

  private func read(_ bytes: [UInt8], pieces: () -> Int = { .max }) -> [Frame]? {
    var (reader, rest, found) = (FrameReader(), bytes[...], [Frame]())
    while !rest.isEmpty {
      let piece = rest.prefix(pieces())
      rest = rest.dropFirst(piece.count)
      piece.withUnsafeBytes { reader.add($0) }
      guard let frames = reader.takeFrames() else { return nil }
      found += frames
    }
    return found
  }

  @Test func framesArriveInAnyPieces() {
    let random = RandomSource.seeded(1)
    for _ in 0..<500 {
      let sent = frames(random)
      #expect(read(sent.flatMap(\.encoded)) { Int(random.below(40)) } == sent)
    }
  }

  @Test func damagedStreamsAreReadTheSameInAnyPieces() {
    let random = RandomSource.seeded(2)
    var refused = 0
    for _ in 0..<10_000 {
      var bytes = frames(random).flatMap(\.encoded)
      for _ in 0...random.below(6) { bytes[Int(random.below(UInt64(bytes.count)))] = random.bytes(1)[0] }
      if random.below(4) == 0 { bytes.remove(at: Int(random.below(UInt64(bytes.count)))) }
      let whole = read(bytes)
      if whole == nil { refused += 1 }
      #expect(read(bytes) { Int(random.below(200)) } == whole)
      #expect((whole ?? []).flatMap(\.encoded).count <= bytes.count)
    }
    #expect((500..<9500).contains(refused))
  }

  @Test func unknownKindsAreSkipped() {
    var unknown = Frame.call(number: 1, body: [1, 2, 3]).encoded
    unknown[6] = 200
    #expect(read(unknown + Frame.keepAlive.encoded) == [.keepAlive])
  }

  @Test(arguments: [0, 11, UInt32(Envelope.largestSize - 3), UInt32.max])
  func impossibleLengthsAreRefusedAtOnce(length: UInt32) {
    var bytes: [UInt8] = []
    bytes.appendField(length)
    #expect(read(bytes) == nil)
  }
}
