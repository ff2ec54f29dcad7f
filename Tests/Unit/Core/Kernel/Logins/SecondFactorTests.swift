import EngineAPI
import JSONText
import OneTimePasswords
import Primitives
import Testing

@testable import Kernel

/// A server whose logins need a second factor, with its users.
private final class MFAFixture {
  let server: TestServer
  let accessor: String
  let method: String
  /// The TOTP keys of the enrolled users.
  private(set) var keys: StringMap<OneTimePasswordKey> = [:]

  /// - Parameter enforced: whether all logins of the auth method `badge` need a second factor.
  init(enforced: Bool = true, settings: String = "") throws {
    let server = try TestServer()
    #expect(server.send(.update, "sys/auth/badge", #"{"type":"badge"}"#).status == 204)
    let made = server.send(.update, "identity/mfa/method/totp", #"{"issuer":"Acme","method_name":"phone"\#(settings)}"#)
    self.server = server
    accessor = try #require(server.send(.read, "sys/auth").data["badge/"]?["accessor"]?.stringValue)
    method = try #require(made.data["method_id"]?.stringValue)
    if enforced { enforce("door", #""auth_method_accessors":["\#(accessor)"]"#) }
  }

  func enforce(_ name: String, _ subjects: String, methods: [String]? = nil) {
    let ids = JSONText(.strings(methods ?? [method])).string
    let response = server.send(
      .update, "identity/mfa/login-enforcement/\(name)", #"{"mfa_method_ids":\#(ids),\#(subjects)}"#)
    #expect(response.status == 204, "\(response.text)")
  }

  /// The entity of a user. Creates it if necessary.
  func entity(_ name: String) throws -> String {
    let found = server.send(
      .update, "identity/lookup/entity", #"{"alias_name":"\#(name)","alias_mount_accessor":"\#(accessor)"}"#)
    if let id = found.data["id"]?.stringValue { return id }
    let made = server.send(
      .update, "identity/entity-alias", #"{"name":"\#(name)","mount_accessor":"\#(accessor)"}"#)
    return try #require(made.data["canonical_id"]?.stringValue)
  }

  func enrol(_ name: String, method: String? = nil) throws {
    let entity = try entity(name)
    let response = server.send(
      .update, "identity/mfa/method/totp/admin-generate",
      #"{"method_id":"\#(method ?? self.method)","entity_id":"\#(entity)"}"#)
    let url = try #require(response.data["url"]?.stringValue, "\(response.text)")
    keys[name] = try KeyURI(parsing: url).key
  }

  func code(_ name: String, after span: TimeSpan = .zero) -> String {
    keys[name]?.password(at: server.clock.now + span) ?? ""
  }

  func login(_ name: String, headers: [String] = [], wrap: TimeSpan? = nil) -> TestResponse {
    server.send(
      .update, "auth/badge/login", #"{"name":"\#(name)"}"#, token: "", wrap: wrap,
      headers: headers.isEmpty ? [:] : ["x-vault-mfa": headers])
  }

  func validate(_ request: String, _ passcode: String, method: String = "phone", wrap: TimeSpan? = nil) -> TestResponse
  {
    server.send(
      .update, "sys/mfa/validate",
      #"{"mfa_request_id":"\#(request)","mfa_payload":{"\#(method)":["\#(passcode)"]}}"#, token: "", wrap: wrap)
  }

  /// Logs in and sends the second factor in a separate request.
  func loginInTwoSteps(_ name: String, _ passcode: String) throws -> TestResponse {
    validate(try #require(login(name).pending), passcode)
  }
}

extension TestResponse {
  fileprivate var token: String? {
    json["auth"]?["client_token"]?.stringValue.flatMap { $0.isEmpty ? nil : $0 }
  }
  fileprivate var pending: String? { json["auth"]?["mfa_requirement"]?["mfa_request_id"]?.stringValue }
}

struct SecondFactorTests {
  @Test func aLoginWaitsForItsSecondFactor() throws {
    let fixture = try MFAFixture()
    try fixture.enrol("ada")
    let first = fixture.login("ada")
    #expect(first.status == 200 && first.token == nil)
    #expect(first.warnings?.count == 1)
    let id = try #require(first.pending)
    let wrong = fixture.validate(id, "000000")
    #expect(wrong.status == 403)
    #expect(wrong.errors?.first?.contains("failed to validate TOTP passcode") == true)
    let second = fixture.validate(id, fixture.code("ada"))
    let token = try #require(second.token, "\(second.text)")
    #expect(fixture.server.send(.read, "auth/token/lookup-self", token: token).status == 200)
    let entity = try fixture.entity("ada")
    #expect(second.json["auth"]?["entity_id"]?.stringValue == entity)
    #expect(fixture.server.send(.read, "auth/token/lookup-self", token: token).data["path"] == "auth/badge/login")
    // The pending login no longer exists.
    #expect(fixture.validate(id, fixture.code("ada", after: .seconds(30))).status == 400)
  }

  @Test func secondFactorCanBePartOfTheLogin() throws {
    let fixture = try MFAFixture()
    try fixture.enrol("ada")
    #expect(fixture.login("ada", headers: ["phone:\(fixture.code("ada"))"]).token != nil)
    #expect(fixture.login("ada", headers: ["phone:\(fixture.code("ada"))"]).status == 403)
    let later = fixture.code("ada", after: .seconds(30))
    #expect(fixture.login("ada", headers: ["\(fixture.method):passcode=\(later)"]).token != nil)
    #expect(fixture.login("ada", headers: ["phone"]).status == 403)
    #expect(fixture.login("ada", headers: ["other:123456"]).status == 403)
    #expect(fixture.login("ada", headers: [":123456"]).status == 400)
  }

  @Test func pendingLoginExpiresAndDoesNotSurviveARestart() throws {
    let fixture = try MFAFixture()
    try fixture.enrol("ada")
    let id = try #require(fixture.login("ada").pending)
    fixture.server.clock.advance(.minutes(5))
    #expect(fixture.validate(id, fixture.code("ada")).errors == ["invalid request ID"])
    let other = try #require(fixture.login("ada").pending)
    try fixture.server.restart()
    #expect(fixture.validate(other, fixture.code("ada")).errors == ["invalid request ID"])
    #expect(try fixture.loginInTwoSteps("ada", fixture.code("ada")).token != nil)
  }

  @Test func enforcementsMatchMountTypeEntityAndGroup() throws {
    let fixture = try MFAFixture(enforced: false)
    let (ada, bob) = (try fixture.entity("ada"), try fixture.entity("bob"))
    #expect(fixture.login("ada").token != nil && fixture.login("bob").token != nil)

    fixture.enforce("r", #""identity_entity_ids":["\#(ada)"]"#)
    #expect(fixture.login("ada").token == nil && fixture.login("bob").token != nil)
    #expect(fixture.server.send(.delete, "identity/mfa/login-enforcement/r").status == 204)
    #expect(fixture.login("ada").token != nil)

    let inner = fixture.server.send(.update, "identity/group", #"{"name":"in","member_entity_ids":["\#(bob)"]}"#)
    let innerID = try #require(inner.data["id"]?.stringValue)
    let outer = fixture.server.send(.update, "identity/group", #"{"name":"out","member_group_ids":["\#(innerID)"]}"#)
    let outerID = try #require(outer.data["id"]?.stringValue)
    fixture.enforce("r", #""identity_group_ids":["\#(outerID)"]"#)
    #expect(fixture.login("ada").token != nil && fixture.login("bob").token == nil)

    fixture.enforce("s", #""auth_method_types":["badge"]"#)
    #expect(fixture.login("ada").token == nil && fixture.login("cleo").token == nil)
  }

  @Test func anEnforcementThatCanHaveNoEffectIsRefused() throws {
    let fixture = try MFAFixture()
    let accessor = try #require(fixture.server.send(.read, "sys/auth").data["token/"]?["accessor"]?.stringValue)
    for subjects in [#""auth_method_types":["badge","token"]"#, #""auth_method_accessors":["\#(accessor)"]"#] {
      let body = #"{"mfa_method_ids":["\#(fixture.method)"],\#(subjects)}"#
      let response = fixture.server.send(.update, "identity/mfa/login-enforcement/r", body)
      #expect(response.status == 400 && response.text.contains("the token method has no logins"), "\(response.text)")
    }
  }

  @Test func allEnforcementsMustBeSatisfied() throws {
    let fixture = try MFAFixture()
    try fixture.enrol("ada")
    let phone = fixture.code("ada")
    let made = fixture.server.send(.update, "identity/mfa/method/totp", #"{"issuer":"Acme","method_name":"key"}"#)
    let key = try #require(made.data["method_id"]?.stringValue)
    try fixture.enrol("ada", method: key)
    fixture.enforce("second", #""auth_method_types":["badge"]"#, methods: [key])
    fixture.enforce("third", #""auth_method_types":["badge"]"#, methods: [key, fixture.method])
    let id = try #require(fixture.login("ada").pending)
    #expect(fixture.validate(id, phone).status == 403)
    // The failed login did not use up the correct code.
    let both = fixture.server.send(
      .update, "sys/mfa/validate",
      #"{"mfa_request_id":"\#(id)","mfa_payload":{"phone":["\#(phone)"],"key":["\#(fixture.code("ada"))"]}}"#, token: ""
    )
    #expect(both.token != nil, "\(both.text)")
  }

  @Test func newEnforcementsApplyToPendingLogins() throws {
    let fixture = try MFAFixture()
    try fixture.enrol("ada")
    let id = try #require(fixture.login("ada").pending)
    let code = fixture.code("ada")
    let made = fixture.server.send(.update, "identity/mfa/method/totp", #"{"issuer":"Acme"}"#)
    let method = try #require(made.data["method_id"]?.stringValue)
    fixture.enforce("later", #""auth_method_types":["badge"]"#, methods: [method])
    #expect(fixture.validate(id, code).status == 403)
  }

  @Test func disabledOrDeletedEntitiesCannotFinishALogin() throws {
    let fixture = try MFAFixture()
    try fixture.enrol("ada")
    var id = try #require(fixture.login("ada").pending)
    let path = "identity/entity/id/" + (try fixture.entity("ada"))
    #expect(fixture.server.send(.update, path, #"{"disabled":true}"#).status < 300)
    #expect(fixture.validate(id, fixture.code("ada")).status == 403)
    #expect(fixture.server.send(.update, path, #"{"disabled":false}"#).status < 300)
    id = try #require(fixture.login("ada").pending)
    #expect(fixture.server.send(.delete, path).status == 204)
    #expect(fixture.validate(id, fixture.code("ada")).status == 403)
    try fixture.enrol("ada")
    id = try #require(fixture.login("ada").pending)
    #expect(fixture.server.send(.delete, "sys/auth/badge").status == 204)
    #expect(fixture.validate(id, fixture.code("ada")).status == 403)
  }

  @Test func enrolmentIsDeletedWithItsEntity() throws {
    let fixture = try MFAFixture()
    try fixture.enrol("ada")
    let entity = try fixture.entity("ada")
    #expect(fixture.server.send(.delete, "identity/entity/id/\(entity)").status == 204)
    let enrolments = try #require(fixture.server.node.state?.rootNamespace.secondFactors.enrolments)
    #expect(try enrolments.existing(entityID: entity, methodID: fixture.method) == nil)
    #expect(try fixture.loginInTwoSteps("ada", fixture.code("ada")).status == 403)
  }

  @Test func loginWithoutEnrolmentIsRefused() throws {
    let fixture = try MFAFixture()
    let refused = try fixture.loginInTwoSteps("ada", "123456")
    #expect(refused.status == 403)
    #expect(refused.errors?.first?.contains("not present in entity") == true)
  }

  @Test func unsupportedMethodsAreRefusedWithAnExplanation() throws {
    let fixture = try MFAFixture(enforced: false)
    let made = fixture.server.send(
      .update, "identity/mfa/method/duo", #"{"secret_key":"hush","integration_key":"i","api_hostname":"h"}"#)
    let duo = try #require(made.data["method_id"]?.stringValue)
    fixture.enforce("r", #""auth_method_types":["badge"]"#, methods: [duo])
    let first = fixture.login("ada")
    #expect(first.text.contains(#""type":"duo","id":"\#(duo)","uses_passcode":false"#))
    let second = fixture.validate(try #require(first.pending), "", method: duo)
    #expect(second.status == 403 && second.token == nil)
    #expect(second.errors?.first?.contains("cannot reach the service") == true)
    let both = fixture.login("ada", headers: [duo])
    #expect(both.status == 403 && both.errors == ["permission denied"])
    let shown = fixture.server.send(.read, "identity/mfa/method/duo/\(duo)").text
    #expect(!shown.contains("hush") && shown.contains(#""api_hostname":"h""#))
  }
}

/// Known weaknesses of second factors, with one test each.
struct SecondFactorWeaknessTests {
  /// CVE-2025-6014: a code with additional blanks is the same code.
  @Test func codesCannotBeReusedWithAnotherSpelling() throws {
    let fixture = try MFAFixture()
    try fixture.enrol("ada")
    let code = fixture.code("ada")
    #expect(try fixture.loginInTwoSteps("ada", code).token != nil)
    for spelling in [code, " \(code)", "\(code) ", "\\t\(code)", "\(code.prefix(3)) \(code.dropFirst(3))"] {
      #expect(try fixture.loginInTwoSteps("ada", spelling).status == 403, "\(spelling)")
      #expect(fixture.login("ada", headers: ["phone: passcode=\(spelling)"]).token == nil, "\(spelling)")
    }
    try fixture.server.restart()
    #expect(try fixture.loginInTwoSteps("ada", code).errors?.first?.contains("code already used") == true)
  }

  /// The name and the ID of a method mean the same method, in both steps.
  @Test func codesCannotBeReusedWithTheMethodsOtherName() throws {
    let fixture = try MFAFixture()
    try fixture.enrol("ada")
    let code = fixture.code("ada")
    let id = try #require(fixture.login("ada").pending)
    #expect(fixture.validate(id, code, method: fixture.method).token != nil)
    #expect(try fixture.loginInTwoSteps("ada", code).status == 403)
    #expect(fixture.login("ada", headers: ["\(fixture.method):\(code)"]).status == 403)
  }

  /// CVE-2025-6015: failed attempts count for the entity, not for the request.
  @Test func guessesAreCountedOverAllRequests() throws {
    let fixture = try MFAFixture(settings: #","max_validation_attempts":3"#)
    try fixture.enrol("ada")
    try fixture.enrol("bob")
    for attempt in 0..<10 {
      // If both factors are in one request, the response does not say which one was wrong.
      let isOneStep = attempt % 2 == 1
      let response =
        try isOneStep ? fixture.login("ada", headers: ["phone:000000"]) : fixture.loginInTwoSteps("ada", "000000")
      let isRefused = response.errors?.first?.contains("maximum TOTP validation attempts") == true
      #expect(response.status == 403 && isRefused == (attempt >= 3 && !isOneStep), "\(attempt)")
    }
    #expect(try fixture.loginInTwoSteps("ada", fixture.code("ada")).status == 403)
    #expect(try fixture.loginInTwoSteps("bob", fixture.code("bob")).token != nil)
    fixture.server.clock.advance(.seconds(30))
    #expect(try fixture.loginInTwoSteps("ada", fixture.code("ada")).token != nil)
  }

  /// A request can contain only one passcode for each method. Otherwise it could contain several guesses.
  @Test func requestContainsOnlyOneGuess() throws {
    let fixture = try MFAFixture()
    try fixture.enrol("ada")
    let code = fixture.code("ada")
    #expect(fixture.login("ada", headers: ["phone:000000", "\(fixture.method):\(code)"]).status == 400)
    #expect(fixture.login("ada", headers: ["phone:000000", "phone:\(code)"]).status == 400)
    let id = try #require(fixture.login("ada").pending)
    for payload in [#"{"phone":["000000","\#(code)"]}"#, #"{"phone":["0"],"\#(fixture.method)":["\#(code)"]}"#] {
      let response = fixture.server.send(
        .update, "sys/mfa/validate", #"{"mfa_request_id":"\#(id)","mfa_payload":\#(payload)}"#, token: "")
      #expect(response.status == 400 && response.token == nil, "\(response.text)")
    }
    #expect(fixture.validate(id, code).token != nil)
  }

  /// The token must not exist before the second factor was checked.
  @Test func noTokenExistsBeforeTheSecondFactor() throws {
    let fixture = try MFAFixture()
    try fixture.enrol("ada")
    func count() -> Int {
      fixture.server.send(.list, "auth/token/accessors").data["keys"]?.arrayValue?.count ?? 0
    }
    let before = count()
    let id = try #require(fixture.login("ada").pending)
    #expect(count() == before)
    #expect(fixture.server.send(.update, "auth/token/renew-self", token: id).status == 403)
    #expect(fixture.server.send(.update, "auth/token/renew", #"{"token":"\#(id)"}"#).status == 400)
    #expect(fixture.server.send(.read, "auth/token/lookup-self", token: id).status == 403)
    #expect(fixture.validate(id, fixture.code("ada")).token != nil)
    #expect(count() == before + 1)
  }

  /// A wrapped token also needs the second factor.
  @Test func wrappingCannotBypassTheSecondFactor() throws {
    let fixture = try MFAFixture()
    try fixture.enrol("ada")
    let first = fixture.login("ada", wrap: .minutes(1))
    #expect(first.json["wrap_info"] == .null)
    let id = try #require(first.pending)
    let second = fixture.validate(id, fixture.code("ada"))
    let wrapping = try #require(second.json["wrap_info"]?["token"]?.stringValue, "\(second.text)")
    #expect(second.json["wrap_info"]?["creation_path"] == "auth/badge/login")
    let opened = fixture.server.send(.update, "sys/wrapping/unwrap", token: wrapping)
    #expect(opened.token != nil, "\(opened.text)")
    fixture.server.clock.advance(.seconds(60))
    let other = try #require(fixture.login("ada").pending)
    let asked = fixture.validate(other, fixture.code("ada"), wrap: .minutes(1))
    #expect(asked.token == nil && asked.json["wrap_info"]?["creation_path"] == "sys/mfa/validate")
  }

  /// Batch tokens are also created by logins.
  @Test func batchTokensCannotBypassTheSecondFactor() throws {
    let fixture = try MFAFixture()
    try fixture.enrol("ada")
    #expect(fixture.server.send(.update, "sys/auth/badge/tune", #"{"token_type":"batch"}"#).status == 204)
    #expect(fixture.login("ada").token == nil)
    #expect(try fixture.loginInTwoSteps("ada", "000000").token == nil)
    let token = try #require(try fixture.loginInTwoSteps("ada", fixture.code("ada")).token)
    #expect(token.hasPrefix("hvb."))
  }

  /// Without an alias there is no entity that could have a second factor.
  @Test func loginWithoutAnEntityCannotBypassTheSecondFactor() throws {
    let fixture = try MFAFixture()
    let response = fixture.login("")
    #expect(response.status == 403 && response.token == nil)
    #expect(fixture.login("", headers: ["phone:123456"]).status == 403)
  }

  /// A code and a pending login work only for their own user.
  @Test func codesWorkOnlyForTheirEntity() throws {
    let fixture = try MFAFixture()
    try fixture.enrol("ada")
    try fixture.enrol("bob")
    #expect(try fixture.loginInTwoSteps("ada", fixture.code("bob")).status == 403)
    #expect(fixture.login("ada", headers: ["phone:\(fixture.code("bob"))"]).status == 403)
    #expect(try fixture.loginInTwoSteps("bob", fixture.code("bob")).token != nil)
  }

  @Test func auditLogContainsNoPasscodes() throws {
    let fixture = try MFAFixture()
    try fixture.enrol("ada")
    #expect(fixture.server.send(.update, "sys/audit/tape", #"{"type":"tape","options":{}}"#).status == 204)
    let header = "sys/config/auditing/request-headers/x-vault-mfa"
    #expect(fixture.server.send(.update, header, #"{"hmac":false}"#).status == 204)
    let code = fixture.code("ada")
    let next = fixture.code("ada", after: .seconds(30))
    #expect(try fixture.loginInTwoSteps("ada", code).token != nil)
    #expect(fixture.login("ada", headers: ["phone:\(next)"]).token != nil)
    #expect(fixture.login("ada", headers: ["phone:\(next)"]).status == 403)
    #expect(try fixture.loginInTwoSteps("ada", next).status == 403)
    try fixture.enrol("bob")
    let text = fixture.server.auditDevice.text
    #expect(text.contains("x-vault-mfa") && text.contains("mfa_payload"))
    #expect(!text.contains(code) && !text.contains(next) && !text.contains("otpauth:"))
    let lookup = fixture.server.auditDevice.entries.last { $0["request"]?["path"] == "sys/mfa/validate" }
    #expect(lookup?["error"]?.stringValue?.contains("code already used") == true)
  }
}
