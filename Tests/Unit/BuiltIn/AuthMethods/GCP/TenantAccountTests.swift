import CloudCredentials
import HTTPClientAPI
import Primitives
import Testing

@testable import GCPMethod

@Suite struct TenantAccountTests {
  private func failure(_ key: String, _ access: OutboundAccess) -> String {
    let cloud = GoogleCloud(
      endpoint: { _ in "" }, tokens: { (_, _, _) throws(AccessTokenError) in throw AccessTokenError("asked") })
    do throws(AccessTokenError) { _ = try cloud.limited(to: access).tokens(key, "", UnavailableHTTPClient()) } catch {
      return error.description
    }
    return ""
  }

  @Test func aTenantNeedsItsOwnKey() {
    #expect(failure("", .tenant(.default)).hasPrefix("only mounts of the root namespace"))
    #expect(failure("key", .tenant(.default)) == "asked")
    #expect(failure("", .unrestricted) == "asked")
  }
}
