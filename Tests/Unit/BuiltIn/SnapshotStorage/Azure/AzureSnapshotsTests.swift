import EngineFixture
import HTTPClientAPI
import Primitives
import SnapshotStorageAPI
import Testing

@testable import AzureSnapshotStorage

private func account(_ http: ScriptedHTTPClient, endpoint: String = "http://blob.test") throws -> AzureAccount {
  try AzureAccount(
    name: "myaccount", key: "a2V5", endpoint: endpoint, http: http,
    clock: WallClock { Timestamp(seconds: 784_111_777) })
}

private func storage(_ http: ScriptedHTTPClient) throws -> AzureSnapshots {
  AzureSnapshots(account: try account(http), container: "backups", folder: "team")
}

private func xml(_ text: String) -> OutboundResponse { OutboundResponse(status: 200, body: Array(text.utf8)) }

@Suite struct AzureSnapshotsTests {
  @Test func requestsAreRepeated() throws {
    let (blob, busy) = ("http://blob.test/backups/team/a", OutboundResponse(status: 503))
    let http = ScriptedHTTPClient([
      .init("GET", blob, busy), .init("GET", blob, xml("x")), .init("DELETE", blob, busy),
      .init("DELETE", blob, xml("")),
    ])
    try storage(http).read("a") { _ in }
    try storage(http).delete("a")
    #expect(http.remaining == 0)
  }

  /// The form that Azure's documentation defines for Shared Key.
  @Test func signatureCoversMethodFieldsAndResource() throws {
    let account = try account(ScriptedHTTPClient([]), endpoint: "http://127.0.0.1:1/myaccount/")
    let query = [("restype", "container"), ("comp", "list")]
    let request = account.request("GET", "backups", query: query)
    #expect(
      account.text(request, "backups", query) == """
        GET\n\n\n\n\n\n\n\n\n\n\n
        x-ms-date:Sun, 06 Nov 1994 08:49:37 GMT
        x-ms-version:2021-08-06
        /myaccount/myaccount/backups
        comp:list
        restype:container
        """)
    #expect(account.text(account.request("PUT", "a", body: [1, 2]), "a", []).hasPrefix("PUT\n\n\n2\n"))
    #expect(request.headers.last?.value.hasPrefix("SharedKey myaccount:") == true)
  }

  @Test func uploadsInBlocks() throws {
    let blob = "http://blob.test/backups/team/a"
    let http = ScriptedHTTPClient([
      .init("PUT", blob + "?comp=block&blockid=MDAwMDAw", xml("")),
      .init("PUT", blob + "?comp=block&blockid=MDAwMDAx", xml("")), .init("PUT", blob + "?comp=blocklist", xml("")),
    ])
    try storage(http).store("a") { send in try send([UInt8](repeating: 1, count: AzureSnapshots.blockBytes + 1)) }
    #expect(http.remaining == 0 && http.unexpected.isEmpty)
    #expect(
      http.requests.last?.body
        == Array("<BlockList><Latest>MDAwMDAw</Latest><Latest>MDAwMDAx</Latest></BlockList>".utf8))
  }

  @Test func asksWhetherTheContainerIsImmutable() throws {
    let responses = ["true", "false"].map {
      OutboundResponse(status: 200, headers: [("x-ms-has-immutability-policy", $0), ("x-ms-has-legal-hold", "false")])
    }
    let http = ScriptedHTTPClient(responses.map { .init("GET", "http://blob.test/backups?restype=container", $0) })
    #expect(try responses.map { _ in try storage(http).objectLock() } == [.enabled, .disabled])
  }

  @Test(arguments: [202, 403]) func purgesTheVersionAfterTheBlob(status: Int) throws {
    let blob = "http://blob.test/backups/team/a"
    let http = ScriptedHTTPClient([
      .init("HEAD", blob, OutboundResponse(status: 200, headers: [("x-ms-version-id", "v1")])),
      .init("DELETE", blob, OutboundResponse(status: 202)),
      .init("DELETE", blob + "?versionid=v1", OutboundResponse(status: status)),
    ])
    #expect((try storage(http).purge("a") == nil) == (status == 202))
    #expect(http.remaining == 0 && http.unexpected.isEmpty)
  }

  @Test func anArchivedBlobIsARefusal() throws {
    let http = ScriptedHTTPClient([.init("GET", "http://blob.test/backups/team/a", OutboundResponse(status: 409))])
    #expect {
      try storage(http).read("a") { _ in }
    } throws: { ($0 as? SnapshotStorageError)?.isRefusal == true }
  }

  @Test func listsReadsAndDeletes() throws {
    let list = "http://blob.test/backups?restype=container&comp=list&prefix=team%2Fa"
    let http = ScriptedHTTPClient([
      .init("GET", list, xml("<R><Blobs><Blob><Name>team/a1</Name></Blob></Blobs><NextMarker>m</NextMarker></R>")),
      .init("GET", list + "&marker=m", xml("<R><Blob><Name>team/a2</Name></Blob><NextMarker></NextMarker></R>")),
      .init("GET", "http://blob.test/backups/team/a1", xml("x")),
      .init("DELETE", "http://blob.test/backups/team/a1", OutboundResponse(status: 404)),
    ])
    let storage = try storage(http)
    #expect(try storage.names(beginningWith: "a") == ["a1", "a2"])
    var content: [UInt8] = []
    try storage.read("a1") { content += $0 }
    #expect(content == [UInt8(ascii: "x")])
    try storage.delete("a1")
    #expect(http.remaining == 0)
  }
}
