import Archive
import Cryptography
import HTTPClientAPI
import Primitives
import Testing

struct SnapshotSaveTests {
  private let fixture = CommandFixture()

  private static func archive(state: String = "state", omitting omitted: String = "") -> [UInt8] {
    func sum(_ text: String) -> String { Hex.encode(HashFunction.sha256.digest(of: Array(text.utf8))) }
    let files = [
      ("meta.json", "{}"), ("state.bin", state),
      ("SHA256SUMS", "\(sum("{}"))  meta.json\n\(sum("state"))  state.bin\n"), ("SHA256SUMS.sealed", "sealed"),
    ]
    var tar: [UInt8] = []
    for (name, text) in files where name != omitted {
      tar += Tar.header(name, size: text.utf8.count, time: 0)
      tar += Array(text.utf8) + Tar.padding(after: text.utf8.count)
    }
    let gzip = GzipWriter()
    return gzip.write(tar + Tar.end) + gzip.finish()
  }

  private func save(_ body: [UInt8], status: Int = 200) -> Int32 {
    fixture.files["s.snap"] = [1]
    fixture.responses.append(
      .init(request: "GET /v1/sys/storage/raft/snapshot", response: OutboundResponse(status: status, body: body)))
    return fixture.run("operator", "raft", "snapshot", "save", "s.snap")
  }

  @Test func aCompleteSnapshotReplacesTheFile() {
    #expect(save(Self.archive()) == 0)
    #expect(fixture.files == ["s.snap": Self.archive()] && fixture.modes["s.snap"] == 0o600 && fixture.output == "")
  }

  @Test func nothingElseDoes() {
    let whole = Self.archive()
    let cut = whole.indices.map { Array(whole[..<$0]) }
    let lacking = ["meta.json", "state.bin", "SHA256SUMS", "SHA256SUMS.sealed"].map { Self.archive(omitting: $0) }
    let others = [Self.archive(state: "other"), whole + [0], Array("<html>".utf8), Array("{}".utf8)]
    for body in cut + lacking + others { #expect(save(body) == 2 && fixture.files == ["s.snap": [1]]) }
    #expect(save(Array(refusal("raft storage is not in use").utf8), status: 400) == 2)
    #expect(fixture.files == ["s.snap": [1]])
  }
}
