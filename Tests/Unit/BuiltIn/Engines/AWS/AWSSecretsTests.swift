import AWSClient
import AWSSignature
import EngineAPI
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import SecretMemory
import Testing
import TimeFixture

@testable import AWSEngine

/// IAM and STS with users and their access keys.
final class FakeAWS: Sendable {
  static let url = "http://aws.test"

  struct State {
    /// Access keys by user, the oldest first.
    var users: StringMap<[String]> = ["root": ["AKIA0"]]
    var keyCount = 0
    /// `KEY/DAY/REGION/SERVICE/…` of the last request.
    var scope = ""
    var forms: [StringMap<String>] = []
    /// The action that fails.
    var refused = ""
    /// The action that succeeds, but gets a server error as its response.
    var broken = ""
    /// The action that is throttled once.
    var throttled = ""
    var knowsNewKeys = true
  }

  let state = Locked(State())
  /// Runs before each new access key.
  let beforeKey = Locked<(@Sendable () -> Void)?>(nil)
  var users: StringMap<[String]> { state.withLock { $0.users } }

  var client: ScriptedHTTPClient {
    ScriptedHTTPClient { [state, beforeKey] (request) throws(HTTPClientError) in
      guard request.url == Self.url + "/", request.headers.contains(where: { $0.name == "Authorization" }) else {
        throw HTTPClientError(.unreachable, "only signed requests to the test's own address")
      }
      var form: StringMap<String> = [:]
      for field in String(decoding: request.body ?? [], as: UTF8.self).split(separator: "&") {
        let parts = field.split(separator: "=", omittingEmptySubsequences: false).map { Array($0.utf8) }
        form[PercentEncoding.decode(parts[0]) ?? ""] = PercentEncoding.decode(parts[1])
      }
      let fields = form
      if fields["Action"] == "CreateAccessKey" { beforeKey.withLock { $0 }?() }
      return state.withLock { state in
        state.scope = request.headers.last?.value.split(separator: "Credential=").last.map(String.init) ?? ""
        let response = Self.respond(fields, &state)
        return fields["Action"] == state.broken ? OutboundResponse(status: 500) : response
      }
    }
  }

  private static func respond(_ form: StringMap<String>, _ state: inout State) -> OutboundResponse {
    func xml(_ body: String, status: Int = 200) -> OutboundResponse {
      OutboundResponse(status: status, body: Array("<Response>\(body)</Response>".utf8))
    }
    func error(_ code: String) -> OutboundResponse { xml("<Error><Code>\(code)</Code></Error>", status: 409) }
    state.forms.append(form)
    let action = form["Action"] ?? ""
    let user = form["UserName"] ?? "root"
    if action == state.refused { return error("LimitExceeded") }
    if action == state.throttled {
      state.throttled = ""
      return xml("<Error><Code>Throttling</Code></Error>", status: 400)
    }
    let credentials = "<SecretAccessKey>secret</SecretAccessKey><SessionToken>token</SessionToken>"
    switch action {
    case "AssumeRole", "GetFederationToken", "GetSessionToken":
      return xml("<AccessKeyId>ASIA</AccessKeyId>" + credentials)
    case "GetUser": return error(state.knowsNewKeys ? "AccessDenied" : "InvalidClientTokenId")
    case "CreateUser":
      if state.users[user] != nil { return error("EntityAlreadyExists") }
      state.users[user] = []
    case "DeleteUser":
      if state.users[user]?.isEmpty == false { return error("DeleteConflict") }
      if state.users.removeValue(forKey: user) == nil { return error("NoSuchEntity") }
    case "ListAccessKeys":
      guard let keys = state.users[user] else { return error("NoSuchEntity") }
      // The newest comes first.
      let members = keys.enumerated().reversed().map {
        "<member><AccessKeyId>\($1)</AccessKeyId><CreateDate>202\($0)-01-01T00:00:00Z</CreateDate></member>"
      }
      return xml(members.joined())
    case "ListAttachedGroupPolicies" where form["GroupName"] == "readers":
      let more = "<PolicyArn>arn:first</PolicyArn><IsTruncated>true</IsTruncated><Marker>m</Marker>"
      return xml(form["Marker"] == "m" ? "<PolicyArn>arn:second</PolicyArn>" : more)
    case "ListGroupPolicies" where form["GroupName"] == "readers": return xml("<member>inline</member>")
    case "GetGroupPolicy":
      return xml("<PolicyDocument>\(PercentEncoding.encode(#"{"Statement":{"Effect":"Deny"}}"#))</PolicyDocument>")
    case "CreateAccessKey":
      guard let keys = state.users[user] else { return error("NoSuchEntity") }
      if keys.count == 2 { return error("LimitExceeded") }
      state.keyCount += 1
      state.users[user] = keys + ["AKIA\(state.keyCount)"]
      return xml("<AccessKeyId>AKIA\(state.keyCount)</AccessKeyId>" + credentials)
    case "DeleteAccessKey": state.users[user]?.removeAll { $0 == form["AccessKeyId"] }
    default: break
    }
    return xml("")
  }
}

extension MountedFixture where E == AWSMount {
  convenience init(_ service: FakeAWS) throws {
    let own = FixedCredentials(AWSKeys(accessKeyID: "OWN", secretKey: SecretBytes(copying: "s".utf8)))
    let aws = AWSAccess(address: { _, _ in FakeAWS.url }, ownCredentials: { _, _ in own }, ownRegion: { "eu-west-3" })
    self.init("aws/", http: service.client) { AWSMount(context: $0, aws: aws) }
    #expect(try call(.update, "config/root", ["access_key": "AKIA0", "secret_key": "s"]).status == 204)
  }
}

struct AWSSecretsTests {
  private let service = FakeAWS()

  @Test func aUserIsDeletedWithItsLease() throws {
    let mount = try MountedFixture(service)
    try mount.call(.update, "roles/app", ["credential_type": "iam_user", "policy_arns": "arn:aws:iam::aws:policy/a"])
    let response = try mount.call(.read, "creds/app")
    #expect(response.text("access_key") == "AKIA1" && response["session_token"] == .null)
    #expect(service.users.count == 2)
    try mount.engine.revoke(try #require(response.lease))
    try mount.engine.revoke(try #require(response.lease))
    #expect(service.users == ["root": ["AKIA0"]])
  }

  @Test(arguments: ["CreateUser", "AttachUserPolicy", "CreateAccessKey"]) func aFailedStepLeavesNothing(
    action: String
  ) throws {
    let mount = try MountedFixture(service)
    try mount.call(.update, "roles/app", ["credential_type": "iam_user", "policy_arns": "arn:aws:iam::aws:policy/a"])
    service.state.withLock { $0.refused = action }
    #expect(try mount.call(.read, "creds/app").status == 400)
    #expect(service.users == ["root": ["AKIA0"]])
  }

  @Test(arguments: ["AttachUserPolicy", "CreateAccessKey"]) func aThrottledStepIsRepeated(action: String) throws {
    let mount = try MountedFixture(service)
    try mount.call(.update, "roles/app", ["credential_type": "iam_user", "policy_arns": "arn:aws:iam::aws:policy/a"])
    service.state.withLock { $0.throttled = action }
    #expect(try mount.call(.read, "creds/app").text("access_key") == "AKIA1")
  }

  @Test func aUserWithoutAnAnswerIsDeletedLater() throws {
    let mount = try MountedFixture(service)
    try mount.call(.update, "roles/app", ["credential_type": "iam_user", "policy_arns": "arn:aws:iam::aws:policy/a"])
    service.state.withLock { $0.broken = "CreateUser" }
    #expect(try mount.call(.read, "creds/app").status == 500)
    #expect(service.users.count == 2)
    _ = try mount.engine.work(mount.now.withLock { $0 })
    #expect(service.users == ["root": ["AKIA0"]])
  }

  @Test(arguments: ["assumed_role", "federation_token"]) func groupsLimitASession(type: String) throws {
    let mount = try MountedFixture(service)
    let arns: JSONValue = type == "assumed_role" ? "arn:a" : ""
    let role: JSONObject = ["credential_type": .string(type), "role_arns": arns, "iam_groups": "empty"]
    #expect(try mount.call(.update, "roles/app", role).status == 204)
    #expect(try mount.call(.read, "creds/app").error.contains("nothing would limit"))
    let limits: JSONObject = [
      "iam_groups": "readers", "policy_arns": "arn:own", "policy_document": #"{"Statement":[{"Effect":"Allow"}]}"#,
    ]
    try mount.call(.update, "roles/app", limits)
    #expect(try mount.call(.read, "creds/app").status == 200)
    let form = service.state.withLock { $0.forms.last ?? [:] }
    #expect((1...3).map { form["PolicyArns.member.\($0).arn"] } == ["arn:own", "arn:first", "arn:second"])
    #expect(form["Policy"] == #"{"Version":"2012-10-17","Statement":[{"Effect":"Deny"},{"Effect":"Allow"}]}"#)
    service.state.withLock { $0.refused = "GetGroupPolicy" }
    #expect(try mount.call(.read, "creds/app").status == 400)
  }

  @Test(arguments: ["iam_user", "assumed_role", "federation_token", "session_token"])
  func aRoleWithADeviceNeedsItsCode(type: String) throws {
    let mount = try MountedFixture(service)
    let arns: JSONValue = type == "assumed_role" ? "arn:a" : ""
    let role: JSONObject = ["credential_type": .string(type), "role_arns": arns, "mfa_serial_number": "arn:phone"]
    #expect(try mount.call(.update, "roles/app", role).status == 204)
    #expect(try mount.call(.read, "creds/app").error.contains("mfa_code is required"))
    #expect(try mount.call(.update, "creds/app", ["mfa_code": "123456"]).status == 200)
    let form = service.state.withLock { $0.forms.first ?? [:] }
    #expect(form["SerialNumber"] == "arn:phone" && form["TokenCode"] == "123456")
    service.state.withLock { $0.refused = form["Action"] ?? "" }
    #expect(try mount.call(.update, "creds/app", ["mfa_code": "654321"]).status == 400)
  }

  @Test func olderFieldsDescribeAWholeRole() throws {
    let mount = try MountedFixture(service)
    for (kind, type, field) in [("role", "assumed_role", "role_arns"), ("policy", "iam_user", "policy_arns")] {
      let arn = JSONValue.string("arn:aws:iam::1:\(kind)/a")
      #expect(try mount.call(.update, "roles/old", ["arn": arn]).status == 200)
      let role = try mount.call(.read, "roles/old")
      #expect(role.text("credential_type") == type && role[field] == [arn])
    }
    try mount.call(.update, "roles/old", ["policy": "{ }"])
    #expect(try mount.call(.read, "creds/old").text("access_key") == "AKIA1")
    #expect(try mount.call(.read, "sts/old").text("access_key") == "ASIA")
  }

  @Test(arguments: [
    ("eu-west-1", "us-east-1"), ("us-gov-east-1", "us-gov-west-1"), ("cn-northwest-1", "cn-north-1"),
    ("eusc-de-east-1", "eusc-de-east-1"),
  ]) func requestsToIAMAreSignedForItsRegion(region: String, signed: String) throws {
    let mount = try MountedFixture(service)
    try mount.call(.update, "config/root", ["region": .string(region)])
    try mount.call(.update, "config/rotate-root")
    #expect(service.state.withLock { $0.scope }.contains("/\(signed)/iam/"))
  }

  @Test func withoutAKeyTheServersOwnCredentialsAreUsed() throws {
    let mount = try MountedFixture(service)
    try mount.call(.update, "config/root", ["access_key": ""])
    try mount.call(.update, "roles/app", ["credential_type": "assumed_role", "role_arns": "arn:a"])
    #expect(try mount.call(.read, "creds/app").status == 200)
    #expect(service.state.withLock { $0.scope.hasPrefix("OWN/") && $0.scope.contains("/eu-west-3/sts/") })
    #expect(try mount.call(.update, "config/rotate-root").status == 400)
  }

  @Test func anUnavailableSTSHasFallbacks() throws {
    let mount = try MountedFixture(service)
    let fields: JSONObject = [
      "sts_endpoint": "away.test:9000", "sts_fallback_endpoints": [.string(FakeAWS.url)],
      "sts_fallback_regions": ["us-west-2"], "max_retries": 0, "disable_automated_rotation": true,
    ]
    try mount.call(.update, "config/root", fields)
    let read = try mount.call(.read, "config/root")
    for field in fields.members { #expect(read[field.name] == field.value) }
    #expect(read.text("username_template").contains(".PolicyName") && read["secret_key"] == nil)
    try mount.call(.update, "roles/app", ["credential_type": "session_token"])
    #expect(try mount.call(.read, "creds/app").status == 200)
    #expect(service.state.withLock { $0.scope.hasPrefix("AKIA0/") && $0.scope.contains("/us-west-2/sts/") })
  }

  @Test func temporaryCredentialsLastAsLongAsTheirLease() throws {
    let mount = try MountedFixture(service)
    let role: JSONObject = ["credential_type": "assumed_role", "role_arns": "arn:a,arn:b", "max_sts_ttl": "2h"]
    try mount.call(.update, "roles/app", role)
    #expect(try mount.call(.read, "creds/app").status == 400)
    #expect(try mount.call(.read, "creds/app", ["role_arn": "arn:c"]).status == 400)
    let response = try mount.call(.update, "sts/app", ["role_arn": "arn:b", "ttl": "3h"])
    #expect(response.text("session_token") == "token")
    #expect(response.lease?.ttl == .hours(2) && response.lease?.renewable == false)
    let form = service.state.withLock { $0.forms.last ?? [:] }
    #expect(form["RoleArn"] == "arn:b" && form["DurationSeconds"] == "7200")
  }

  @Test func accessKeysOfExistingUsersAreRotated() throws {
    service.state.withLock { $0.users["deploy"] = ["AKIAx", "AKIAy"] }
    let mount = try MountedFixture(service)
    #expect(
      try mount.call(.update, "static-roles/deploy", ["username": "deploy", "rotation_period": "1h"]).status == 200)
    #expect(service.users["deploy"] == ["AKIAy", "AKIA1"])
    mount.step(.hours(1))
    let now = mount.now.withLock { $0 }
    #expect(try mount.method.work(now: now) == now + .hours(1))
    // The previous key works for one more period.
    #expect(service.users["deploy"] == ["AKIA1", "AKIA2"])
    #expect(try mount.call(.read, "static-creds/deploy").text("access_key") == "AKIA2")
    mount.step(.hours(1))
    _ = try mount.engine.work(now + .hours(1))
    #expect(service.users["deploy"] == ["AKIA2", "AKIA3"])
    #expect(try mount.call(.delete, "static-roles/deploy").status == 204)
    #expect(service.users["deploy"] == [])
  }

  @Test func aStaticRoleStaysUntilItsKeyIsDeleted() throws {
    service.state.withLock { $0.users["deploy"] = ["AKIAx"] }
    let mount = try MountedFixture(service)
    try mount.call(.update, "static-roles/deploy", ["username": "deploy", "rotation_period": "1h"])
    service.state.withLock { $0.refused = "DeleteAccessKey" }
    #expect(try mount.call(.delete, "static-roles/deploy").status == 400)
    #expect(try mount.call(.read, "static-roles/deploy")["name"] == "deploy")
    service.state.withLock { $0.refused = "" }
    #expect(try mount.call(.delete, "static-roles/deploy").status == 204)
    #expect(service.users["deploy"] == ["AKIAx"])
  }

  @Test func aRotationInTheFutureIsDueNow() throws {
    service.state.withLock { $0.users["deploy"] = [] }
    let mount = try MountedFixture(service)
    let now = mount.now.withLock { $0 }
    _ = try mount.engine.work(now)
    mount.step(.hours(1000))
    try mount.call(.update, "static-roles/deploy", ["username": "deploy", "rotation_period": "1h"])
    mount.step(.hours(-1000))
    #expect(try mount.method.work(now: now) == now + .hours(1))
    #expect(try mount.call(.read, "static-creds/deploy").text("access_key") == "AKIA2")
  }

  @Test func clientsLearnWhenAKeyIsRotated() throws {
    service.state.withLock { $0.users["deploy"] = [] }
    let mount = try MountedFixture(service)
    let created = mount.now.withLock { $0 }
    try mount.call(.update, "static-roles/deploy", ["username": "deploy", "rotation_period": "1h"])
    mount.step(.minutes(10))
    try mount.call(.update, "static-roles/deploy", ["rotation_period": "2h"])
    let response = try mount.call(.read, "static-creds/deploy")
    #expect(response.text("last_vault_rotation") == created.rfc3339)
    #expect(response.data?["rotation_period"]?.int64Value == 7200)
    #expect(response.data?["ttl"]?.int64Value == 6600)
  }

  @Test func aUserHasOneStaticRole() throws {
    service.state.withLock { $0.users["deploy"] = [] }
    let mount = try MountedFixture(service)
    let fields: JSONObject = ["username": "deploy", "rotation_period": "1h"]
    #expect(try mount.call(.update, "static-roles/a", fields).status == 200)
    #expect(try mount.call(.update, "static-roles/b", fields).status == 400)
    #expect(service.users["deploy"] == ["AKIA1"])
    #expect(try mount.call(.update, "static-roles/a", fields).status == 200)
  }

  @Test func aRoleThatIsDeletedDuringARotationStaysDeleted() throws {
    service.state.withLock { $0.users["deploy"] = [] }
    let mount = try MountedFixture(service)
    try mount.call(.update, "static-roles/deploy", ["username": "deploy", "rotation_period": "1h"])
    mount.step(.hours(1))
    let isDeleted = ConditionLocked(false)
    service.beforeKey.withLock {
      $0 = {
        BackgroundThread {
          _ = try? mount.call(.delete, "static-roles/deploy")
          isDeleted.update { $0 = true }
        }?.detach()
        _ = isDeleted.wait(atMost: .milliseconds(100)) { $0 ? true : nil }
      }
    }
    _ = try mount.engine.work(mount.now.withLock { $0 })
    #expect(isDeleted.wait(atMost: .hangLimit) { $0 ? true : nil } == true)
    #expect(try mount.call(.read, "static-roles/deploy").status == 404)
  }

  @Test(arguments: ["CreateAccessKey", "GetUser", "DeleteAccessKey"]) func aLostAnswerLeavesOneRootKey(action: String)
    throws
  {
    let mount = try MountedFixture(service)
    service.state.withLock { $0.broken = action }
    #expect(try mount.call(.update, "config/rotate-root").status == 500)
    #expect(try mount.engine.problems().map(\.name) == ["config/root"])
    service.state.withLock { $0.broken = "" }
    for _ in 0..<2 {
      mount.step(.minutes(1))
      _ = try mount.engine.work(mount.now.withLock { $0 })
    }
    #expect(try service.users["root"] == [mount.call(.read, "config/root").text("access_key")])
    #expect(try mount.engine.problems().isEmpty)
  }

  @Test func aKeyIsPublishedWhenIAMKnowsIt() throws {
    service.state.withLock { $0.users["deploy"] = [] }
    let mount = try MountedFixture(service)
    try mount.call(.update, "static-roles/deploy", ["username": "deploy", "rotation_period": "1h"])
    for (isKnown, key) in [(false, "AKIA1"), (true, "AKIA2")] {
      service.state.withLock { $0.knowsNewKeys = isKnown }
      mount.step(.hours(1))
      _ = try mount.engine.work(mount.now.withLock { $0 })
      #expect(try mount.call(.read, "static-creds/deploy").text("access_key") == key && mount.method.problems().isEmpty)
    }
    #expect(try mount.call(.update, "config/root", ["access_key": "AKIA2", "secret_key": "s"]).status == 400)
    #expect(
      try mount.call(.update, "static-roles/own", ["username": "root", "rotation_period": "1h"]).error.contains(
        "rotate-root"))
  }

  @Test func rotateRootReplacesTheKey() throws {
    let mount = try MountedFixture(service)
    #expect(try mount.call(.update, "config/rotate-root")["access_key"] == "AKIA1")
    #expect(service.users == ["root": ["AKIA1"]])
    #expect(try mount.call(.read, "config/root").text("access_key") == "AKIA1")
  }

  @Test(
    arguments: [
      ("config/root", ["access_key": "a"]),
      ("config/root", ["access_key": "a", "secret_key": "b", "iam_endpoint": "ftp://x"]),
      ("config/root", ["access_key": "a", "secret_key": "b", "region": "x/y"]), ("config/lease", ["lease": "1h"]),
      ("config/root", ["sts_fallback_regions": "x/y"]), ("config/root", ["sts_fallback_endpoints": "ftp://x"]),
      ("roles/a", ["arn": "x"]), ("roles/a", ["arn": "arn:aws:iam::1:role/a", "policy": "{}"]),
      ("roles/a", ["policy": "{}", "credential_type": "iam_user"]), ("roles/a", ["policy": "{}", "user_path": "/a/"]),
      ("roles/a", ["credential_type": "session_token", "iam_groups": "a"]),
      ("roles/a", [:]), ("roles/a", ["credential_type": "x"]),
      ("roles/a", ["credential_type": "iam_user", "policy_document": "x"]),
      ("static-roles/a", ["username": "a", "rotation_period": "1s"]),
    ] as [(String, JSONObject)]) func wrongInputIsRefused(path: String, fields: JSONObject) throws
  {
    let mount = try MountedFixture(service)
    #expect(try mount.call(.update, path, fields).status == 400)
  }
}
