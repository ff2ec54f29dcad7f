import HTTPClientAPI
import Primitives
import SnapshotStorageAPI
import Testing

@testable import Program

/// Notes the URL of a request, and refuses it.
private struct RefusingClient: HTTPClient {
  let url: Locked<String> = Locked("")

  func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    url.withLock { $0 = request.url }
    return OutboundResponse(status: 403)
  }

  func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse { try send(request) }
}

struct BucketAddressTests {
  @Test(arguments: [("false", "backups.s3.eu-west-1"), ("true", "backups.s3.dualstack.eu-west-1")])
  func aBucketHasAnAddressWithIPv6(usesDualStack: String, host: String) throws {
    let http = RefusingClient()
    let environment: StringMap<String> = [
      "AWS_USE_DUALSTACK_ENDPOINT": usesDualStack, "COFFER_RESTORE_S3_ACCESS_KEY_ID": "id",
      "COFFER_RESTORE_S3_SECRET_ACCESS_KEY": "secret",
    ]
    let folder = try SnapshotStorages(environment: environment, http: http)
      .folder(["backups"], region: "eu-west-1", endpoint: "")
    #expect(throws: SnapshotStorageError.self) { try folder.delete("a") }
    #expect(http.url.withLock { $0 } == "https://\(host).amazonaws.com/a")
  }
}
