import AWSClient
import AWSSignature
import EngineFixture
import HTTPClientAPI
import Primitives
import SecretMemory
import SnapshotStorageAPI
import Testing

@testable import S3SnapshotStorage

private struct Broken: Error {}

private func xml(_ text: String, status: Int = 200) -> OutboundResponse {
  OutboundResponse(status: status, headers: [("ETag", "\"tag\"")], body: Array(text.utf8))
}

private func storage(_ http: ScriptedHTTPClient, isInPath: Bool? = true) -> S3Snapshots {
  let service = AWSService(
    "s3", region: "eu-central-1", endpoint: "http://s3.test",
    credentials: FixedCredentials(AWSKeys(accessKeyID: "A", secretKey: SecretBytes(copying: "s".utf8))), http: http,
    clock: WallClock { Timestamp(seconds: 0) })
  return S3Snapshots(
    bucket: Bucket(name: "backups", service: service, isInPath: isInPath, encryption: [("x-amz-test", "1")]),
    folder: "/team//coffer/")
}

private let object = "http://s3.test/backups/team/coffer/a.snap"

@Suite struct S3SnapshotsTests {
  @Test func smallFilesAreOneRequest() throws {
    let http = ScriptedHTTPClient([.init("PUT", object, xml(""))])
    try storage(http).store("a.snap") { send in
      try send([1])
      try send([2])
    }
    #expect(http.requests.first?.body == [1, 2])
    #expect(http.requests.first?.headers.contains { $0.name == "x-amz-test" } == true)
    #expect(http.unexpected.isEmpty)
  }

  @Test(arguments: [false, true]) func aHostThatMayNameTheBucketIsAskedOnce(namesBucket: Bool) throws {
    let probe = namesBucket ? xml("<Error><Code>NoSuchKey</Code></Error>", status: 404) : xml("<ListBucketResult/>")
    let url = namesBucket ? "http://s3.test/team/coffer/a.snap" : object
    let http = ScriptedHTTPClient([
      .init("GET", "http://s3.test/backups/?list-type=2&max-keys=0", probe), .init("PUT", url, xml("")),
      .init("DELETE", url, xml("")),
    ])
    let snapshots = storage(http, isInPath: nil)
    try snapshots.store("a.snap") { try $0([1]) }
    try snapshots.delete("a.snap")
    #expect(http.remaining == 0 && http.unexpected.isEmpty)
  }

  @Test func largeFilesAreUploadedInParts() throws {
    let http = ScriptedHTTPClient([
      .init("POST", object + "?uploads", xml("<R><UploadId>u/1</UploadId></R>")),
      .init("PUT", object + "?partNumber=1&uploadId=u%2F1", xml("")),
      .init("PUT", object + "?partNumber=2&uploadId=u%2F1", xml("", status: 503)),
      .init("PUT", object + "?partNumber=2&uploadId=u%2F1", xml("")),
      .init("POST", object + "?uploadId=u%2F1", xml("<Error><Code>InternalError</Code></Error>")),
      .init("POST", object + "?uploadId=u%2F1", xml("<R/>")),
    ])
    let half = [UInt8](repeating: 7, count: S3Snapshots.partBytes / 2 + 1)
    try storage(http).store("a.snap") { send in
      try send(half)
      try send(half)
    }
    #expect(http.remaining == 0 && http.unexpected.isEmpty)
    #expect(http.requests[1].body?.count == S3Snapshots.partBytes)
    #expect(http.requests[2].body == [7, 7])
    #expect(http.requests[3].headers.contains { $0.name == "Content-MD5" && $0.value == "0O+BlCp5WWr1mQIW49F7Tg==" })
    let joined = String(decoding: http.requests[5].body ?? [], as: UTF8.self)
    #expect(joined.contains("<Part><PartNumber>2</PartNumber><ETag>\"tag\"</ETag></Part>"))
  }

  @Test(arguments: [200, 404]) func anUploadWhoseAnswerWasLostCountsIfTheObjectExists(status: Int) {
    let http = ScriptedHTTPClient([
      .init("POST", object + "?uploads", xml("<R><UploadId>u</UploadId></R>")),
      .init("PUT", object + "?partNumber=1&uploadId=u", xml("")),
      .init("PUT", object + "?partNumber=2&uploadId=u", xml("")),
      .init("POST", object + "?uploadId=u", xml("", status: 504)),
      .init("POST", object + "?uploadId=u", xml("<Error><Code>NoSuchUpload</Code></Error>", status: 404)),
      .init("GET", object, xml("content", status: status)),
    ])
    let file = [UInt8](repeating: 0, count: S3Snapshots.partBytes + 1)
    #expect(((try? storage(http).store("a.snap") { try $0(file) }) != nil) == (status == 200))
  }

  @Test func failedUploadsAreAborted() throws {
    let http = ScriptedHTTPClient([
      .init("POST", object + "?uploads", xml("<R><UploadId>u</UploadId></R>")),
      .init("PUT", object + "?partNumber=1&uploadId=u", xml("")),
      .init("DELETE", object + "?uploadId=u", xml("", status: 204)),
    ])
    #expect(throws: Broken.self) {
      try storage(http).store("a.snap") { send in
        try send([UInt8](repeating: 0, count: S3Snapshots.partBytes + 1))
        throw Broken()
      }
    }
    #expect(http.remaining == 0)
  }

  @Test func listsAllPages() throws {
    let base = "http://s3.test/backups/?list-type=2&prefix=team%2Fcoffer%2Fa"
    let http = ScriptedHTTPClient([
      .init(
        "GET", base,
        xml(
          "<L><IsTruncated>true</IsTruncated><NextContinuationToken>n=</NextContinuationToken>"
            + "<Contents><Key>team/coffer/a1</Key></Contents></L>")),
      .init("GET", base + "&continuation-token=n%3D", xml("<L><Contents><Key>team/coffer/a2</Key></Contents></L>")),
    ])
    #expect(try storage(http).names(beginningWith: "a") == ["a1", "a2"])
  }

  @Test func readsAndReportsRefusals() throws {
    let http = ScriptedHTTPClient([
      .init("GET", object, xml("content")),
      .init("GET", object, xml("<Error><Code>NoSuchKey</Code><Message>gone</Message></Error>", status: 404)),
    ])
    var content: [UInt8] = []
    try storage(http).read("a.snap") { content += $0 }
    #expect(content == Array("content".utf8))
    let text = "the bucket backups at http://s3.test refused: status 404, NoSuchKey: gone"
    #expect(throws: SnapshotStorageError(text, isMissing: true)) { try storage(http).read("a.snap") { _ in } }
  }

  @Test(arguments: ["", "<html><body>Please log in</body></html>"]) func thePageOfAProxyIsNoEmptyFolder(page: String) {
    let http = ScriptedHTTPClient([
      .init("GET", "http://s3.test/backups/?list-type=2&prefix=team%2Fcoffer%2F", xml(page))
    ])
    #expect(throws: SnapshotStorageError.self) { try storage(http).names(beginningWith: "") }
  }
}
