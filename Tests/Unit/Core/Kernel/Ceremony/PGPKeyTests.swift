import EngineAPI
import GnuPGFixture
import JSONText
import Primitives
import ProgramFixture
import SecretMemory
import Testing

@testable import Kernel

/// Keys and tokens that only a real `gpg` can read.
@Suite(.enabled(if: isInstalled("gpg-agent"), "gpg-agent is missing"))
struct PGPKeyTests {
  private let gnuPG: GnuPG
  private let ann: String
  private let ben: String

  init() throws {
    gnuPG = GnuPG()
    ann = try gnuPG.makeKey("ann@example.com")
    ben = try gnuPG.makeKey("ben@example.com")
  }

  private func decrypt(_ message: JSONValue?) throws -> String {
    try gnuPG.decrypt(try Base64.decode(try #require(message?.stringValue)))
  }

  private func body(_ fields: JSONObject) -> String { JSONText(fields).string }

  /// An initialised and unsealed server with two unseal keys.
  private func server() throws -> (server: TestServer, keys: [String], root: String) {
    let server = try TestServer(shares: 0)
    let response = server.send(
      .update, "sys/init",
      body([
        "secret_shares": 2, "secret_threshold": 2, "pgp_keys": .strings([ann, ben]),
        "root_token_pgp_key": .string(ben),
      ]), token: "")
    #expect(response.status == 200, "\(response.text)")
    let messages = response.json["keys_base64"]?.arrayValue ?? []
    let first = try Base64.decode(try #require(messages.first?.stringValue))
    #expect(response.json["keys"]?.arrayValue?.first?.stringValue == Hex.encode(first))
    let keys = try messages.map(decrypt)
    for key in keys {
      #expect(server.send(.update, "sys/unseal", body(["key": .string(key)]), token: "").status == 200)
    }
    return (server, keys, try decrypt(response.json["root_token"]))
  }

  @Test func initEncryptsKeysAndRootToken() throws {
    let (server, keys, root) = try server()
    #expect(keys.allSatisfy { $0.utf8.count == 66 })
    #expect(server.send(.read, "auth/token/lookup-self", token: root).data["policies"] == ["root"])
  }

  @Test func badKeysInitialiseNothing() throws {
    let server = try TestServer(shares: 0)
    func message(_ fields: JSONObject) -> String? {
      var request: JSONObject = ["secret_shares": 1, "secret_threshold": 1]
      for field in fields.members { request[field.name] = field.value }
      let response = server.send(.update, "sys/init", body(request), token: "")
      #expect(response.status == 400)
      return response.errors?.first
    }
    #expect(message(["pgp_keys": .strings([ann, ben])]) == "incorrect number of PGP keys")
    #expect(message(["pgp_keys": ["keybase:ann"]])?.contains("keybase.io are not supported") == true)
    #expect(message(["root_token_pgp_key": "/etc/ann.asc"])?.contains("illegal base64 data") == true)
    #expect(server.send(.read, "sys/init", token: "").json["initialized"] == false)
  }

  @Test(arguments: [false, true])
  func rekeyEncryptsAndStoresTheNewKeys(verified: Bool) throws {
    let (server, keys, root) = try server()
    func send(_ operation: EngineAPI.Operation, _ path: String, _ fields: JSONObject = [:]) -> TestResponse {
      server.send(operation, "sys/rekey/\(path)", fields.isEmpty ? "" : body(fields), token: root)
    }
    var request: JSONObject = ["secret_shares": 2, "secret_threshold": 2, "backup": true]
    #expect(send(.update, "init", request).status == 400, "a backup needs PGP keys")
    request["pgp_keys"] = .strings([ben, ben])
    request["require_verification"] = .bool(verified)
    let state = send(.update, "init", request).json
    let fingerprint = try #require(state["pgp_fingerprints"]?.arrayValue?.first?.stringValue)
    #expect(state["pgp_fingerprints"] == .strings([fingerprint, fingerprint]))
    #expect(state["backup"] == true)
    #expect(send(.read, "backup").errors == ["no backed-up keys found"])
    var last = state
    for key in keys { last = send(.update, "update", ["key": .string(key), "nonce": state["nonce"] ?? .null]).json }
    #expect(last["complete"] == true)
    #expect(last["pgp_fingerprints"] == .strings([fingerprint, fingerprint]))

    let backup = send(.read, "backup").json
    #expect(backup["keys"]?[fingerprint] == last["keys"])
    #expect(backup["keys_base64"]?[fingerprint] == last["keys_base64"])
    #expect(backup["nonce"] == state["nonce"])
    let newKeys = try (last["keys_base64"]?.arrayValue ?? []).map(decrypt)
    if verified {
      for key in newKeys {
        last =
          send(.update, "verify", ["key": .string(key), "nonce": last["verification_nonce"] ?? last["nonce"] ?? .null])
          .json
      }
      #expect(last["complete"] == true)
    }
    #expect(send(.delete, "backup").status == 204)
    #expect(send(.read, "backup").status == 400)

    server.node.lifecycle.seal()
    for key in newKeys { _ = server.send(.update, "sys/unseal", body(["key": .string(key)]), token: "") }
    #expect(!server.node.isSealed)
  }

  @Test func generatedRootTokenIsEncrypted() throws {
    let (server, keys, root) = try server()
    func send(_ path: String, _ fields: JSONObject) -> TestResponse {
      server.send(.update, "sys/generate-root/\(path)", body(fields), token: root)
    }
    #expect(send("attempt", ["pgp_key": "aGVsbG8="]).errors?.first?.hasPrefix("error parsing PGP key: ") == true)
    let state = send("attempt", ["pgp_key": .string(ann)]).json
    #expect(state["otp"] == "")
    #expect(state["pgp_fingerprint"]?.stringValue?.utf8.count == 40)
    var last = state
    for key in keys { last = send("update", ["key": .string(key), "nonce": state["nonce"] ?? .null]).json }
    #expect(last["pgp_fingerprint"] == state["pgp_fingerprint"])
    let token = try decrypt(last["encoded_token"])
    #expect(server.send(.read, "auth/token/lookup-self", token: token).data["policies"] == ["root"])
  }
}
