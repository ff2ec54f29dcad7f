import JSONText
import Primitives
import Testing

@testable import JWTMethod

struct LimitTests {
  @Test func onlyTheLatestFormsAreKept() {
    let now = Timestamp(seconds: 1)
    let login = PendingBrowserLogin(
      role: "a", redirectURI: "", nonce: "", codeVerifier: "", clientNonce: "", mode: .client(nil))
    var logins = BrowserLogins()
    for state in (0...BrowserLogins.maxForms).map({ String($0) }) {
      logins.begin(state, login, now: now)
      logins.keep(PendingBrowserLogin.FormResponse(code: "c"), for: state, now: now)
    }
    #expect(logins.count == BrowserLogins.maxForms && logins.login("0", now: now) == nil)
  }

  @Test func keysOfOtherProvidersAreNeverShown() throws {
    var configuration = JWTConfiguration()
    configuration.providerSettings = ["provider": "gsuite", "gsuite_service_account": "key"]
    #expect(try JWTConfiguration(encoded: configuration.encoded).providerSettings.isEmpty)
  }
}
