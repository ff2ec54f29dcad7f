import CloudCredentials
import EngineFixture
import HTTPClientAPI
import Primitives
import SnapshotStorageAPI
import Testing

@testable import GCSSnapshotStorage

private let now = Timestamp(seconds: 1_800_000_000)
private let base = "http://gcs.test/storage/v1/b/backups/o"

private func storage(_ http: ScriptedHTTPClient) -> GCSSnapshots {
  GCSSnapshots(
    bucket: "backups", folder: "/team/", endpoint: "http://gcs.test/",
    tokens: .google(metadata: "http://machine.test", http: http, clock: WallClock { now }), http: http)
}

private let token = ScriptedHTTPClient.Exchange(
  "GET", "http://machine.test/computeMetadata/v1/instance/service-accounts/default/token",
  .json(#"{"access_token":"t","expires_in":3600}"#))

@Suite struct GCSSnapshotsTests {
  private let session = "http://gcs.test/session"

  private func upload(_ responses: OutboundResponse...) -> ScriptedHTTPClient {
    let start = ScriptedHTTPClient.Exchange(
      "POST", "http://gcs.test/upload/storage/v1/b/backups/o?uploadType=resumable&name=team%2Fa",
      OutboundResponse(status: 200, headers: [("Location", session)]))
    return ScriptedHTTPClient([token, start] + responses.map { .init("PUT", session, $0) })
  }

  private func kept(through last: Int) -> OutboundResponse {
    OutboundResponse(status: 308, headers: [("Range", "bytes=0-\(last)")])
  }

  private func store(_ http: ScriptedHTTPClient) throws -> [String?] {
    try storage(http).store("a") { send in try send([UInt8](repeating: 1, count: GCSSnapshots.partBytes + 2)) }
    #expect(http.remaining == 0 && http.unexpected.isEmpty)
    return http.requests.dropFirst(2).map { $0.headers.first { $0.name == "Content-Range" }?.value }
  }

  @Test func uploadsInParts() throws {
    let http = upload(kept(through: 16_777_215), .json("{}"))
    #expect(try store(http) == ["bytes 0-16777215/*", "bytes 16777216-16777217/16777218"])
    #expect(http.requests.last?.headers.first?.value == "Bearer t")
  }

  @Test func sendsAgainWhatTheServiceHasNotKept() throws {
    let http = upload(kept(through: 262_143), kept(through: 16_777_215), .json("{}"))
    #expect(try store(http) == ["bytes 0-16777215/*", "bytes 262144-16777215/*", "bytes 16777216-16777217/16777218"])
    #expect(throws: (any Error).self) { try store(upload(OutboundResponse(status: 308))) }
  }

  @Test func asksForARetentionPolicy() throws {
    let url = "http://gcs.test/storage/v1/b/backups?fields=retentionPolicy"
    let responses: [OutboundResponse] = [.json(#"{"retentionPolicy":{}}"#), .json("{}"), .json("{}", status: 403)]
    let storage = storage(ScriptedHTTPClient([token] + responses.map { .init("GET", url, $0) }))
    #expect(try responses.map { _ in try storage.objectLock() } == [.enabled, .disabled, .unknown])
  }

  @Test func purgesByGeneration() throws {
    let http = ScriptedHTTPClient([
      token, .init("GET", base + "/team%2Fa?fields=generation", .json(#"{"generation":"17"}"#)),
      .init("DELETE", base + "/team%2Fa?generation=17", OutboundResponse(status: 204)),
    ])
    #expect(try storage(http).purge("a") == nil)
    #expect(http.remaining == 0 && http.unexpected.isEmpty)
  }

  @Test func listsReadsAndDeletes() throws {
    let list = base + "?fields=items/name,nextPageToken&prefix=team%2Fa"
    let http = ScriptedHTTPClient([
      token, .init("GET", list, .json(#"{"items":[{"name":"team/a1"}],"nextPageToken":"n"}"#)),
      .init("GET", list + "&pageToken=n", .json(#"{"items":[{"name":"team/a2"}]}"#)),
      .init("GET", base + "/team%2Fa1?alt=media", .json("{}", status: 503)),
      .init("GET", base + "/team%2Fa1?alt=media", .json("x")),
      .init("DELETE", base + "/team%2Fa1", .json("{}", status: 429)),
      .init("DELETE", base + "/team%2Fa1", .json("{}", status: 404)),
    ])
    let storage = storage(http)
    #expect(try storage.names(beginningWith: "a") == ["a1", "a2"])
    var content: [UInt8] = []
    try storage.read("a1") { content += $0 }
    #expect(content == [UInt8(ascii: "x")])
    try storage.delete("a1")
    #expect(http.remaining == 0)
  }
}
