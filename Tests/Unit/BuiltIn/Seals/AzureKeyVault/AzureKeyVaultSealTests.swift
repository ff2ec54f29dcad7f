import CloudCredentials
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import SealAPI
import SealEnvelope
import SecretMemory
import Testing

@testable import AzureKeyVaultSeal

private let rootKey = SecretBytes(copying: RandomSource.seeded(1).bytes(32))
private let key = "https://keys.test/keys/coffer"

/// A key vault that returns what it gets. Only the version that wrapped a key unwraps it.
private func emulation(version: Locked<String>) -> ScriptedHTTPClient {
  ScriptedHTTPClient { (request: OutboundRequest) throws(HTTPClientError) in
    if request.url.hasPrefix("http://machine.test/") { return .json(#"{"access_token":"t","expires_in":"3600"}"#) }
    let fields = (try? JSONParser.parse(request.body ?? [])) ?? .null
    let version = version.withLock { $0 }
    guard fields["alg"] == "RSA-OAEP-256",
      request.url == "\(key)/wrapkey?api-version=7.4" || request.url == "\(key)/aa01/unwrapkey?api-version=7.4"
    else { return .json(#"{"error":{"code":"KeyNotFound","message":"no such key"}}"#, status: 404) }
    return .json(
      JSONText(["kid": .string("\(key)/\(version)"), "value": fields["value"] ?? .null] as JSONObject).string)
  }
}

private func seal(_ http: any HTTPClient) -> AzureKeyVaultSeal {
  let tokens = AccessTokens.azure(
    metadata: "http://machine.test", clientID: "", resource: "https://vault.azure.net", http: http,
    clock: WallClock { Timestamp(seconds: 0) })
  return AzureKeyVaultSeal(
    service: CloudKeyService("Azure Key Vault", tokens: tokens, http: http), endpoint: "https://keys.test",
    keyName: "coffer", random: .seeded(2))
}

@Suite struct AzureKeyVaultSealTests {
  @Test func versionThatWrappedUnwraps() throws {
    let version = Locked("aa01")
    let http = emulation(version: version)
    let seal = seal(http)
    let sealed = try seal.wrap(rootKey)
    #expect(sealed.keyID == key + "/aa01" && seal.recognizes(sealed) && !seal.isRewrapDue(sealed))
    version.withLock { $0 = "aa02" }
    try seal.check()
    #expect(seal.isRewrapDue(sealed))
    #expect(try seal.unwrap(sealed) == rootKey)
  }

  @Test func storedDataCannotChooseTheAddress() throws {
    let http = emulation(version: Locked("aa01"))
    for text in ["../../x.AAAA", "a/b.AAAA", "AAAA", ".AAAA", "aa01.AAAA.AAAA"] {
      let record: JSONObject = ["data_key": .string(text), "key": "AAAA"]
      let sealed = SealedKey(ciphertext: JSONText(record).bytes, keyID: key)
      #expect(throws: SealError.damaged) { try seal(http).unwrap(sealed) }
    }
    #expect(http.requests.isEmpty)
  }
}
