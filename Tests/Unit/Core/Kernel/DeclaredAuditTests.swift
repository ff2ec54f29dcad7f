import EngineAPI
import Primitives
import ServerProblems
import Testing

@testable import Kernel

private func declared(_ path: String, _ options: StringMap<String> = [:]) -> AuditTableEntry {
  AuditTableEntry(path: path, type: "tape", description: "", local: false, options: options, isDeclared: true)
}

private func paths(_ server: TestServer) throws -> [String] {
  try #require(server.node.state).audit.all.map(\.path)
}

@Test func configurationAddsAndRemovesDevices() throws {
  let server = try TestServer()
  try server.node.lifecycle.declare(auditDevices: [declared("a/"), declared("b/")])
  #expect(try paths(server) == ["a/", "b/"])
  let audit = try #require(server.node.state).audit
  let hash = audit.hash("b/", input: "x")
  try server.node.lifecycle.declare(auditDevices: [declared("b/"), declared("c/")])
  #expect(try paths(server) == ["b/", "c/"])
  // An unchanged device keeps its key.
  #expect(audit.hash("b/", input: "x") == hash)
  // So does a changed one.
  try server.node.lifecycle.declare(auditDevices: [declared("b/", ["log_raw": "true"]), declared("c/")])
  #expect(audit.all.first == declared("b/", ["log_raw": "true"]) && audit.hash("b/", input: "x") == hash)
}

@Test func apiAndConfigurationDoNotChangeEachOthersDevices() throws {
  let server = try TestServer()
  let audit = try #require(server.node.state).audit
  let other = AuditTableEntry(path: "api/", type: "tape", description: "", local: false, options: [:])
  try audit.enable(other)
  try server.node.lifecycle.declare(auditDevices: [declared("api/"), declared("own/")])
  #expect(audit.all == [other, declared("own/")])
  #expect(throws: EngineError.self) { try audit.disable("own/") }
  try server.node.lifecycle.declare(auditDevices: [])
  #expect(audit.all == [other])
  try audit.disable("api/")
  #expect(audit.all.isEmpty)
}

@Test func invalidDeclarationDoesNotAffectOthers() throws {
  let server = try TestServer()
  let bad = AuditTableEntry(path: "bad/", type: "none", description: "", local: false, options: [:], isDeclared: true)
  #expect(throws: EngineError.self) { try server.node.lifecycle.declare(auditDevices: [bad, declared("good/")]) }
  #expect(try paths(server) == ["good/"])
}

/// A node must not process requests if it cannot enable a declared audit device.
@Test func declarationsAreAppliedWhenUnsealing() throws {
  let server = try TestServer()
  server.node.lifecycle.seal()
  try server.node.lifecycle.declare(auditDevices: [declared("a/")])
  try server.unseal()
  #expect(try paths(server) == ["a/"])
  server.node.lifecycle.seal()
  let bad = AuditTableEntry(path: "bad/", type: "none", description: "", local: false, options: [:], isDeclared: true)
  try server.node.lifecycle.declare(auditDevices: [declared("a/"), bad])
  #expect(throws: (any Error).self) { try server.unseal() }
  #expect(server.node.state == nil)
}

/// Earlier releases have stored such devices.
@Test func aStoredOptionWithoutEffectIsOnlyAProblem() throws {
  let server = try TestServer()
  let stored = declared("a/", ["chain": "true"])
  try #require(server.node.state).audit.enable(stored)
  server.node.lifecycle.seal()
  let edited = declared("a/", ["chain": "true", "elide_list_responses": "true"])
  try server.node.lifecycle.declare(auditDevices: [edited])
  try server.unseal()
  #expect(server.node.state?.audit.all == [edited])
  server.node.examineCluster()
  #expect(server.node.sharedProblems.contains { $0.id == "restriction_ineffective:sys/audit/a/chain" })
  try server.node.lifecycle.declare(auditDevices: [declared("a/")])
  server.node.examineCluster()
  #expect(!server.node.sharedProblems.contains { $0.kind == .restrictionIneffective })
}
