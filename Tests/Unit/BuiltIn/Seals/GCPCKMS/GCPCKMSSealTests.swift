import CloudCredentials
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import SealAPI
import SealEnvelope
import SecretMemory
import Testing

@testable import GCPCKMSSeal

private let rootKey = SecretBytes(copying: RandomSource.seeded(1).bytes(32))
private let key = "projects/p/locations/europe-west3/keyRings/r%2F..%2Fs/cryptoKeys/k"

/// A service whose ciphertexts are the plaintexts.
private func emulation(version: Locked<Int>) -> ScriptedHTTPClient {
  ScriptedHTTPClient { (request: OutboundRequest) throws(HTTPClientError) in
    if request.url.hasPrefix("http://machine.test/") { return .json(#"{"access_token":"t","expires_in":3600}"#) }
    let fields = (try? JSONParser.parse(request.body ?? [])) ?? .null
    guard request.headers.contains(where: { $0.name == "Authorization" && $0.value == "Bearer t" }) else {
      return .json(#"{"error":{"message":"no token"}}"#, status: 401)
    }
    let name = "\(key)/cryptoKeyVersions/\(version.withLock { $0 })"
    switch request.url {
    case "http://kms.test/v1/\(key):encrypt":
      return .json(JSONText(["name": .string(name), "ciphertext": fields["plaintext"] ?? .null] as JSONObject).string)
    case "http://kms.test/v1/\(key):decrypt":
      return .json(JSONText(["plaintext": fields["ciphertext"] ?? .null] as JSONObject).string)
    default: return .json(#"{"error":{"message":"no such key"}}"#, status: 404)
    }
  }
}

private func seal(_ http: any HTTPClient, keyRing: String = "r/../s") -> GCPCKMSSeal {
  let tokens = AccessTokens.google(
    metadata: "http://machine.test", http: http, clock: WallClock { Timestamp(seconds: 0) })
  return GCPCKMSSeal(
    service: CloudKeyService("Google Cloud KMS", tokens: tokens, http: http), endpoint: "http://kms.test",
    keyName: GCPCKMSSeal.KeyName(project: "p", region: "europe-west3", keyRing: keyRing, key: "k"), random: .seeded(2))
}

@Suite struct GCPCKMSSealTests {
  @Test func wrapsWithDataKeysOnly() throws {
    let http = emulation(version: Locked(1))
    let sealed = try seal(http).wrap(rootKey)
    #expect(seal(http).recognizes(sealed))
    #expect(try seal(http).unwrap(sealed) == rootKey)
    let sent = try #require(http.requests.first { $0.url.hasSuffix(":encrypt") }?.body)
    let plaintext = try Base64.decode(try #require(try JSONParser.parse(sent)["plaintext"]?.stringValue))
    #expect(plaintext.count == 32 && SecretBytes(copying: plaintext) != rootKey)
  }

  @Test func newVersionWrapsAgain() throws {
    let version = Locked(1)
    let seal = seal(emulation(version: version))
    let sealed = try seal.wrap(rootKey)
    #expect(!seal.isRewrapDue(sealed))
    version.withLock { $0 = 2 }
    try seal.check()
    #expect(seal.isRewrapDue(sealed))
  }

  @Test func failuresThatPassAreRepeated() throws {
    let (service, count) = (emulation(version: Locked(1)), Locked(0))
    let http = ScriptedHTTPClient { (request: OutboundRequest) throws(HTTPClientError) in
      count.withLock { $0 += 1 }
      return count.withLock { $0 % 2 == 1 } ? .json("", status: 503) : try service.send(request)
    }
    try seal(http).check()
    #expect(http.requests.count == 4)
  }

  @Test func errorsSayWhetherToTryAgain() {
    let missing = seal(emulation(version: Locked(1)), keyRing: "other")
    #expect(throws: SealError.refused("Google Cloud KMS refused the request: status 404: no such key")) {
      try missing.check()
    }
    let unreachable = seal(UnavailableHTTPClient())
    #expect { try unreachable.check() } throws: { error in
      if case .unavailable? = error as? SealError { true } else { false }
    }
  }
}
