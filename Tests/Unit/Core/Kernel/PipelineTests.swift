import EngineAPI
import JSONText
import Primitives
import Testing

@testable import Kernel

struct PipelineTests {
  private static let denied = "1 error occurred:\n\t* permission denied\n\n"
  private static let invalidToken = "2 errors occurred:\n\t* permission denied\n\t* invalid token\n\n"
  private static let unsupportedPath = "1 error occurred:\n\t* unsupported path\n\n"
  private static let unsupportedOperation = "1 error occurred:\n\t* unsupported operation\n\n"

  // MARK: The order of checks

  @Test(arguments: ["sys/mounts", "sys/nonsense", "nowhere/a", "secret/a"])
  func errorsWithoutATokenDoNotRevealThePath(path: String) throws {
    let server = try TestServer()
    server.enable("secret", "kv")
    let none = server.send(.read, path, token: "")
    #expect(none.status == 403)
    #expect(none.errors == ["permission denied"])
    let wrong = server.send(.read, path, token: "hvs.CAESIwrong")
    #expect(wrong.status == 403)
    #expect(wrong.errors == [Self.invalidToken])
    let weak = server.send(.read, path, token: try server.token(["none"]))
    #expect(weak.status == 403)
    #expect(weak.errors == [Self.denied])
  }

  @Test func rootSeesPathErrors() throws {
    let server = try TestServer()
    let mount = server.send(.read, "nowhere/a")
    #expect(mount.status == 404)
    #expect(mount.errors == ["no handler for route \"nowhere/a\". route entry not found."])
    let path = server.send(.read, "sys/nonsense")
    #expect(path.status == 404)
    #expect(path.errors == [Self.unsupportedPath])
    let operation = server.send(.delete, "sys/mounts")
    #expect(operation.status == 405)
    #expect(operation.errors == [Self.unsupportedOperation])
  }

  @Test func writesWithATrailingSlashAreRefusedFirst() throws {
    let server = try TestServer()
    server.enable("secret", "kv")
    for path in ["secret/a/", "nowhere/a/"] {
      let response = server.send(.update, path, #"{"a":1}"#, token: "")
      #expect(response.status == 400)
      #expect(response.errors == ["cannot write to a path ending in '/'"])
    }
    #expect(server.send(.update, "sys/mounts/secret/tune", #"{"trim_request_trailing_slashes":true}"#).status == 204)
    #expect(server.send(.update, "secret/a/", #"{"a":1}"#).status == 204)
    #expect(server.send(.read, "secret/a").data["a"] == 1)
  }

  @Test func controlCharactersInPathsAreRefused() throws {
    let server = try TestServer()
    for path in ["secret/\u{1}", "secret/a\n", "\u{7F}/b"] {
      #expect(server.send(.read, path).status == 400)
    }
  }

  @Test func sealedNodeRevealsNothing() throws {
    let server = try TestServer()
    try server.replaceNode()
    for path in ["sys/mounts", "secret/a", "nowhere/a", "sys/nonsense"] {
      let response = server.send(.read, path, token: "wrong")
      #expect(response.status == 503)
      #expect(response.errors == ["Vault is sealed"])
    }
    #expect(server.send(.read, "sys/init", token: "").json["initialized"] == true)
  }

  // MARK: Policies

  @Test func existenceDistinguishesCreateFromUpdate() throws {
    let server = try TestServer()
    server.enable("secret", "kv")
    try server.policy("creator", #"path "secret/*" { capabilities = ["create"] }"#)
    try server.policy("updater", #"path "secret/*" { capabilities = ["update"] }"#)
    let creator = try server.token(["creator"])
    let updater = try server.token(["updater"])
    #expect(server.send(.update, "secret/a", #"{"v":1}"#, token: updater).status == 403)
    #expect(server.send(.update, "secret/a", #"{"v":2}"#, token: creator).status == 204)
    #expect(server.send(.update, "secret/a", #"{"v":3}"#, token: creator).status == 403)
    #expect(server.send(.update, "secret/a", #"{"v":4}"#, token: updater).status == 204)
    #expect(server.send(.read, "secret/a").data["v"] == 4)
  }

  @Test func policyChangesApplyImmediately() throws {
    let server = try TestServer()
    server.enable("secret", "kv")
    server.send(.update, "secret/a", #"{"v":1}"#)
    let token = try server.token(["reader"])
    #expect(server.send(.read, "secret/a", token: token).status == 403)
    for _ in 0..<2 {
      try server.policy("reader", #"path "secret/a" { capabilities = ["read"] }"#)
      #expect(server.send(.read, "secret/a", token: token).status == 200)
      try server.policy("reader", #"path "secret/b" { capabilities = ["read"] }"#)
      #expect(server.send(.read, "secret/a", token: token).status == 403)
      try server.policy("reader", #"path "secret/+" { capabilities = ["read"] }"#)
      #expect(server.send(.read, "secret/a", token: token).status == 200)
      #expect(server.send(.delete, "sys/policies/acl/reader").status == 204)
      #expect(server.send(.read, "secret/a", token: token).status == 403)
    }
  }

  @Test func routesThatNeedSudoAreDeniedWithoutIt() throws {
    let server = try TestServer()
    try server.policy("weak", #"path "sys/audit" { capabilities = ["read"] }"#)
    try server.policy("strong", #"path "sys/audit" { capabilities = ["read", "sudo"] }"#)
    #expect(server.send(.read, "sys/audit", token: try server.token(["weak"])).errors == [Self.denied])
    #expect(server.send(.read, "sys/audit", token: try server.token(["strong"])).status == 200)
  }

  // MARK: Uses

  @Test func deniedRequestsCountAsUses() throws {
    let server = try TestServer()
    server.enable("secret", "kv")
    server.send(.update, "secret/a", #"{"v":1}"#)
    try server.policy("reader", #"path "secret/a" { capabilities = ["read"] }"#)
    let token = try server.token(["reader"], uses: 3)
    let accessors = server.send(.list, "auth/token/accessors").data["keys"]?.arrayValue?.count
    #expect(server.send(.read, "secret/b", token: token).errors == [Self.denied])
    #expect(server.send(.read, "nowhere/b", token: token).errors == [Self.denied])
    #expect(server.send(.read, "secret/a", token: token).status == 200)
    #expect(server.send(.read, "secret/a", token: token).errors == [Self.invalidToken])
    try server.restart()
    #expect(server.send(.read, "secret/a", token: token).errors == [Self.invalidToken])
    #expect(accessors == 2)
  }

  @Test func remainingUsesSurviveARestart() throws {
    let server = try TestServer()
    try server.policy("reader", #"path "cubbyhole/*" { capabilities = ["read"] }"#)
    let token = try server.token(["reader"], uses: 2)
    #expect(server.send(.read, "cubbyhole/a", token: token).status == 404)
    try server.restart()
    #expect(server.send(.read, "cubbyhole/a", token: token).status == 404)
    try server.restart()
    #expect(server.send(.read, "cubbyhole/a", token: token).errors == [Self.invalidToken])
  }

  // MARK: Audit

  @Test func requestsThatCannotBeAuditedAreNotPerformed() throws {
    let server = try TestServer()
    server.enable("secret", "kv")
    server.send(.update, "secret/a", #"{"v":"old"}"#)
    #expect(server.send(.update, "sys/audit/tape", #"{"type":"tape"}"#).status == 204)

    server.auditDevice.failAfter(writes: 0)
    let commits = server.disk.commits
    #expect(server.send(.update, "secret/a", #"{"v":"new"}"#).status == 500)
    #expect(server.send(.delete, "secret/a").status == 500)
    let read = server.send(.read, "secret/a")
    #expect(read.status == 500)
    #expect(!read.text.contains("old"))
    #expect(server.disk.commits == commits)
    // Unaudited requests still work.
    #expect(server.send(.read, "sys/seal-status", token: "").status == 200)

    server.auditDevice.failAfter(writes: nil)
    #expect(server.send(.read, "secret/a").data["v"] == "old")
  }

  @Test func responsesThatCannotBeAuditedAreNotSent() throws {
    let server = try TestServer()
    server.enable("secret", "kv")
    server.send(.update, "secret/a", #"{"v":"treasure"}"#)
    server.send(.update, "sys/audit/tape", #"{"type":"tape"}"#)
    // A request that changes nothing is recorded together with its response, in one write. Other requests are recorded
    // before they are performed.
    for (path, writes) in [("secret/a", 0), ("auth/token/lookup-self", 0), ("sys/mounts", 1)] {
      server.auditDevice.failAfter(writes: writes)
      let response = server.send(.read, path)
      #expect(response.status == 500)
      #expect(response.errors == ["internal error"])
    }
  }

  @Test func deniedRequestsAreAuditedWithoutValues() throws {
    let server = try TestServer()
    server.enable("secret", "kv")
    server.send(.update, "sys/audit/tape", #"{"type":"tape"}"#)
    let weak = try server.token(["none"])
    let before = server.auditDevice.entries.count
    server.send(.update, "secret/a", #"{"v":"treasure"}"#, token: weak)
    let entries = server.auditDevice.entries.dropFirst(before)
    #expect(entries.compactMap { $0["type"]?.stringValue } == ["request", "response"])
    #expect(entries.allSatisfy { $0["error"]?.stringValue?.contains("permission denied") == true })
    #expect(!server.auditDevice.text.contains("treasure"))
    #expect(!server.auditDevice.text.contains(weak))
    #expect(!server.auditDevice.text.contains(server.root))
  }

  // MARK: Responses

  @Test func responsesAreWrappedUnlessEmpty() throws {
    let server = try TestServer()
    server.enable("secret", "kv")
    let write = server.send(.update, "secret/a", #"{"v":1}"#, wrap: .minutes(5))
    #expect(write.status == 204)
    #expect(write.text.isEmpty)
    let absent = server.send(.read, "secret/b", wrap: .minutes(5))
    #expect(absent.status == 404)
    #expect(absent.json["wrap_info"] == nil)

    let wrapped = server.send(.read, "secret/a", wrap: .minutes(5))
    #expect(wrapped.data == .null)
    #expect(wrapped.json["wrap_info"]?["ttl"] == 300)
    #expect(wrapped.json["wrap_info"]?["creation_path"] == "secret/a")
    let token = try #require(wrapped.json["wrap_info"]?["token"]?.stringValue)
    #expect(server.send(.update, "sys/wrapping/unwrap", token: token).data["v"] == 1)
    #expect(server.send(.update, "sys/wrapping/unwrap", token: token).status == 400)

    // The denied request consumed the token's only use.
    let other = server.send(.read, "secret/a", wrap: .minutes(5))
    let otherToken = try #require(other.json["wrap_info"]?["token"]?.stringValue)
    #expect(server.send(.read, "secret/a", token: otherToken).status == 403)
    #expect(server.send(.update, "sys/wrapping/unwrap", token: otherToken).status == 400)

    let late = server.send(.read, "secret/a", wrap: .minutes(5))
    let lateToken = try #require(late.json["wrap_info"]?["token"]?.stringValue)
    server.clock.advance(.minutes(6))
    #expect(server.send(.update, "sys/wrapping/unwrap", token: lateToken).status == 400)
  }

  @Test func oldRoutesRepeatTheirDataAtTheTopLevel() throws {
    let server = try TestServer()
    let mounts = server.send(.read, "sys/mounts").json
    #expect(mounts["sys/"]?["type"] == "system")
    #expect(mounts["sys/"] == mounts["data"]?["sys/"])
    server.enable("secret", "kv")
    server.send(.update, "secret/a", #"{"lease_id":"mine","other":"x"}"#)
    let secret = server.send(.read, "secret/a").json
    #expect(secret["other"] == nil)
    #expect(secret["lease_id"] == "")
  }

  @Test func unknownFieldsCauseWarnings() throws {
    let server = try TestServer()
    let body = #"{"policies":["none"],"zeal":1,"ardour":2}"#
    let token = server.send(.update, "auth/token/create", body)
    #expect(token.warnings?.contains("Endpoint ignored these unrecognized parameters: [ardour zeal]") == true)
    #expect(!token.text.contains("Endpoint replaced"))
    // A response without a body cannot contain warnings.
    let kv = server.send(.update, "sys/mounts/secret", #"{"type":"kv","zeal":1}"#)
    #expect(kv.status == 204)
    #expect(kv.text.isEmpty)
    // In KV, the fields are the secret.
    #expect(server.send(.update, "secret/a", #"{"zeal":1}"#).status == 204)
    #expect(server.send(.read, "secret/a").warnings == nil)
  }
}
