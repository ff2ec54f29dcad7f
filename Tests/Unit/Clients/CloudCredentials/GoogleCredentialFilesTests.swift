import CloudCredentials
import EngineFixture
import HTTPClientAPI
import Primitives
import Testing

@Suite struct GoogleCredentialFilesTests {
  /// Each token is named after what was shown for it.
  private let http = ScriptedHTTPClient { (request: OutboundRequest) throws(HTTPClientError) in
    let form = String(decoding: request.body ?? [], as: UTF8.self).split(separator: "&")
    let credential = form.first { $0.hasPrefix("subject_token=") || $0.hasPrefix("refresh_token=") }?.split(
      separator: "=")
    let header = request.headers.last?.value ?? ""
    switch request.url {
    case "http://issuer.test/": return .json(#"{"value":"\#(header)"}"#)
    case "http://token.test/": return .json(#"{"access_token":"for \#(credential?.last ?? "")","expires_in":3600}"#)
    default: return .json(#"{"accessToken":"account \#(header)","expireTime":"1970-01-01T01:00:00Z"}"#)
    }
  }

  private func token(_ content: String, allowsPrograms: Bool = true) throws -> String {
    let run: GoogleCredentialFiles.Run = { words, variables, _ in
      let token = words.joined() + (variables["GOOGLE_EXTERNAL_ACCOUNT_AUDIENCE"] ?? "")
      return Array(#"{"version":1,"success":true,"id_token":"\#(token)"}"#.utf8)
    }
    return try GoogleCredentialFiles(
      tokenURL: "http://token.test/", http: http, clock: WallClock { Timestamp(seconds: 0) },
      readFile: { $0 == "/token" ? Array("jwt\n".utf8) : nil }, runProgram: allowsPrograms ? run : nil
    ).tokens(content, scope: "s").token()
  }

  private func external(_ source: String, _ more: String = "") -> String {
    #"{"type":"external_account","audience":"A","subject_token_type":"t","token_url":"http://token.test/","#
      + #""credential_source":\#(source)\#(more)}"#
  }

  @Test func aTokenOfAnotherIssuerIsExchanged() throws {
    #expect(try token(external(#"{"file":"/token"}"#)) == "for jwt")
    let format = #""format":{"type":"json","subject_token_field_name":"value"}"#
    #expect(try token(external(#"{"url":"http://issuer.test/","headers":{"A":"b"},\#(format)}"#)) == "for b")
    #expect(try token(external(#"{"executable":{"command":"a b"}}"#)) == "for abA")
  }

  @Test func usersAndExternalAccountsCanActAsAServiceAccount() throws {
    let account = #","service_account_impersonation_url":"http://account.test/""#
    #expect(try token(external(#"{"file":"/token"}"#, account)) == "account Bearer for jwt")
    let user = #"{"type":"authorized_user","client_id":"i","client_secret":"s","refresh_token":"r"}"#
    #expect(
      try token(#"{"type":"impersonated_service_account","source_credentials":\#(user)\#(account)}"#)
        == "account Bearer for r")
  }

  @Test func whatIsNotAllowedOrNotUnderstoodIsRefused() {
    let sources = [#"{"executable":{"command":"a"}}"#, #"{"environment_id":"aws1","url":"http://issuer.test/"}"#, "{}"]
    for content in sources.map({ external($0) }) + [#"{"type":"other"}"#, #"{"type":"impersonated_service_account"}"#] {
      #expect(throws: AccessTokenError.self) { try token(content, allowsPrograms: false) }
    }
    #expect(http.requests.isEmpty)
  }

  @Test func credentialsFromARequestNameNoFile() {
    #expect(throws: AccessTokenError.self) {
      try AccessTokens.google(accountKey: external(#"{"file":"/token"}"#), scope: "s", http: http, clock: .system)
    }
  }
}
