import EngineAPI
import EngineFixture
import JSONText
import Primitives
import Testing

@testable import AppRoleMethod

extension MountedAppRole {
  /// Creates a role with the RoleID `rid` and returns a SecretID.
  func prepare(_ fields: JSONObject = [:], secret: JSONObject = [:]) throws -> String {
    var fields = fields
    fields["role_id"] = "rid"
    #expect(try call(.update, "role/ci", fields).status == 204)
    return try #require(try call(.update, "role/ci/secret-id", secret).data?["secret_id"]?.stringValue)
  }

  func login(_ secret: String, role: String = "rid", from address: String = "127.0.0.1") throws -> TestResponse {
    try call(.update, "login", ["role_id": .string(role), "secret_id": .string(secret)], from: address)
  }

  func lookUp(_ secret: String, role: String = "ci") throws -> JSONValue? {
    try call(.update, "role/\(role)/secret-id/lookup", ["secret_id": .string(secret)]).data
  }
}

private let invalidCredentials = TestResponse(status: 400, error: "invalid role or secret ID", isFailedLogin: true)

struct AppRoleTests {
  @Test func aLoginHasThePropertiesOfItsRoleAndSecretID() throws {
    let mount = MountedAppRole()
    let secret = try mount.prepare(
      ["token_policies": "ops", "token_ttl": "10m", "token_type": "batch"], secret: ["metadata": #"{"who":"p"}"#])
    let grant = try #require(try mount.login(secret).grant)
    #expect(grant.aliasName == "rid")
    #expect(grant.displayName.isEmpty)
    #expect(grant.metadata == ["role_name": "ci", "who": "p"])
    #expect(grant.policies == ["ops"])
    #expect(grant.ttl == .minutes(10))
    #expect(grant.tokenType == .batch)
  }

  @Test func metadataCannotClaimAnotherRole() throws {
    let mount = MountedAppRole()
    let secret = try mount.prepare(secret: ["metadata": #"{"role_name":"admin"}"#])
    #expect(try mount.login(secret).grant?.metadata == ["role_name": "ci"])
  }

  @Test func wrongAndMissingCredentialsFail() throws {
    let mount = MountedAppRole()
    let secret = try mount.prepare()
    #expect(try mount.login("x") == invalidCredentials)
    #expect(try mount.login(secret, role: "other") == invalidCredentials)
    #expect(try mount.login(secret, role: "RID") == invalidCredentials)
    #expect(try mount.login(secret.uppercased()) == invalidCredentials)
    let missing = "failed to determine alias name from login request"
    #expect(try mount.call(.update, "login", ["secret_id": "x"]) == TestResponse(status: 400, error: missing))
    #expect(
      try mount.call(.update, "login", ["role_id": "rid"]) == TestResponse(status: 400, error: "missing secret_id"))
    #expect(try mount.loginName("login", ["role_id": "rid"]) == "rid")
    #expect(throws: EngineError.failedLogin("invalid role or secret ID")) {
      try mount.loginName("login", ["role_id": "made up"])
    }
  }

  @Test func aSecretIDIsInvalidForOtherRoles() throws {
    let mount = MountedAppRole()
    let secret = try mount.prepare()
    let accessor = try #require(try mount.lookUp(secret)?["secret_id_accessor"])
    try mount.call(.update, "role/other", ["role_id": "other"])
    #expect(try mount.login(secret, role: "other") == invalidCredentials)
    #expect(try mount.call(.update, "role/other/secret-id/lookup", ["secret_id": .string(secret)]).status == 204)
    #expect(
      try mount.call(.update, "role/other/secret-id-accessor/destroy", ["secret_id_accessor": accessor]).status == 403)
    #expect(
      try mount.call(.update, "role/other/secret-id-accessor/lookup", ["secret_id_accessor": accessor]).status == 204)
    #expect(try mount.call(.update, "role/other/secret-id/destroy", ["secret_id": .string(secret)]).status == 204)
    #expect(try mount.login(secret).status == 200)
    #expect(
      try mount.call(.update, "role/ci/secret-id-accessor/destroy", ["secret_id_accessor": accessor]).status == 204)
    #expect(try mount.login(secret) == invalidCredentials)
  }

  @Test func concurrentLoginsCountUsesExactly() throws {
    let mount = MountedAppRole()
    let secret = try mount.prepare(secret: ["num_uses": 40])
    let good = Locked(0)
    let bad = Locked(0)
    let threads = (0..<16).compactMap { _ in
      BackgroundThread {
        for _ in 0..<5 {
          guard let response = try? mount.login(secret) else { continue }
          if response.grant != nil {
            good.withLock { $0 += 1 }
          } else if response == invalidCredentials {
            bad.withLock { $0 += 1 }
          }
        }
      }
    }
    for thread in threads { thread.join() }
    #expect(good.withLock { $0 } == 40)
    #expect(bad.withLock { $0 } == 40)
    #expect(try mount.lookUp(secret) == nil)
    #expect(try mount.call(.list, "role/ci/secret-id/").status == 404)
  }

  @Test func anExpiredSecretIDIsInvalidAtOnce() throws {
    let mount = MountedAppRole()
    let secret = try mount.prepare(["secret_id_ttl": "30m"])
    let other = try #require(try mount.call(.update, "role/ci/custom-secret-id", ["secret_id": "mine"]).data)
    #expect(other["secret_id_ttl"] == 1800)
    mount.step(.seconds(1799))
    #expect(try mount.login(secret).status == 200)
    mount.step(.seconds(1))
    #expect(try mount.login(secret) == invalidCredentials)
    #expect(try mount.lookUp(secret) == nil)
    // The value can be used again, even before the expired record is deleted.
    #expect(try mount.call(.update, "role/ci/custom-secret-id", ["secret_id": "mine"]).status == 200)
    #expect(try mount.login("mine").status == 200)
    #expect(try mount.method.deleteExpiredSecretIDs(now: mount.now.withLock { $0 }) == 1)
    #expect(try mount.call(.list, "role/ci/secret-id/").data?["keys"]?.arrayValue?.count == 1)
    #expect(try mount.login("mine").status == 200)
  }

  @Test func limitsOfASecretIDStayWithinItsRole() throws {
    let mount = MountedAppRole()
    _ = try mount.prepare([
      "secret_id_num_uses": 5, "secret_id_ttl": "1h", "secret_id_bound_cidrs": "10.0.0.0/8",
      "token_bound_cidrs": "10.0.0.0/8",
    ])
    func creationError(_ fields: JSONObject) throws -> String {
      try mount.call(.update, "role/ci/secret-id", fields).error
    }
    let uses = "num_uses cannot be higher than the role's secret_id_num_uses"
    let ttl = "ttl cannot be longer than the role's secret_id_ttl"
    #expect(try creationError(["num_uses": 6]) == uses)
    #expect(try creationError(["num_uses": 0]) == uses)
    #expect(try creationError(["num_uses": -1]) == "num_uses cannot be negative")
    #expect(try creationError(["ttl": "2h"]) == ttl)
    #expect(try creationError(["ttl": 0]) == ttl)
    #expect(try creationError(["cidr_list": "11.0.0.0/8"]).hasPrefix("failed to verify subset relationship"))
    #expect(try creationError(["token_bound_cidrs": "0.0.0.0/0"]).hasPrefix("failed to verify subset relationship"))
    #expect(
      try creationError(["cidr_list": "10.0.0.1"])
        == "1 error occurred:\n\t* failed to validate CIDR blocks: invalid CIDR address: 10.0.0.1\n\n")
    let made = try #require(
      try mount.call(.update, "role/ci/secret-id", ["num_uses": 2, "ttl": 60, "cidr_list": "10.1.0.0/16"]).data)
    #expect(made["secret_id_num_uses"] == 2)
    #expect(made["secret_id_ttl"] == 60)
  }

  @Test func aLoginFromAWrongAddressCountsNoUse() throws {
    let mount = MountedAppRole()
    let secret = try mount.prepare(
      ["secret_id_bound_cidrs": "10.0.0.0/8"], secret: ["num_uses": 1, "cidr_list": "10.1.0.0/16"])
    #expect(
      try mount.login(secret, from: "10.2.0.1").error
        == "source address \"10.2.0.1\" unauthorized by CIDR restrictions on the secret ID: %!w(<nil>)")
    try mount.call(.update, "role/ci", ["secret_id_bound_cidrs": "10.1.9.0/24"])
    #expect(try mount.login(secret, from: "10.1.0.1").error.hasSuffix("on the role: %!w(<nil>)"))
    #expect(try mount.login(secret, from: "10.1.9.9").status == 400)
    try mount.call(.update, "role/ci", ["secret_id_bound_cidrs": "10.1.0.0/16"])
    #expect(try mount.login(secret, from: "10.1.9.9").status == 200)
    #expect(try mount.login(secret, from: "10.1.9.9") == invalidCredentials)
  }

  @Test func aSecretIDCanRestrictTokensFurther() throws {
    let mount = MountedAppRole()
    let secret = try mount.prepare(["token_bound_cidrs": "127.0.0.0/8"], secret: ["token_bound_cidrs": "127.0.0.1/32"])
    #expect(try mount.login(secret).grant?.boundCIDRs == ["127.0.0.1"])
    // A login from another address also gets a token, but cannot use it there.
    #expect(try mount.login(secret, from: "127.0.0.2").grant?.boundCIDRs == ["127.0.0.1"])
  }

  @Test func aRoleWithoutSecretIDNeedsAnotherConstraint() throws {
    let mount = MountedAppRole()
    let unbound = "at least one constraint should be enabled on the role"
    #expect(try mount.call(.update, "role/open", ["bind_secret_id": false]).error == unbound)
    #expect(
      try mount.call(
        .update, "role/open", ["bind_secret_id": false, "role_id": "o", "token_bound_cidrs": "127.0.0.0/8"]
      ).status == 204)
    #expect(try mount.call(.update, "login", ["role_id": "o"]).status == 200)
    #expect(try mount.call(.update, "login", ["role_id": "o"], from: "10.0.0.1").grant?.boundCIDRs == ["127.0.0.0/8"])
    #expect(try mount.call(.update, "role/open/secret-id").error == "bind_secret_id is not set on the role")
    #expect(try mount.call(.delete, "role/open/token-bound-cidrs").error == unbound)
    #expect(try mount.call(.delete, "role/open/bind-secret-id").status == 204)
    #expect(try mount.call(.delete, "role/open/token-bound-cidrs").status == 204)
  }

  @Test func roleIDsAreUniqueAndMove() throws {
    let mount = MountedAppRole()
    let secret = try mount.prepare()
    #expect(
      try mount.call(.update, "role/b", ["role_id": "rid"]).error == "1 error occurred:\n\t* role_id already in use\n\n"
    )
    #expect(try mount.call(.update, "role/CI/role-id", ["role_id": "new"]).status == 204)
    #expect(try mount.login(secret) == invalidCredentials)
    #expect(try mount.login(secret, role: "new").status == 200)
    #expect(try mount.call(.update, "role/b", ["role_id": "rid"]).status == 204)
    #expect(
      try mount.call(.update, "role/nobody/role-id", ["role_id": "x"]).error
        == "1 error occurred:\n\t* unsupported path\n\n")
    #expect(try mount.call(.read, "role/nobody/role-id").status == 404)
  }

  @Test func aRecreatedRoleHasNoOldSecretIDs() throws {
    let mount = MountedAppRole()
    let secret = try mount.prepare()
    #expect(try mount.call(.delete, "role/CI").status == 204)
    #expect(try mount.login(secret) == invalidCredentials)
    let other = try mount.prepare()
    #expect(try mount.login(secret) == invalidCredentials)
    #expect(try mount.login(other).status == 200)
    #expect(try mount.call(.list, "role/ci/secret-id/").data?["keys"]?.arrayValue?.count == 1)
  }

  @Test func deletingARoleLeavesNothing() throws {
    let mount = MountedAppRole()
    for _ in 0..<3 { _ = try mount.prepare() }
    try mount.call(.delete, "role/ci")
    #expect(try mount.store.list("mount/", after: nil, limit: .max) == ["key"])
  }

  @Test func storageKeysRevealNoIDs() throws {
    let mount = MountedAppRole()
    _ = try mount.prepare()
    try mount.call(.update, "role/ci/custom-secret-id", ["secret_id": "hunter2"])
    for folder in ["role-id/", "secret-id/"] {
      for name in try mount.store.list("mount/" + folder, after: nil, limit: .max) {
        #expect(!name.contains("rid"))
        #expect(
          try mount.store.list("mount/\(folder)\(name)", after: nil, limit: .max).allSatisfy { $0.utf8.count == 64 })
      }
    }
  }

  @Test func fieldEndpointsReadWriteAndReset() throws {
    let mount = MountedAppRole()
    _ = try mount.prepare()
    // For these fields, a write without a value succeeds and changes nothing.
    let lenient = ["secret-id-bound-cidrs", "bound-cidr-list", "token-bound-cidrs"]
    let parts: [(String, String, JSONValue, JSONValue, JSONValue)] = [
      ("policies", "token_policies", "a,b", ["a", "b"], []),
      ("secret-id-num-uses", "secret_id_num_uses", 4, 4, 0),
      ("secret-id-ttl", "secret_id_ttl", "1m", 60, 0),
      ("token-num-uses", "token_num_uses", 4, 4, 0),
      ("token-ttl", "token_ttl", "1m", 60, 0),
      ("token-max-ttl", "token_max_ttl", "2m", 120, 0),
      ("period", "token_period", "1m", 60, 0),
      ("secret-id-bound-cidrs", "secret_id_bound_cidrs", "10.0.0.0/8", ["10.0.0.0/8"], nil),
      ("bound-cidr-list", "bound_cidr_list", "10.0.0.0/8", nil, nil),
      ("token-bound-cidrs", "token_bound_cidrs", "10.0.0.0/8", ["10.0.0.0/8"], nil),
      ("bind-secret-id", "bind_secret_id", true, true, true),
    ]
    for (part, name, given, shown, zero) in parts {
      let path = "role/ci/" + part
      if lenient.contains(part) {
        #expect(try mount.call(.update, path).status == 204)
      } else {
        #expect(try mount.call(.update, path).error == "missing \(part == "period" ? part : name)")
      }
      #expect(try mount.call(.update, path, [name: given]).status == 204)
      #expect(try mount.call(.read, path).data == [name: shown], "\(path)")
      #expect(try mount.call(.delete, path).status == 204)
      #expect(try mount.call(.read, path).data == [name: zero], "\(path)")
    }
    #expect(try mount.call(.update, "role/ci/period", ["period": 60]).status == 204)
    #expect(try mount.call(.read, "role/ci/period").data == ["token_period": 60, "period": 60])
    #expect(try mount.call(.read, "role/no/token-ttl").status == 404)
    #expect(try mount.call(.update, "role/no/token-ttl", ["token_ttl": 1]).status == 404)
    #expect(try mount.call(.update, "role/ci/token-max-ttl", ["token_max_ttl": 1]).status == 204)
    #expect(try mount.call(.update, "role/ci/token-ttl", ["token_ttl": 2]).status == 400)
  }

  static let metadata: [(String, StringMap<String>?)] = [
    ("", [:]), (#"{"a":"b"}"#, ["a": "b"]), ("a=b, c = d=e", ["a": "b", "c": "d=e"]), ("eyJhIjoiYiJ9", ["a": "b"]),
    ("not json", nil), (#"{"a":1}"#, nil), ("[]", nil), ("a=b,", nil),
  ]

  @Test(arguments: metadata) func metadataTexts(text: String, texts: StringMap<String>?) {
    #expect((try? MetadataText.parse(text)) == texts)
  }

  @Test func aWrappedSecretIDReportsItsAccessor() throws {
    let mount = MountedAppRole()
    _ = try mount.prepare()
    let made = try mount.call(.update, "role/ci/secret-id")
    #expect(!made.wrappedAccessor.isEmpty)
    #expect(made.data?["secret_id_accessor"] == .string(made.wrappedAccessor))
  }

  @Test func localSecretIDsCannotChange() throws {
    let mount = MountedAppRole()
    try mount.call(.update, "role/l", ["local_secret_ids": true])
    #expect(
      try mount.call(.update, "role/l", ["local_secret_ids": true]).error
        == "local_secret_ids can only be modified during role creation")
    #expect(
      try mount.call(.update, "role/l", ["local_secret_ids": false]).error
        == "local_secret_ids can only be modified during role creation")
    #expect(try mount.call(.read, "role/l/local-secret-ids").data == ["local_secret_ids": true])
  }

  @Test func deletingTheOldNameOfARestrictionKeepsIt() throws {
    let mount = MountedAppRole()
    let secret = try mount.prepare(["secret_id_bound_cidrs": "10.0.0.0/8"])
    #expect(try mount.call(.delete, "role/ci/bound-cidr-list").status == 204)
    #expect(try mount.call(.read, "role/ci/secret-id-bound-cidrs").data == ["secret_id_bound_cidrs": ["10.0.0.0/8"]])
    #expect(try mount.login(secret, from: "127.0.0.1").status == 400)
  }

  @Test func theAliasGetsMetadataForPolicyTemplates() throws {
    let mount = MountedAppRole()
    let secret = try mount.prepare(
      ["alias_metadata": ["team": "core"]], secret: ["metadata": #"{"env":"prod","role_name":"other"}"#])
    let grant = try #require(try mount.login(secret).grant)
    #expect(grant.aliasMetadata == ["env": "prod", "role_name": "ci"])
    #expect(grant.customAliasMetadata == ["team": "core"])
  }

  @Test func renewalNeedsTheRoleAndKeepsPolicies() throws {
    let mount = MountedAppRole()
    let secret = try mount.prepare(["token_policies": "x", "token_period": "1h"])
    var login = try #require(try mount.login(secret).grant)
    login.policies = ["default", "x"]
    try mount.call(.update, "role/ci", ["token_period": "2h"])
    #expect(try mount.engine.renewLogin(login).period == .hours(2))
    try mount.call(.update, "role/ci", ["token_policies": "x,y"])
    #expect(try mount.engine.renewLogin(login).policies == ["default", "x"])
    try mount.call(.delete, "role/ci")
    #expect(throws: EngineError.invalid("role \"ci\" does not exist during renewal")) {
      try mount.engine.renewLogin(login)
    }
  }

  @Test func tidyStartsOnRequestOrWhenDue() {
    var tidying = Tidying()
    let start = Timestamp(seconds: 0)
    let begins = [
      tidying.start(now: start, isRequested: false), tidying.start(now: start + .minutes(59), isRequested: false),
      tidying.start(now: start + .minutes(60), isRequested: false),
      tidying.start(now: start + .minutes(61), isRequested: true),
    ]
    #expect(begins == [false, false, true, false])
    tidying.isRunning = false
    let begun = tidying.start(now: start + .minutes(61), isRequested: true)
    #expect(begun)
    tidying.isRunning = false
    let isDueAfterRunInFuture = tidying.start(now: start, isRequested: false)
    #expect(isDueAfterRunInFuture)
  }

  @Test func secretIDsOfAnUnknownRoleCannotBeDestroyed() throws {
    for path in ["secret-id", "secret-id-accessor"] {
      let response = try MountedAppRole().call(
        .update, "role/gone/\(path)/destroy", ["secret_id": "a", "secret_id_accessor": "a"])
      #expect(response == TestResponse(status: 404, error: "role \"gone\" does not exist"))
    }
  }

  /// The kernel trims the fields that a route marks.
  @Test(arguments: [
    "secret-id/lookup", "secret-id/destroy", "secret-id-accessor/lookup",
    "secret-id-accessor/destroy",
  ])
  func secretIDsAndAccessorsAreTrimmedAsAtTheLogin(_ path: String) throws {
    let route = try #require(try MountedAppRole().engine.match("role/ci/" + path, isList: false)).route
    #expect(route.identifierNames == [path.contains("accessor") ? "secret_id_accessor" : "secret_id"])
  }
}
