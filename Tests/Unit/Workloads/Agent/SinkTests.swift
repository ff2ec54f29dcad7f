import Cryptography
import EngineFixture
import FolderFixture
import JSONText
import Primitives
import SecretMemory
import ServerLogging
import Testing

@testable import Agent

@Suite struct SinkTests {
  private let folder = TemporaryFolder()

  private func writer(_ sink: SinkConfiguration, _ server: ScriptedServer = ScriptedServer([:])) throws -> SinkWriter {
    SinkWriter(
      [sink], server: try server.access, variables: [:], log: LogSink.silent.logger("test"), random: .seeded(1))
  }

  private let token = AgentToken(value: .token(SecretBytes("hvs.token")), previousEnd: nil)

  @Test func writesTheTokenAloneWithItsMode() throws {
    var sink = SinkConfiguration(path: folder["token"])
    sink.mode = 0o600
    #expect(try writer(sink).write(token))
    #expect(folder.read("token") == "hvs.token")
    #expect(folder.mode("token") == 0o600)
  }

  @Test func saysBeforeTheStartWhereItCannotWrite() throws {
    let problem = try writer(SinkConfiguration(path: folder["nowhere/token"])).check() ?? ""
    #expect(problem.hasPrefix("error creating file sink: error during write check: error opening temp file in dir "))
    #expect(problem.hasSuffix(": no such file or directory"))
  }

  @Test func wrapsTheToken() throws {
    let server = ScriptedServer([
      "PUT /v1/sys/wrapping/wrap": { request in
        #expect(request.header("X-Vault-Wrap-TTL") == "5m0s")
        #expect(request.json["token"] == "hvs.token")
        return .json(#"{"wrap_info":{"token":"w","accessor":"a","ttl":300,"creation_time":"t","creation_path":"p"}}"#)
      }
    ])
    var sink = SinkConfiguration(path: folder["token"])
    sink.wrapTTL = .minutes(5)
    #expect(try writer(sink, server).write(token))
    #expect(
      folder.read("token")
        == #"{"token":"w","accessor":"a","ttl":300,"creation_time":"t","creation_path":"p","wrapped_accessor":""}"#)
  }

  @Test(arguments: [true, false]) func encryptsForAReader(_ derivesKey: Bool) throws {
    let reader = try KeyAgreement(privateKey: SecretBytes(copying: [UInt8](repeating: 7, count: 32)))
    folder.write("reader", #"{"curve25519_public_key":"\#(Base64.encode(reader.publicKey))"}"#)
    var sink = SinkConfiguration(path: folder["token"])
    sink.encryption = SinkEncryption(
      publicKeyFile: folder["reader"], derivesKey: derivesKey, additionalData: "shop")
    #expect(try writer(sink).write(token))

    let envelope = try JSONParser.parse(folder.read("token") ?? "")
    func field(_ name: String) throws -> [UInt8] { try Base64.decode(envelope[name]?.stringValue ?? "") }
    let agent = try field("curve25519_public_key")
    var key = try reader.sharedSecret(with: agent)
    if derivesKey {
      let keys = [agent, reader.publicKey].sorted { $0.lexicographicallyPrecedes($1) }
      key = HKDF.derive(from: key, salt: keys[0], info: keys[1], count: 32)
    }
    let plaintext = try AESGCM(key: key).open(
      try field("encrypted_payload"), nonce: try field("nonce"), associatedData: Array("shop".utf8))
    #expect(plaintext == Array("hvs.token".utf8))
  }
}
