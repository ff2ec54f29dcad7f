import JSONText
import Primitives
import Testing

struct JSONTests {
  /// With quadratic time, the large one would not end.
  @Test(arguments: [3, 100_000])
  func aRepeatedNameKeepsItsPlaceAndGetsTheLastValue(count: Int) {
    let object = JSONObject((0..<count).map { ("n\($0)", JSONValue.int($0)) } + [("n1", "last")])
    #expect(object.count == count && object.members[1] == JSONObject.Member(name: "n1", value: "last"))
  }

  /// With quadratic time, this would not end.
  @Test func largeObjectsAreComparedInAnyOrder() {
    let members = (0..<100_000).map { ("n\($0)", JSONValue.int($0)) }
    #expect(
      [JSONObject(members) == JSONObject(members), JSONObject(members) == JSONObject(members.reversed())] == [
        true, true,
      ])
    #expect(JSONObject(members.prefix(2)) != ["n1": 0, "n0": 1])
  }

  @Test func textsWithEscapesComeBack() throws {
    let random = RandomSource.seeded(1)
    let pieces = ["a", "some longer run", "\"", "\\", "\n", "\u{1}", "<", "é", "\u{2028}", "😀"]
    for _ in 0..<500 {
      let value = JSONValue.string((0..<random.below(30)).map { _ in pieces[Int(random.below(10))] }.joined())
      #expect(try JSONText(value).parsed() == value)
    }
  }

  @Test(arguments: [
    "null", "true", "0", "-0", "1.5e-3", "\"\"", "[]", "{}", " [1, 2 , {\"a\":null}] ", "\"\\u00e9\\ud83d\\ude00\"",
  ])
  func valid(text: String) throws {
    let value = try JSONParser.parse(text)
    #expect(try JSONParser.parse(JSONText(value).string) == value)
  }

  /// RFC 8259 forbids all of these, except for duplicate names and lone surrogates, which this parser also rejects.
  @Test(arguments: [
    "", " ", "nul", "01", "1.", ".5", "+1", "1e", "\"", "\"\u{1}\"", "\"\\x\"", "[1,]", "[", "{\"a\"}", "{a:1}",
    "{\"a\":1,}",
    "{\"a\":1,\"a\":2}", "1 2", "\"\\ud800\"", "[1}", "1\u{feff}",
  ])
  func invalid(text: String) {
    #expect(throws: JSONError.self) { try JSONParser.parse(text) }
  }

  @Test func byteOrderMarkIsIgnored() throws {
    #expect(try JSONParser.parse("\u{feff}{\"a\":1}") == ["a": 1])
    #expect(try JSONText(checking: Array("\u{feff}[1]".utf8)).string == "[1]")
  }

  @Test(
    arguments: [
      (Array("{\n \"a\": 1,\n  b\n}".utf8), "invalid character at line 3, column 3"),
      (
        Array("{\"a\":\"caf".utf8) + [0xE9] + Array("\"}".utf8),
        "line 1, column 6: the text is not encoded as UTF-8; save it as UTF-8"
      ),
      ([0xFF, 0xFE, 0x7B, 0, 0x7D, 0], "line 1, column 1: the text is not encoded as UTF-8; save it as UTF-8"),
      ([0x7B, 0, 0x7D, 0], "line 1, column 2: the text is not encoded as UTF-8; save it as UTF-8"),
    ] as [([UInt8], String)]) func errorsContainPositionAndReason(bytes: [UInt8], text: String)
  {
    #expect { try JSONParser.parse(bytes) } throws: { "\($0)" == text }
  }

  @Test func limitsAreEnforced() {
    let limits = JSONLimits(depth: 3, stringBytes: 4, objectEntries: 2, arrayElements: 2, tokens: 100)
    func code(_ text: String) -> JSONError.Code? {
      do {
        _ = try JSONParser.parse(text, limits: limits)
        return nil
      } catch { return error.code }
    }
    #expect(code("[[[]]]") == nil)
    #expect(code("[[[[]]]]") == .tooDeep)
    #expect(code("\"abcde\"") == .stringTooLong)
    #expect(code(#""ab\ncd""#) == .stringTooLong && code(#""ab\nc""#) == nil)
    #expect(code("[1,2,3]") == .tooManyElements)
    #expect(code("{\"a\":1,\"b\":1,\"c\":1}") == .tooManyEntries)
  }

  @Test func deepNestingDoesNotCrash() {
    let deep = [UInt8](repeating: UInt8(ascii: "["), count: 2_000_000)
    #expect(throws: JSONError.self) { try JSONParser.parse(deep) }
  }

  @Test func numbersKeepTheirSpelling() throws {
    let text = "[12345678901234567890,1.50,1e3]"
    #expect(try JSONText(JSONParser.parse(text)).string == text)
  }

  @Test func damagedTextsNeverTrap() throws {
    let random = RandomSource.seeded(11)
    let seed = Array("{\"a\":[1,2.5e3,\"x\\u00e9\\n\"],\"b\":{\"c\":null,\"d\":true}}".utf8)
    for _ in 0..<20_000 {
      var bytes = seed
      for _ in 0...Int(random.below(3)) {
        bytes[Int(random.below(UInt64(bytes.count)))] = UInt8(truncatingIfNeeded: random.below(256))
      }
      guard let value = try? JSONParser.parse(bytes) else { continue }
      #expect(try JSONParser.parse(JSONText(value).bytes, limits: .unlimited) == value)
    }
  }
}
