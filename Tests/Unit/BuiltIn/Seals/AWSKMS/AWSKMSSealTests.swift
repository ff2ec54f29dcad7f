import AWSClient
import AWSSignature
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import SealAPI
import SecretMemory
import Testing

@testable import AWSKMSSeal

private let rootKey = SecretBytes(copying: RandomSource.seeded(1).bytes(32))

/// A service whose ciphertexts are the plaintexts. `alias/vault` leads to the key `arn`.
private func respond(_ request: OutboundRequest, arn: String) -> OutboundResponse {
  let fields = (try? JSONParser.parse(request.body ?? [])) ?? .null
  let operation = request.headers.first { $0.name == "X-Amz-Target" }?.value
  switch operation {
  case "TrentService.Encrypt":
    return .json(
      JSONText(["CiphertextBlob": fields["Plaintext"] ?? .null, "KeyId": .string(arn)] as JSONObject).string)
  case "TrentService.Decrypt":
    return .json(
      JSONText(["Plaintext": fields["CiphertextBlob"] ?? .null, "KeyId": .string(arn)] as JSONObject).string)
  default: return .json(#"{"KeyMetadata":{"Arn":"\#(arn)","Enabled":true}}"#)
  }
}

private func seal(_ http: ScriptedHTTPClient) -> AWSKMSSeal {
  let service = AWSService(
    "kms", region: "eu-central-1", endpoint: "http://kms.test/",
    credentials: FixedCredentials(AWSKeys(accessKeyID: "A", secretKey: SecretBytes(copying: "s".utf8))), http: http,
    clock: WallClock { Timestamp(seconds: 0) })
  return AWSKMSSeal(service: KeyManagementService(service), keyID: "alias/vault", random: .seeded(2))
}

@Suite struct AWSKMSSealTests {
  @Test func wrapsWithDataKeysOnly() throws {
    let http = ScriptedHTTPClient { (request: OutboundRequest) throws(HTTPClientError) in respond(request, arn: "a") }
    let sealed = try seal(http).wrap(rootKey)
    #expect(try seal(http).unwrap(sealed) == rootKey)
    let sent = try JSONParser.parse(try #require(http.requests.first?.body))
    let plaintext = try Base64.decode(try #require(sent["Plaintext"]?.stringValue))
    #expect(plaintext.count == 32 && SecretBytes(copying: plaintext) != rootKey)
    #expect(http.requests.allSatisfy { $0.limits.total == .seconds(5) && $0.url == "http://kms.test/" })
  }

  @Test func newKeyBehindAnAliasWrapsAgain() throws {
    let arn = Locked("old")
    let http = ScriptedHTTPClient { (request: OutboundRequest) throws(HTTPClientError) in
      respond(request, arn: arn.withLock { $0 })
    }
    let seal = seal(http)
    let sealed = try seal.wrap(rootKey)
    #expect(!seal.isRewrapDue(sealed))
    arn.withLock { $0 = "new" }
    try seal.check()
    #expect(seal.isRewrapDue(sealed))
    #expect(try !seal.isRewrapDue(seal.wrap(rootKey)))
  }

  @Test(arguments: [
    (400, #"{"__type":"com.amazon#NotFoundException","message":"no key"}"#, true, "NotFoundException: no key"),
    (400, #"{"__type":"ThrottlingException"}"#, false, "ThrottlingException"),
    (500, "<html>", false, "status 500"),
  ])
  func errorsNameTheReason(_ status: Int, _ body: String, isRefusal: Bool, reason: String) {
    let seal = seal(ScriptedHTTPClient { (_: OutboundRequest) throws(HTTPClientError) in .json(body, status: status) })
    let text = "AWS KMS refused DescribeKey: " + reason
    #expect(throws: isRefusal ? SealError.refused(text) : .unavailable(text)) { try seal.check() }
  }

  @Test func disabledKeyFailsTheCheck() {
    let seal = seal(
      ScriptedHTTPClient { (_: OutboundRequest) throws(HTTPClientError) in
        .json(#"{"KeyMetadata":{"Enabled":false,"KeyState":"PendingDeletion"}}"#)
      })
    #expect(throws: SealError.refused("the AWS KMS key alias/vault is not enabled: its state is PendingDeletion")) {
      try seal.check()
    }
  }

  @Test func damagedKeysAreRefusedWithoutARequest() {
    let http = ScriptedHTTPClient([])
    #expect(throws: SealError.damaged) { try seal(http).unwrap(SealedKey(ciphertext: [1, 2], keyID: "a")) }
    #expect(http.requests.isEmpty)
  }
}
