import Archive
import AuditAPI
import AuditChain
import Primitives
import Testing

@testable import AuditCommands

private func entry(
  _ number: Int, path: String = "secret/data/app", operation: String = "read", type: String = "request",
  address: String = "10.1.2.3", more: String = ""
) -> String {
  """
  {"auth":{"accessor":"hmac-sha256:acc","display_name":"mona","entity_id":"e\(number)"\(more)},\
  "request":{"id":"r\(number)","operation":"\(operation)","path":"\(path)","remote_address":"\(address)"},\
  "time":"2023-11-14T2\(number):00:00.5Z","type":"\(type)"}

  """
}

/// Files with chained entries.
private func chained(_ files: [[String]]) -> [[UInt8]] {
  var writer = ChainWriter(key: .plain, head: nil, newID: "0123456789abcdef")
  return files.map { entries in writer.link(Array(entries.joined().utf8)) }
}

/// The log of another node, which has a chain of its own.
private func chained(_ id: String, _ entries: [String]) -> [UInt8] {
  var writer = ChainWriter(key: .plain, head: nil, newID: id)
  return writer.link(Array(entries.joined().utf8))
}

private func fixture(_ files: StringMap<[UInt8]>) -> CommandFixture {
  let fixture = CommandFixture()
  fixture.files = files
  return fixture
}

@Test func verifySortsFiles() {
  let parts = chained([[entry(0), entry(1)], [entry(2)], [entry(3), entry(4)]])
  let fixture = fixture(["a.log": parts[2], "a.log.1": parts[1], "a.log.2": parts[0]])
  #expect(fixture.run("audit", "verify", "a.log", "a.log.1", "a.log.2") == 0)
  #expect(fixture.output.hasPrefix("The log is intact: 5 entries.\nNewest entry: 5:"))
  #expect(fixture.run("audit", "verify", "-format=json", "a.log", "a.log.2") == 2)
  #expect(fixture.output.contains(#""message": "is entry 4: entry 3 is missing""#))
  #expect(fixture.output.contains(#""verdict": "altered""#))
  #expect(fixture.run("audit", "verify", "a.log") == 2)
  #expect(fixture.run("audit", "verify", "-partial", "a.log") == 0)
  #expect(fixture.run("audit", "verify", "nothing") == 1)
  #expect(fixture.errors == "Error reading the log: open nothing: no such file or directory\n")
}

@Test func verifyReadsTheLogsOfAllNodes() {
  let parts = chained([[entry(0), entry(1)], [entry(2)]])
  let other = chained("fedcba9876543210", [entry(3), entry(4), entry(5)])
  let fixture = fixture(["a.log.1": parts[0], "a.log": parts[1], "b.log": other])
  #expect(fixture.run("audit", "verify", "-nodes=2", "a.log", "b.log", "a.log.1") == 0)
  #expect(fixture.output.hasPrefix("All logs are intact: 6 entries.\nNewest entry in "))
  let newest = fixture.output.split(separator: "\n").dropFirst().map { String($0.split(separator: " ")[4]) }
  #expect(fixture.run("audit", "verify", "-nodes=2", "-anchor=\(newest[0])", "a.log", "b.log", "a.log.1") == 0)
  let wrong = "-anchor=2:\(newest[0].suffix(64))"
  #expect(fixture.run("audit", "verify", "-nodes=2", wrong, "a.log", "b.log", "a.log.1") == 2)
  #expect(fixture.output.contains("entry 2 of the given digest is missing in all logs"))
  // Without the flag, a second chain is suspicious.
  #expect(fixture.run("audit", "verify", "a.log", "b.log", "a.log.1") == 2)
  #expect(fixture.run("audit", "verify", "-nodes=3", "a.log", "b.log", "a.log.1") == 2)
  #expect(fixture.output.contains("the log of a node is missing"))
  fixture.files["b.log"] = chained("fedcba9876543210", [entry(3)]) + chained("0011223344556677", [entry(4)])
  #expect(fixture.run("audit", "verify", "-nodes=2", "a.log", "b.log", "a.log.1") == 2)
  fixture.files["c.log"] = chained("0011223344556688", [entry(4)])
  #expect(fixture.run("audit", "verify", "-nodes=2", "-format=json", "a.log", "b.log", "a.log.1", "c.log") == 2)
  #expect(fixture.output.contains("3 separate logs instead of 2"))
}

@Test func queriesSortTheLogsOfAllNodes() {
  let fixture = fixture(["a.log": Array((entry(0) + entry(3)).utf8), "b.log": Array((entry(1) + entry(2)).utf8)])
  #expect(fixture.run("audit", "query", "-sort", "-limit=3", "-format=json", "a.log", "b.log") == 0)
  let words = fixture.output.split(separator: "\"").map(String.init)
  let places = ["r0", "r1", "r2"].compactMap { words.firstIndex(of: $0) }
  #expect(places.count == 3 && places == places.sorted())
  #expect(!fixture.output.contains("\"r3\""))
}

@Test func sortingKeepsOnlyTheEarliestLines() {
  var earliest = EarliestLines(limit: 3, maxBytes: 10)
  for number: UInt8 in (0..<100).reversed() {
    earliest.add([number], time: Timestamp(seconds: Int64(number / 2)))
    #expect(earliest.count <= 6 && !earliest.isTooLarge)
  }
  #expect(earliest.sorted() == [[1], [0], [3]])
  var all = EarliestLines(limit: .max, maxBytes: 10)
  for _ in 0...10 { all.add([0], time: nil) }
  #expect(all.isTooLarge)
}

@Test func verifyReportsFileAndLine() {
  let log = chained([[entry(0), entry(1), entry(2)]])[0]
  var lines = log.split(separator: 10).map { Array($0) + [10] }
  lines[1][40] ^= 1
  let fixture = fixture(["a.log": lines.flatMap { $0 }, "torn.log": Array(log.dropLast(9))])
  #expect(fixture.run("audit", "verify", "a.log") == 2)
  #expect(fixture.output.hasPrefix("a.log:2: is not as it was written\nThe log was CHANGED.\n"))
  #expect(fixture.run("audit", "verify", "torn.log") == 3)
  #expect(fixture.output.hasPrefix("torn.log:3: is not whole: a crash, or the end was cut\n"))
}

@Test func verifyChecksAnchors() {
  let parts = chained([[entry(0), entry(1)], [entry(2)]])
  let fixture = fixture(["1": parts[0], "2": parts[1], "key": Array("short".utf8)])
  #expect(fixture.run("audit", "verify", "1", "2") == 0)
  let anchor = String(fixture.output.split(separator: "\n")[1].dropFirst("Newest entry: ".count))
  #expect(fixture.run("audit", "verify", "-anchor=\(anchor)", "1", "2") == 0)
  #expect(fixture.run("audit", "verify", "-anchor=\(anchor)", "1") == 2)
  #expect(fixture.run("audit", "verify", "-anchor=3:abc", "1") == 1)
  #expect(fixture.run("audit", "verify", "-key-file=key", "1") == 1)
  let hash = anchor.dropFirst(2)
  let response = #"{"data":{"id":"0123456789abcdef","seq":3,"hash":"\#(hash)"}}"#
  fixture.on("GET /v1/sys/audit-chain/main", 200, response)
  #expect(fixture.run("audit", "verify", "-device=main/", "1", "2") == 0)
  fixture.on("GET /v1/sys/audit-chain/main", 200, response)
  #expect(fixture.run("audit", "verify", "-device=main", "1") == 2)
  fixture.on("GET /v1/sys/audit-chain/main", 403, refusal("permission denied"))
  #expect(fixture.run("audit", "verify", "-device=main", "1") == 2)
  #expect(fixture.errors.contains("permission denied"))
}

private let log = [
  entry(0), entry(1, path: "secret/data/app/deep", operation: "create"),
  entry(2, path: "sys/mounts", operation: "list", type: "response", address: "192.0.2.7"),
  entry(3, path: "secret/data/x", more: #","policy_results":{"allowed":false}"#), "no entry\n",
]

private func found(_ words: String..., responses: (CommandFixture) -> Void = { _ in }) -> [String] {
  let fixture = fixture(["a.log": Array(log.joined().utf8)])
  responses(fixture)
  let environment = ["audit", "query"] + words + ["a.log"]
  fixture.runAll(environment)
  return fixture.output.split(separator: "\n").dropFirst(2).map { line in
    String(line.split(separator: " ", omittingEmptySubsequences: true).last ?? "")
  }
}

@Test func queryMatchesConditions() {
  #expect(found().count == 4)
  #expect(found("-path=secret/data/*") == ["secret/data/app", "secret/data/x"])
  #expect(found("-path=secret/**").count == 3)
  #expect(found("-path=secret/data/?") == ["secret/data/x"])
  #expect(found("-path=**/deep") == ["secret/data/app/deep"])
  #expect(found("-operation=list") == ["sys/mounts"])
  #expect(found("-type=response") == ["sys/mounts"])
  #expect(found("-entity=e1") == ["secret/data/app/deep"])
  #expect(found("-request-id=r3") == ["secret/data/x"])
  #expect(found("-remote-address=192.0.2.0/24") == ["sys/mounts"])
  #expect(found("-denied") == ["secret/data/x"])
  #expect(found("-since=2023-11-14T22:00:00Z").count == 2)
  #expect(found("-until=2023-11-14T21:00:00Z") == ["secret/data/app"])
  // The clock of these tests shows 22:13:20.
  #expect(found("-since=1h").count == 2)
  #expect(found("-limit=1").count == 1)
  #expect(found("-accessor=hmac-sha256:acc").count == 4)
  #expect(found("-value=mona", "-denied") == ["secret/data/x"])
  #expect(found("-value=mon") == [])
}

@Test func queryHashesValuesOnTheServer() {
  let hashed = { (fixture: CommandFixture) in
    _ = fixture.on("PUT /v1/sys/audit-hash/file", 200, #"{"data":{"hash":"hmac-sha256:acc"}}"#)
  }
  #expect(found("-device=file", "-accessor=A1", "-denied", responses: hashed) == ["secret/data/x"])
  #expect(
    found(
      "-device=file", "-value=-",
      responses: {
        // The value without its line end, and as it would be stored with the line end.
        hashed($0)
        hashed($0)
        $0.input = "A1\n"
      }
    ).count == 4)
  let fixture = fixture(["a.log": Array(log.joined().utf8)])
  fixture.on("PUT /v1/sys/audit-hash/file", 200, #"{"data":{"hash":"hmac-sha256:other"}}"#)
  #expect(fixture.run("audit", "query", "-device=file", "-value=secret", "a.log") == 2)
  #expect(fixture.body(0) == #"{"input":"secret"}"#)
  #expect(!fixture.output.contains("secret/") && fixture.output == "No entries match.\n")
}

@Test func queryPrintsOneJSONDocument() {
  let fixture = fixture(["a.log": Array(log.joined().utf8)])
  #expect(fixture.run("audit", "query", "-format=json", "-operation=read", "a.log") == 0)
  #expect(fixture.output.hasPrefix("[\n{\"auth\":") && fixture.output.hasSuffix("}\n]\n"))
  #expect(fixture.output.split(separator: "\n").count == 5)
  #expect(fixture.errors == "Skipped 1 lines that are not audit entries\n")
  #expect(fixture.run("audit", "query", "-format=json", "-operation=patch", "a.log") == 2)
  #expect(fixture.output == "[]\n")
}

/// Arguments can be copied from URLs, other tools or Windows files.
@Test func queryNormalizesArguments() {
  #expect(found("-operation=LIST, Create") == ["secret/data/app/deep", "sys/mounts"])
  #expect(found("-type=Response") == ["sys/mounts"])
  #expect(found("-path=/secret/data/?") == ["secret/data/x"])
  #expect(found("-path=v1/secret/data/x\r") == ["secret/data/x"])
  #expect(found("-accessor= hmac-sha256:acc\r\n").count == 4)
  #expect(found("-since=1700000000") == ["secret/data/x"])
  #expect(found("-value=-", "-denied", responses: { $0.input = "\u{FEFF}mona\r\n\r\n" }) == ["secret/data/x"])
}

/// The command's own hash request contains the value, too.
@Test func querySkipsItsOwnHashRequest() {
  let fixture = fixture(["a.log": Array(entry(0, path: "sys/audit-hash/file").utf8)])
  for _ in 0..<2 { fixture.on("PUT /v1/sys/audit-hash/file", 200, #"{"data":{"hash":"mona"}}"#) }
  #expect(fixture.run("audit", "query", "-device=file", "-value=x", "a.log") == 2)
  #expect(fixture.run("audit", "query", "-device=file", "-value=x", "-path=sys/**", "a.log") == 0)
}

private func gzipped(_ bytes: [UInt8]) -> [UInt8] {
  let gzip = GzipWriter()
  return gzip.write(bytes) + gzip.finish()
}

@Test func compressedLogsAreDecompressed() {
  let parts = chained([[entry(0), entry(1)], [entry(2)]])
  let fixture = fixture([
    "a.log": parts[1], "a.log.1.gz": gzipped(parts[0]), "a.zst": [0x28, 0xB5, 0x2F, 0xFD, 0, 0, 0],
  ])
  #expect(fixture.run("audit", "verify", "a.log", "a.log.1.gz") == 0)
  #expect(fixture.run("audit", "query", "a.log.1.gz") == 0)
  // The server has compressed it since the shell listed the files.
  #expect(fixture.run("audit", "verify", "a.log", "a.log.1") == 0)
  #expect(fixture.run("audit", "query", "a.log.2") == 1)
  #expect(fixture.run("audit", "verify", "a.zst") == 1)
  #expect(fixture.errors.contains("zstdcat a.zst"))
}

@Test func logsWithoutAChainAreNotReportedAsChanged() {
  let fixture = fixture(["a.log": Array(log.joined().utf8)])
  #expect(fixture.run("audit", "verify", "a.log") == 1)
  #expect(fixture.errors.hasPrefix("The log has no chain"))
  #expect(fixture.run("audit", "verify", "-anchor=1:\(String(repeating: "0", count: 64))", "a.log") == 2)
}

@Test func changedLineEndsAreReported() {
  let text = String(decoding: chained([[entry(0), entry(1)]])[0], as: UTF8.self)
  let fixture = fixture(["a.log": Array(text.replacing("\n", with: "\r\n").utf8)])
  #expect(fixture.run("audit", "verify", "a.log") == 2)
  #expect(fixture.errors.contains("copied in text mode"))
}

@Test func rejectsInvalidQueries() {
  let fixture = fixture(["a.log": []])
  #expect(fixture.run("audit", "query") == 1)
  #expect(fixture.run("audit", "query", "-since=soon", "a.log") == 1)
  #expect(fixture.run("audit", "query", "-since=2026-02-30T00:00:00Z", "a.log") == 1)
  #expect(fixture.run("audit", "query", "-operation=write", "a.log") == 1)
  #expect(fixture.run("audit", "query", "-type=answer", "a.log") == 1)
  #expect(fixture.run("audit", "query", "-remote-address=here", "a.log") == 1)
  #expect(fixture.run("audit", "query", "-value=", "a.log") == 1)
  #expect(fixture.run("audit", "query", "-value=-", "-") == 1)
  #expect(fixture.run("audit", "query", "none") == 1)
}

/// Values from clients are printed without control characters.
@Test func queryShowsNoControlCharacters() {
  let fixture = fixture(["a.log": Array(entry(0, path: #"a\u001b[2J\n\u202eb"#).utf8)])
  #expect(fixture.run("audit", "query", "a.log") == 0)
  #expect(!fixture.output.contains("\u{1B}"))
  #expect(!fixture.output.contains("\u{202E}"))
  #expect(fixture.output.split(separator: "\n").count == 3)
}

@Test func queryShowsErrorsOnOneLine() {
  let text = entry(0).replacing("{\"auth\"", with: #"{"error":"1 error occurred:\n\t* permission denied\n\n","auth""#)
  let fixture = fixture(["a.log": Array(text.utf8)])
  #expect(fixture.run("audit", "query", "a.log") == 0)
  #expect(fixture.output.hasSuffix("secret/data/app  (1 error occurred: * permission denied)\n"))
}

/// Both commands finish with a message for any file content.
@Test func damagedLogsCauseNoCrash() {
  var state: UInt64 = 7
  func random(_ below: Int) -> Int {
    state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
    return Int(state >> 33) % max(1, below)
  }
  let whole = chained([log.dropLast().map { $0 }])[0]
  for _ in 0..<300 {
    var bytes = whole
    for _ in 0...random(6) {
      let at = random(bytes.count)
      switch random(4) {
      case 0: bytes[at] = UInt8(random(256))
      case 1: bytes.remove(at: at)
      case 2: bytes.insert(contentsOf: bytes[at..<min(bytes.count, at + random(80))], at: random(bytes.count))
      default: bytes.removeSubrange(at..<min(bytes.count, at + random(200)))
      }
      if bytes.isEmpty { bytes = [10] }
    }
    let fixture = fixture(["a.log": bytes])
    let status = fixture.run("audit", "verify", "a.log")
    #expect(status == 2 || status == 3 || whole.starts(with: bytes) || fixture.errors.hasPrefix("The log has no chain"))
    #expect([0, 2].contains(fixture.run("audit", "query", "-path=**/a*", "-value=mona", "a.log")))
  }
}
