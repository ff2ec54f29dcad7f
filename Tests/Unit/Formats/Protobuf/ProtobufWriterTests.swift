import Primitives
import Protobuf
import SampleFixture
import Testing

@Suite struct ProtobufWriterTests {
  @Test func writesTheWireFormat() {
    let writer = ProtobufWriter {
      $0.int(1, 300)
      $0.text(2, "ab")
      $0.map(3, ["k": "v"])
      $0.bool(16, true)
    }
    #expect(writer.encoded == [8, 0xAC, 2, 18, 2, 97, 98, 26, 6, 10, 1, 107, 18, 1, 118, 0x80, 1, 1])
  }

  @Test func omitsOnlySingleZeroValues() {
    let writer = ProtobufWriter {
      $0.int(1, 0)
      $0.bool(2, false)
      $0.text(3, "")
      $0.bytes(4, [])
      $0.texts(5, [""])
      $0.message(6) { _ in }
    }
    #expect(writer.encoded == [42, 0, 50, 0])
  }

  @Test func writesTimesBeforeTheEpochWithPositiveNanoseconds() throws {
    let time = try ProtobufMessage(ProtobufWriter { $0.time(1, Timestamp(nanoseconds: -1)) }.encoded).message(1)
    #expect(time?.int(1) == -1)
    #expect(time?.int(2) == 999_999_999)
  }

  @Test func readsWhatItWritesAndSurvivesChanges() throws {
    for seed in sampled(UInt64(0)..<2000) {
      let random = RandomSource.seeded(seed)
      let number = Int64(bitPattern: random.below(.max)) >> random.below(64)
      let bytes = random.bytes(Int(random.below(300)))
      let texts = (0..<random.below(4)).map { _ in String(decoding: random.bytes(Int(random.below(9))), as: UTF8.self) }
      var map: StringMap<String> = [:]
      for text in texts { map[text] = random.base62(Int(random.below(3))) }
      let time = Timestamp(nanoseconds: number / 2 | 1)
      let last = 6 + Int(random.below(1 << 28))
      var encoded = ProtobufWriter {
        $0.int(1, number)
        $0.message(2) { $0.bytes(1, bytes) }
        $0.texts(3, texts)
        $0.map(4, map)
        $0.time(5, time)
        $0.bool(last, true)
      }.encoded

      let message = try ProtobufMessage(encoded)
      #expect(message.int(1) == number)
      #expect(try Array(message.message(2)?.bytes(1) ?? []) == bytes)
      #expect(message.texts(3) == texts)
      #expect(try message.map(4) == map)
      #expect(try message.time(5) == time)
      #expect(message.bool(last))

      for _ in 0..<8 {
        encoded[Int(random.below(UInt64(encoded.count)))] = UInt8(random.below(256))
        guard let changed = try? ProtobufMessage(encoded) else { continue }
        for number in 1...5 { _ = (try? changed.time(number), try? changed.span(number), try? changed.map(number)) }
      }
    }
  }
}
