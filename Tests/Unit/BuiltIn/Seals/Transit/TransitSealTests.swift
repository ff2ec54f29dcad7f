import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import SealAPI
import SecretMemory
import Testing

@testable import TransitSeal

private let rootKey = SecretBytes(copying: RandomSource.seeded(1).bytes(32))

/// Another server, whose ciphertexts contain the plaintexts.
private final class OtherServer: Sendable {
  struct State {
    var version = 1
    var tokenSeconds = 3600
    var failure: OutboundResponse?
  }
  let state = Locked(State())
  let now = Locked(Timestamp(seconds: 1_800_000_000))

  func respond(_ request: OutboundRequest) -> OutboundResponse {
    let state = state.withLock { $0 }
    if let failure = state.failure { return failure }
    let fields = (try? JSONParser.parse(request.body ?? [])) ?? .null
    if request.url.hasSuffix("renew-self") { return .json(#"{"auth":{"lease_duration":\#(state.tokenSeconds)}}"#) }
    if let text = fields["plaintext"]?.stringValue {
      return .json(#"{"data":{"ciphertext":"vault:v\#(state.version):\#(text)"}}"#)
    }
    let text = fields["ciphertext"]?.stringValue?.split(separator: ":").last ?? ""
    return .json(#"{"data":{"plaintext":"\#(text)"}}"#)
  }

  var http: ScriptedHTTPClient {
    ScriptedHTTPClient { (request: OutboundRequest) throws(HTTPClientError) in self.respond(request) }
  }

  func seal(_ http: ScriptedHTTPClient, key: String = "unseal", renews: Bool = true) -> TransitSeal {
    var configuration = TransitSeal.Configuration(
      address: "http://other.test/", token: SecretBytes(copying: "hvs.t".utf8), mountPath: "/kms/transit/",
      keyName: key)
    configuration.namespace = "team"
    configuration.renewsToken = renews
    return TransitSeal(configuration, http: http, clock: WallClock { self.now.withLock { $0 } }, random: .seeded(2))
  }
}

@Suite struct TransitSealTests {
  @Test func wrapsWithTheOtherServersKey() throws {
    let other = OtherServer()
    let http = other.http
    let sealed = try other.seal(http).wrap(rootKey)
    #expect(try other.seal(http).unwrap(sealed) == rootKey)
    #expect(
      http.requests.map(\.url) == [
        "http://other.test/v1/auth/token/renew-self", "http://other.test/v1/kms/transit/encrypt/unseal",
        "http://other.test/v1/auth/token/renew-self", "http://other.test/v1/kms/transit/decrypt/unseal",
      ])
    let headers = try #require(http.requests.first?.headers)
    #expect(headers.contains { $0.name == "X-Vault-Token" && $0.value == "hvs.t" })
    #expect(headers.contains { $0.name == "X-Vault-Namespace" && $0.value == "team" })
  }

  @Test func recognisesItsKeyAndItsVersions() throws {
    let other = OtherServer()
    let seal = other.seal(other.http)
    let sealed = try seal.wrap(rootKey)
    #expect(seal.recognizes(sealed) && !seal.isRewrapDue(sealed))
    #expect(!other.seal(other.http, key: "unse").recognizes(sealed))
    other.state.withLock { $0.version = 2 }
    try seal.check()
    #expect(seal.recognizes(sealed) && seal.isRewrapDue(sealed))
    #expect(try seal.unwrap(sealed) == rootKey)
  }

  @Test func tokenIsRenewedAfterHalfItsTime() {
    let other = OtherServer()
    let http = other.http
    let seal = other.seal(http)
    for (minutes, count) in [(0, 1), (29, 1), (30, 2), (31, 2)] as [(Int64, Int)] {
      other.now.withLock { $0 = Timestamp(seconds: 1_800_000_000) + .minutes(minutes) }
      seal.maintain()
      #expect(http.requests.count == count)
    }
    other.seal(http, renews: false).maintain()
    #expect(http.requests.count == 2)
  }

  @Test func aShorterRenewalShowsTheEndOfTheToken() {
    let other = OtherServer()
    let seal = other.seal(other.http)
    seal.maintain()
    #expect(seal.credentialsEnd == nil)
    let later = Timestamp(seconds: 1_800_000_000) + .minutes(30)
    other.now.withLock { $0 = later }
    other.state.withLock { $0.failure = .json(#"{"auth":{"lease_duration":2000}}"#, status: 200) }
    seal.maintain()
    #expect(seal.credentialsEnd == later + .seconds(2000))
  }

  @Test func failedRenewalIsRetriedAfterAMinute() {
    let other = OtherServer()
    let http = other.http
    let seal = other.seal(http)
    other.state.withLock { $0.failure = .json(#"{"errors":["sealed"]}"#, status: 503) }
    for (seconds, count) in [(0, 3), (59, 3), (60, 6)] as [(Int64, Int)] {
      other.now.withLock { $0 = Timestamp(seconds: 1_800_000_000 + seconds) }
      seal.maintain()
      #expect(http.requests.count == count)
    }
  }

  @Test func aFailureThatPassesIsRepeated() throws {
    let url = "http://other.test/v1/kms/transit/encrypt/unseal"
    let http = ScriptedHTTPClient([
      .init("PUT", url, .json("", status: 502)), .init("PUT", url, .json(#"{"data":{"ciphertext":"vault:v1:AA=="}}"#)),
    ])
    #expect(try OtherServer().seal(http, renews: false).wrap(rootKey).keyID == "kms/transit/unseal:v1")
  }

  @Test func errorsNameTheReason() {
    let other = OtherServer()
    let seal = other.seal(other.http)
    other.state.withLock { $0.failure = .json(#"{"errors":["permission denied"]}"#, status: 403) }
    let place = "http://other.test refused kms/transit/encrypt/unseal: "
    #expect(throws: SealError.refused(place + "status 403: permission denied")) { try seal.check() }
    other.state.withLock { $0.failure = .json("", status: 503) }
    #expect(throws: SealError.unavailable(place + "status 503")) { try seal.check() }
  }

  @Test func keysOfOtherSealsAreDamaged() {
    let other = OtherServer()
    for text in ["", "{}", #"{"data_key":"vault:v1:AA==","key":"%"}"#] {
      #expect(throws: SealError.damaged) {
        try other.seal(other.http).unwrap(SealedKey(ciphertext: Array(text.utf8), keyID: "kms/transit/unseal:v1"))
      }
    }
  }
}
