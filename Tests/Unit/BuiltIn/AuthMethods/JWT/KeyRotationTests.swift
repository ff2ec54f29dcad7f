import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import Testing

@testable import JWTMethod
@testable import TokenIssuers

struct KeyRotationTests {
  private static let url = Issuer.url + "/keys"

  private func mount(_ web: Web, _ config: JSONObject = ["jwks_url": .string(url)]) throws -> Mount {
    let mount = Mount("auth/jwt/", http: web.client) { JWTMethod(context: $0) }
    try mount.expect(try mount.call(.update, "config", config))
    try mount.writeRole()
    return mount
  }

  @Test func newKeysAreFoundAndOldOnesEnd() throws {
    let web = Web()
    let (old, new) = (try Issuer("old"), try Issuer("new"))
    web.set(Self.url, try Issuer.keySet([old]))
    let mount = try mount(web)
    #expect(try mount.login(old.token()).status == 200)
    let fetches = web.count(Self.url)
    #expect(try mount.login(old.token()).status == 200)
    #expect(web.count(Self.url) == fetches)
    #expect(try mount.login(new.token()).status == 400)
    web.set(Self.url, try Issuer.keySet([new]))
    #expect(try mount.login(new.token()).status == 200)
    #expect(try mount.login(old.token()).status == 400)
  }

  @Test func removedKeysEndWithinAnHour() throws {
    let web = Web()
    let (old, new) = (try Issuer("old"), try Issuer("new"))
    web.set(Self.url, try Issuer.keySet([old]))
    let mount = try mount(web)
    #expect(try mount.login(old.token()).status == 200)
    web.set(Self.url, try Issuer.keySet([new]))
    mount.step(.minutes(61))
    #expect(try mount.login(old.token(["exp": .int(Issuer.now + 9999)])).status == 400)
  }

  @Test func inventedKeyIDsCauseFewFetches() throws {
    let web = Web()
    let issuer = try Issuer()
    let stranger = try Issuer("invented")
    web.set(Self.url, try Issuer.keySet([issuer]))
    let mount = try mount(web)
    let token = try stranger.token()
    for _ in 0..<100 { #expect(try mount.login(token).status == 400) }
    #expect(web.count(Self.url) <= FetchSchedule.burst + 1)
    let before = web.count(Self.url)
    mount.step(.seconds(5))
    for _ in 0..<100 { #expect(try mount.login(token).status == 400) }
    #expect(web.count(Self.url) == before + 1)
    // Tokens with another algorithm cause none.
    mount.step(.seconds(60))
    #expect(try mount.login("eyJhbGciOiJub25lIn0.e30.").status == 400)
    #expect(web.count(Self.url) == before + 1)
  }

  @Test func aHangingIssuerIsAskedRarely() throws {
    let web = Web()
    let (known, new) = (try Issuer("known"), try Issuer("new"))
    web.set(Self.url, try Issuer.keySet([known]))
    let mount = try mount(web)
    #expect(try mount.login(known.token()).status == 200)
    web.set(Self.url, failure: HTTPClientError(.timeout, "timed out"))
    let before = web.count(Self.url)
    for _ in 0..<5 { #expect(try mount.login(new.token()).status == 400) }
    #expect(web.count(Self.url) == before + 1)
    #expect(try mount.login(known.token()).status == 200)
    #expect(web.requests.withLock { $0.allSatisfy { $0.limits.total == .seconds(10) } })
  }

  @Test func severalKeySets() throws {
    let web = Web()
    let (one, two) = (try Issuer("one"), try Issuer("two"))
    web.set(Issuer.url + "/1", try Issuer.keySet([one]))
    web.set(Issuer.url + "/2", try Issuer.keySet([two]))
    let pairs: JSONValue = [
      ["jwks_url": .string(Issuer.url + "/1")], ["jwks_url": .string(Issuer.url + "/2"), "jwks_ca_pem": ""],
    ]
    let mount = try mount(web, ["jwks_pairs": pairs])
    #expect(try mount.login(one.token()).status == 200)
    #expect(try mount.login(two.token()).status == 200)
    web.set(Issuer.url + "/1", failure: HTTPClientError(.unreachable, "no"))
    try mount.expect(try mount.call(.read, "config"))
    #expect(try mount.login(try Issuer("three").token()).status == 400)
    #expect(try mount.login(two.token()).status == 200)
  }

  @Test func unusableKeySetsAreRefused() throws {
    let web = Web()
    let mount = Mount("auth/jwt/", http: web.client) { JWTMethod(context: $0) }
    for text in ["", "null", "[]", #"{"keys":5}"#, #"{"keys":[}"#, "\u{0}"] {
      web.set(Self.url, .json(text))
      let response = try mount.call(.update, "config", ["jwks_url": .string(Self.url)])
      #expect(response == TestResponse(status: 400, error: "error checking jwks URL \(Self.url)"))
    }
    #expect(try mount.call(.read, "config").status == 404)
    // Keys that cannot verify anything are skipped.
    web.set(
      Self.url, .json(#"{"keys":[5,{},{"kty":"RSA"},{"kty":"oct","k":"AAAA"},{"kty":"EC","crv":"P-256","x":"AA"}]}"#))
    try mount.expect(try mount.call(.update, "config", ["jwks_url": .string(Self.url)]))
    try mount.writeRole()
    #expect(try mount.login(try Issuer().token()).status == 400)
  }

  @Test func keysThatWereFetchedWhileTheClockWasAheadAreReplaced() {
    let now = Timestamp(seconds: 1_800_000_000)
    var schedule = FetchSchedule(now: now)
    schedule.succeeded(now: now + .hours(1000))
    let responses = [schedule.takeReplacement(now: now), schedule.takeReplacement(now: now)]
    #expect(responses == [true, false])
  }

  @Test func fetchesAreEarnedOverTime() {
    var schedule = FetchSchedule(now: Timestamp(seconds: 1000))
    /// How many fetches are allowed at that time.
    func allowed(_ now: Timestamp) -> Int {
      var count = 0
      while schedule.take(now: now) { count += 1 }
      return count
    }
    #expect(allowed(Timestamp(seconds: 1000)) == FetchSchedule.burst)
    #expect(allowed(Timestamp(seconds: 1004)) == 0)
    #expect(allowed(Timestamp(seconds: 1005)) == 1)
    // The clock is set back.
    #expect(allowed(Timestamp(seconds: 10)) == 0)
    #expect(allowed(Timestamp(seconds: 15)) == 1)
    #expect(allowed(Timestamp(nanoseconds: .max)) == FetchSchedule.burst)
  }
}
