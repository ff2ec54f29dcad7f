import JSONText
import Primitives
import Testing

@testable import YAML

@Suite struct YAMLReaderTests {
  private func read(_ text: String) throws -> JSONValue { try YAMLReader.read(Array(text.utf8)) }

  @Test func blocksNest() throws {
    let value = try read(
      """
      ---
      # A comment.
      policies:
        team: team.hcl   # behind a value
        inline:
          text: |
            path "a" {
              # kept

            }
      cases:
      - name: "one: two"
        policies: [team, 'it''s']
        parameters: {a: 1, "b": "x\\ny", c: [true, null]}
      -
        name: two
        sudo: false
      """)
    let expected: JSONValue = [
      "policies": ["team": "team.hcl", "inline": ["text": "path \"a\" {\n  # kept\n\n}\n"]],
      "cases": [
        [
          "name": "one: two", "policies": ["team", "it's"], "parameters": ["a": 1, "b": "x\ny", "c": [true, nil]],
        ], ["name": "two", "sudo": false],
      ],
    ]
    #expect(value == expected)
  }

  private func literal(_ text: String) throws -> YAMLReader.Literal { try YAMLReader.readLiterally(Array(text.utf8)) }

  /// The results are those of kubectl 1.34.
  @Test(arguments: [
    ("[y, Y, yes, YES, yEs, on, Off, n, ~, Null]", #"[true,true,true,true,"yEs",true,false,false,null,null]"#),
    ("[010, 08, 0o17, 0x1F, 0X1f, 0b11, -0b11, +5, 1_000, 1_, 0_8, -0x10, -0]", "[8,8,15,31,31,3,-3,5,1000,1,8,-16,0]"),
    ("[1e3, 1.50, .5, 1., -.5, +.5e1, 00.5]", "[1000,1.5,0.5,1,-0.5,5,0.5]"),
    ("[_1, 1:30, 2001-01-01, 1e999, 0x, 1.2.3, -inf]", #"["_1","1:30","2001-01-01","1e999","0x","1.2.3","-inf"]"#),
    (#"[!!str 1, !!int "3", !!float 1, !!bool "yes", !!null "", !!binary aGk=]"#, #"["1",3,1,true,null,"hi"]"#),
    ("[!foo 12, ! 12, !foo {a: 1}, !!set {a}]", #"["12","12",{"a":1},{"a":null}]"#),
    ("{1: a, yes: b, 0x10: c, 1.50: d, 1e3: e}", #"{"1":"a","true":"b","16":"c","1.5":"d","1000":"e"}"#),
    ("{a: 1, a: 2}", #"{"a":2}"#), ("{a: 1, <<: {a: 2, b: 3}}", #"{"a":2,"b":3}"#),
    ("{<<: {a: 2, b: 3}, a: 1}", #"{"a":1,"b":3}"#), ("{<<: [{a: 1}, {a: 2, b: 2}]}", #"{"a":1,"b":2}"#),
    (#"{"<<": {a: 1}}"#, #"{"<<":{"a":1}}"#), ("{!!merge <<: {a: 1}}", #"{"a":1}"#), ("[&a 1, &a 2, *a]", "[1,2,2]"),
    ("{&k a: 1, b: *k, c: {*k : 2}}", #"{"a":1,"b":"a","c":{"a":2}}"#),
    ("a: &m {x: [1]}\nb:\n  <<: *m\n  z: 2\n---\n", #"{"a":{"x":[1]},"b":{"x":[1],"z":2}}"#),
    ("\u{FEFF}a: 1\nb: 2", #"{"a":1,"b":2}"#),
  ])
  func readsAsKubectl(text: String, json: String) throws { #expect(try read(text) == JSONParser.parse(json)) }

  @Test(arguments: [".inf", "!!int x", "!!null x", "{~: a}", "{[a]: b}", "{<<: 1}", "{<<: ~}", "&a [*a]", "*a"])
  func refusesWhatKubectlRefuses(text: String) { #expect(throws: YAMLError.self) { try read(text) } }

  @Test(arguments: ["\u{FEFF}", ""]) func refusesUTF16(mark: String) {
    let bytes = (mark + "a: b").utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
    #expect { try YAMLReader.read(bytes) } throws: { ($0 as? YAMLError)?.message.hasSuffix("save it as UTF-8") == true }
  }

  @Test func limitsWhatAliasesAdd() {
    func levels(_ first: String, _ count: Int, _ next: (String) -> String) -> String {
      "a0: &a0 \(first)\n" + (1...count).map { "a\($0): &a\($0) \(next("*a\($0 - 1)"))\n" }.joined()
    }
    let long = String(repeating: "x", count: 500_000)
    for (text, reason) in [
      (levels("x", 70) { "[\($0), \($0)]" }, "aliases make the document too large"),
      (levels("{k: v}", 70) { "{<<: [\($0), \($0)]}" }, "aliases make the document too large"),
      (levels(long, 10) { "[\($0), \($0)]" }, "aliases make the document too large"),
      (levels("x", 200) { "[\($0)]" }, "nested too deeply"),
    ] {
      #expect { try read(text) } throws: { ($0 as? YAMLError)?.message == reason }
    }
  }

  @Test func literalReadingNamesDoubtfulLines() throws {
    let document = try literal("on: no\nb: &b {pin: 0123}\nc: {<<: *b, pin: !!int 010}\nd: !unsafe x")
    #expect(document.value == ["on": false, "b": ["pin": "0123"], "c": ["pin": 8], "d": "x"])
    #expect(document.booleanLines == [1])
    #expect(Set(document.numberLines) == [2])
  }

  @Test func literalScalarsFollowJSON() throws {
    #expect(
      try literal("[1, -2, 1.5, 1e3, 007, 1_0, ~, '', x y, a#b, http://x]").value
        == [
          1, -2, .number(JSONNumber(text: "1.5")), .number(JSONNumber(text: "1e3")), "007", "1_0", nil, "", "x y",
          "a#b", "http://x",
        ])
    #expect(try read("") == .null)
    #expect(try read("a:\nb: c") == ["a": nil, "b": "c"])
    #expect(try read("- - 1\n  - 2\n- a: 1\n  b: 2") == [[1, 2], ["a": 1, "b": 2]])
    #expect(try read("t: |-\n  x\n  y\nu: 1") == ["t": "x\ny", "u": 1])
    #expect(try read("t: >\n  x\n  y\nu: a\n  b\n? v\n: {w}") == ["t": "x y\n", "u": "a b", "v": ["w": nil]])
  }

  @Test(arguments: [
    ("a: &x", 1), ("a: !x", 1), ("a: *x", 1), ("a: !t x", 1), ("a: 1\na: 2", 2), ("a: 1\n<<: {a: 2}", 1),
    ("a: b: c", 1),
    ("\ta: 1", 1), ("a:\n\tb: 1", 2), ("a: 1\n  b: 2", 2), ("a: [1, 2", 2), ("a: \"x", 1),
    ("a: [1] x", 1), ("- 1\nb: 2", 2), ("a: 1\n---\nb: 2", 2), ("a: \"\\q\"", 1), ("a: {b: 1, b: 2}", 1), ("a: @x", 1),
    ("%YAML 1.2", 2), ("a: !t [x]", 1),
  ])
  func rejectsUnsupportedSyntaxWithItsLine(text: String, line: Int) {
    do {
      let value = try literal(text).value
      Issue.record("read as \(JSONText(value).string)")
    } catch {
      #expect((error as? YAMLError)?.line == line, "\(error)")
    }
  }

  @Test func reportsNoBreakSpaces() {
    let reason = "could not find expected ':' (the line has a no-break space)"
    #expect(throws: YAMLError(line: 2, message: reason)) { try read("a: 1\nb:\u{A0}2") }
  }

  @Test func limitsDepthAndSize() {
    #expect(throws: YAMLError.self) { try read(String(repeating: "[", count: 100_000)) }
    #expect(throws: YAMLError.self) { try read((0..<100).map { String(repeating: " ", count: $0) + "a:\n" }.joined()) }
    #expect(throws: YAMLError.self) { try read(String(repeating: "- ", count: 100_000)) }
    #expect(throws: YAMLError.self) { try read("a: " + String(repeating: "x", count: 2 << 20)) }
    #expect(throws: YAMLError.self) { try YAMLReader.read([0x61, 0x3A, 0x20, 0xFF]) }
  }

  /// Invalid input must not crash the program.
  @Test func arbitraryBytesCauseNoCrash() throws {
    let random = RandomSource.seeded(7)
    let words = [
      "a", ":", " ", "\n", "-", "  ", "|", "\"", "'", "[", "]", "{", "}", ",", "#", "\\", "ü", "1", "\t", "- ", ": ",
      "&a ", "*a", "<<: ", "!!int ", "0x",
    ]
    var read = 0
    for _ in 0..<20_000 {
      let text = (0..<Int(random.below(24))).map { _ in words[Int(random.below(UInt64(words.count)))] }.joined()
      if (try? self.read(text)) != nil { read += 1 }
    }
    #expect(read > 500)
  }
}
