import CloudCredentials
import EngineFixture
import HTTPClientAPI
import Primitives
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
  @Test func uploadsInParts() throws {
    let session = "http://gcs.test/session"
    let http = ScriptedHTTPClient([
      token,
      .init(
        "POST", "http://gcs.test/upload/storage/v1/b/backups/o?uploadType=resumable&name=team%2Fa",
        OutboundResponse(status: 200, headers: [("Location", session)])),
      .init("PUT", session, OutboundResponse(status: 308)), .init("PUT", session, .json("{}")),
    ])
    try storage(http).store("a") { send in try send([UInt8](repeating: 1, count: GCSSnapshots.partBytes + 2)) }
    #expect(http.remaining == 0 && http.unexpected.isEmpty)
    let ranges = http.requests.suffix(2).map { $0.headers.first { $0.name == "Content-Range" }?.value }
    #expect(ranges == ["bytes 0-16777215/*", "bytes 16777216-16777217/16777218"])
    #expect(http.requests.last?.headers.first?.value == "Bearer t")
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
