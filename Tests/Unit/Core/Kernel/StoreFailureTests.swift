import StorageAPI
import Testing

@testable import Kernel

struct StoreFailureTests {
  /// The client must not take "maybe stored" for "not stored".
  @Test func unknownOutcomeIsNamed() throws {
    let server = try TestServer()
    server.enable("secret", "kv")
    server.disk.failAfter(commits: 0, with: .outcomeUnknown("the leader changed"))
    let response = server.send(.update, "secret/a", #"{"k":"v"}"#)
    server.disk.failAfter(commits: nil)
    #expect(response.status == 503)
    #expect(response.errors?.first?.contains("it is unknown whether this change was stored") == true)
  }
}
