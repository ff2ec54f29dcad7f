import EngineAPI
import EngineFixture
import JSONText
import Primitives
import SSHKeys
import Testing

@testable import SSHEngine

extension TestResponse {
  /// The certificate. Its signature must be valid.
  func certificate() throws -> SSHCertificate {
    #expect(status == 200, "\(error)")
    let signed = try SignedCertificate(line: text("signed_key"))
    #expect(try signed.hasValidSignature())
    return signed.certificate
  }
}

/// The caller of a request.
struct Caller: Sendable {
  var displayName = "token-mona"
  var entityID = ""
  var identity: StringMap<String> = [:]

  static let root = Caller()
  static func entity(_ identity: StringMap<String>) -> Caller { Caller(entityID: "e1", identity: identity) }
}

typealias MountedSSH = MountedFixture<SSHMount>

extension MountedSSH {
  convenience init() {
    self.init("ssh/", defaultTTL: .hours(1), maxTTL: .hours(10)) { SSHMount(context: $0) }
  }

  /// A mount with an authority and a role that allows user certificates for all users.
  static func withRole(_ name: String, _ fields: JSONObject) throws -> MountedSSH {
    let ssh = MountedSSH()
    #expect(try ssh.write("config/ca", ["key_type": "ssh-ed25519"]).status == 200)
    try ssh.role(name, fields)
    return ssh
  }

  func role(_ name: String, _ fields: JSONObject) throws {
    var fields = fields
    if fields["key_type"] == nil { fields["key_type"] = "ca" }
    let response = try write("roles/" + name, fields)
    #expect(response.status == 204, "\(response.error)")
  }

  @discardableResult
  func write(_ path: String, _ fields: JSONObject = [:], _ caller: Caller = .root) throws -> TestResponse {
    let principal = Principal(
      displayName: caller.displayName, accessor: "a", policies: ["p"], entityID: caller.entityID, type: .service,
      metadata: [:], cubbyholeID: "c", clientID: "i", isRoot: false, expires: nil)
    return try call(.update, path, fields, principal: principal) { caller.identity[$0] }
  }
  func read(_ path: String) throws -> TestResponse { try call(.read, path) }

  func sign(_ role: String, _ fields: JSONObject = [:], _ caller: Caller = .root) throws -> TestResponse {
    var fields = fields
    if fields["public_key"] == nil { fields["public_key"] = .string(Self.publicKey) }
    return try write("sign/" + role, fields, caller)
  }

  static var publicKey: String {
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKxaIjhnS5fC7wf+PVmtZytYLUV4/7Nom8h/EAU2XBUW mona@laptop"
  }
}
