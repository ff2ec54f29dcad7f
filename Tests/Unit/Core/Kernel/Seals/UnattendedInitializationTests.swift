import EngineAPI
import GnuPGFixture
import JSONText
import Primitives
import ProgramFixture
import SecretMemory
import StaticSeal
import Testing
import Tokens

@testable import Kernel

private struct Mistake: Error {}

extension TestServer {
  fileprivate static func withStaticSeal() throws -> TestServer {
    var seals = TestServer.seals
    let key = String(repeating: "k", count: 32)
    seals.automatic = [
      NamedSeal(name: "static", seal: try StaticSeal(.init(currentKeyID: "1", currentKey: key), random: .seeded(5)))
    ]
    return try TestServer(shares: 0, seals: seals)
  }

  fileprivate func initializeItself(pgpKeys: [String] = []) throws {
    var request = InitializationRequest(
      unseal: .empty, recovery: ShareConfiguration(shares: pgpKeys.count, threshold: pgpKeys.count))
    (request.isUnattended, request.recoveryPGPKeys) = (true, pgpKeys)
    try initialize(request)
    try node.unsealer.unsealAutomatically()
  }

  fileprivate var accessors: [String] {
    get throws { try NamespaceTokens(try #require(node.state).tokens, in: .root).accessors() }
  }

  fileprivate func configure(_ apply: (String) throws -> Void) throws {
    try node.initializer.configureFirst(try #require(node.state)) {
      try apply($0.withBytes { String(decoding: $0, as: UTF8.self) })
    }
  }

  /// Whether these shares approve an operation.
  fileprivate func approves(_ shares: [String]) throws -> Bool {
    try KeyAuthority(node.sealStore, state: try #require(node.state))
      .approves(shares.map { SecretBytes(copying: Hex.decode($0) ?? []) })
  }
}

@Suite struct UnattendedInitializationTests {
  @Test func rootTokenExistsOnlyDuringTheFirstConfiguration() throws {
    let server = try TestServer.withStaticSeal()
    try server.initializeItself()
    #expect(try server.root.isEmpty && server.accessors.isEmpty && server.node.initializer.awaitsFirstConfiguration)
    try server.configure {
      #expect(server.send(.read, "auth/token/lookup-self", token: $0).data["policies"] == ["root"])
    }
    #expect(try server.accessors.isEmpty && !server.node.initializer.awaitsFirstConfiguration)
    try server.configure { _ in Issue.record("got a second root token") }
  }

  @Test func failureRevokesTheTokenAndLeavesTheConfigurationDue() throws {
    let server = try TestServer.withStaticSeal()
    try server.initializeItself()
    #expect(throws: Mistake.self) { try server.configure { _ in throw Mistake() } }
    #expect(try server.accessors.isEmpty && server.node.initializer.awaitsFirstConfiguration)
  }

  @Test func nodeThatPeopleInitialisedNeverIssuesTheToken() throws {
    try TestServer().configure { _ in Issue.record("got a root token") }
  }

  @Test func crashAtAnyCommitLeavesNoTokenAndCanBeContinued() throws {
    for commits in 0..<100 {
      let server = try TestServer.withStaticSeal()
      func start() throws {
        if try server.node.isInitialized {
          try server.node.unsealer.unsealAutomatically()
        } else {
          try server.initializeItself()
        }
        #expect(try server.accessors.isEmpty)
        try server.configure { token in
          let response = server.send(.update, "sys/policies/acl/admin", ##"{"policy":"# none"}"##, token: token)
          if response.status != 204 { throw Mistake() }
        }
      }
      server.disk.failAfter(commits: commits)
      if (try? start()) != nil { return #expect(commits > 5) }
      try server.replaceNode()
      server.disk.failAfter(commits: nil)
      try start()
      #expect(try server.accessors.isEmpty && !server.node.initializer.awaitsFirstConfiguration)
      #expect(try server.node.state?.rootNamespace.policies.policy("admin") != nil)
    }
    Issue.record("never finished")
  }

  @Test(.enabled(if: isInstalled("gpg-agent"), "gpg-agent is missing"))
  func recoveryKeysAreKeptForTheirPGPKeys() throws {
    let (gnuPG, server) = (GnuPG(), try TestServer.withStaticSeal())
    try server.initializeItself(pgpKeys: [gnuPG.makeKey("ann@example.com"), gnuPG.makeKey("ben@example.com")])
    let state = try #require(server.node.state)
    let backup = try #require(try state.shareBackup(.recovery))
    #expect(try server.approves(backup.entries.map { try gnuPG.decrypt($0.message) }))
    #expect(try server.node.sealStatus().warnings.isEmpty)
  }

  @Test func recoveryKeysThatNobodyWouldGetAreRefused() throws {
    var request = InitializationRequest(unseal: .empty, recovery: ShareConfiguration(shares: 1, threshold: 1))
    request.isUnattended = true
    #expect(throws: EngineError.self) { try TestServer.withStaticSeal().initialize(request) }
  }
}

@Suite struct LaterRecoveryKeyTests {
  private static let threeShares = #"{"secret_shares":3,"secret_threshold":2}"#
  private let server: TestServer

  init() throws {
    server = try TestServer.withStaticSeal()
    try server.initialize(recovery: .empty)
    try server.node.unsealer.unsealAutomatically()
  }

  @Test func keysApproveButCannotDecrypt() throws {
    #expect(try server.node.sealStatus().warnings == [RecoveryKeyCreation.missingRecoveryKeys])
    let response = server.send(.update, "sys/recovery-keys", Self.threeShares)
    let keys = try #require(response.data["keys"]?.arrayValue).compactMap(\.stringValue)
    #expect(try server.approves(Array(keys.suffix(2))) && !server.approves([keys[0]]))
    #expect(try server.node.sealStatus().warnings.isEmpty)
    #expect(try server.node.sealStore.configuration()?.value.keySets == [])
    #expect(server.send(.update, "sys/recovery-keys", Self.threeShares).errors?.first?.contains("already") == true)
    #expect(try server.approves(Array(keys.prefix(2))))
  }

  @Test func needSudo() throws {
    try server.policy("plain", #"path "sys/recovery-keys" { capabilities = ["update"] }"#)
    try server.policy("admin", #"path "sys/recovery-keys" { capabilities = ["update", "sudo"] }"#)
    #expect(
      server.send(.update, "sys/recovery-keys", Self.threeShares, token: try server.token(["plain"])).status == 403)
    #expect(
      server.send(.update, "sys/recovery-keys", Self.threeShares, token: try server.token(["admin"])).status == 200)
  }

  @Test(arguments: [
    "{}", #"{"secret_shares":2,"secret_threshold":3}"#,
    #"{"secret_shares":1,"secret_threshold":1,"pgp_keys":["AAAA"]}"#,
  ])
  func badInputChangesNothing(body: String) throws {
    #expect(server.send(.update, "sys/recovery-keys", body).status == 400)
    #expect(try server.node.sealStatus().shares == .empty)
  }

  @Test(.enabled(if: isInstalled("gpg-agent"), "gpg-agent is missing"))
  func keysCanBeEncrypted() throws {
    let gnuPG = GnuPG()
    let body = #"{"secret_shares":1,"secret_threshold":1,"pgp_keys":["\#(try gnuPG.makeKey("ann@example.com"))"]}"#
    let message = try #require(server.send(.update, "sys/recovery-keys", body).data["keys"]?.arrayValue?.first)
    #expect(try server.approves([gnuPG.decrypt(Hex.decode(message.stringValue ?? "") ?? [])]))
    #expect(server.send(.read, "sys/rekey/recovery-key-backup").text.contains(message.stringValue ?? "?"))
  }

  @Test func holdersOfUnsealKeysCannotBeBypassed() throws {
    let response = try TestServer().send(.update, "sys/recovery-keys", Self.threeShares)
    #expect(response.errors == ["this node has unseal keys, so it cannot get recovery keys"])
  }
}
