import Cryptography
import EngineAPI
import EngineFixture
import JOSE
import JSONText
import Primitives
import SecretMemory
import Testing

@testable import JWTMethod
@testable import TokenIssuers

struct TokenLoginTests {
  @Test func aLoginHasThePropertiesOfTheTokenAndTheRole() throws {
    let issuer = try Issuer()
    let mount = try Mount.fixed(
      [issuer],
      role: [
        "token_policies": "deploy", "token_ttl": "10m", "groups_claim": "teams",
        "claim_mappings": ["repository": "repo", "/run/id": "run", "absent": "nothing"],
      ])
    let grant = try #require(
      try mount.login(issuer.token(["teams": ["shop", "ops"], "run": ["id": "7"]])).grant)
    #expect(grant.aliasName == "repo:acme/shop")
    #expect(grant.policies == ["deploy"])
    #expect(grant.ttl == .minutes(10))
    #expect(grant.metadata == ["role": "ci", "repo": "acme/shop", "run": "7"])
    #expect(grant.aliasMetadata == grant.metadata)
    #expect(grant.groupAliases == ["shop", "ops"])
  }

  @Test func algorithmConfusionFails() throws {
    // The public key is known to everybody. It must not work as the key of an HMAC.
    let issuer = try Issuer("k1", .rs256)
    let mount = try Mount.fixed([issuer])
    let claims = try #require(issuer.token().split(separator: ".").dropFirst().first)
    for secret in [try issuer.pem, String(try issuer.pem.dropLast())] {
      for name in ["HS256", "RS256"] {
        let header = Base64.encode(Array(#"{"alg":"\#(name)","kid":"k1"}"#.utf8), alphabet: .url, padded: false)
        let message = "\(header).\(claims)"
        let mac = HMACKey(SecretBytes(copying: Array(secret.utf8))).authenticate(message)
        let forged = message + "." + Base64.encode(mac, alphabet: .url, padded: false)
        #expect(try mount.login(forged).error.contains("no known key successfully validated the token signature"))
      }
    }
    // A signature of the right key, but with another algorithm than the configuration allows.
    let strict = try Mount.fixed([issuer], config: ["jwt_supported_algs": "ES256"])
    #expect(try strict.login(issuer.token()).status == 400)
  }

  @Test func unsignedTokensFail() throws {
    let issuer = try Issuer()
    let mount = try Mount.fixed([issuer])
    let parts = try issuer.token().split(separator: ".")
    for name in ["none", "None", "NONE", "nOnE", ""] {
      let header = Base64.encode(Array(#"{"alg":"\#(name)"}"#.utf8), alphabet: .url, padded: false)
      #expect(try mount.login("\(header).\(parts[1]).").status == 400)
      #expect(try mount.login("\(header).\(parts[1]).\(parts[2])").status == 400)
    }
    #expect(try mount.login("\(parts[0]).\(parts[1]).").status == 400)
  }

  @Test func wrongAudiencesFail() throws {
    let issuer = try Issuer()
    let mount = try Mount.fixed([issuer])
    let mismatch = "invalid audience (aud) claim"
    #expect(try mount.login(issuer.token(["aud": "other"])).error.contains(mismatch))
    #expect(try mount.login(issuer.token(["aud": ["other", "Coffer"]])).error.contains(mismatch))
    #expect(try mount.login(issuer.token(["aud": nil])).error.contains(mismatch))
    #expect(try mount.login(issuer.token(["aud": 5])).status == 400)
    #expect(try mount.login(issuer.token(["aud": ["other", "coffer"]])).status == 200)
    // Without bound audiences, a token for another system is not accepted either.
    try mount.writeRole(["bound_audiences": [], "bound_subject": "repo:acme/shop"])
    #expect(
      try mount.login(issuer.token()).error == "audience claim found in JWT but no audiences bound to the role")
    #expect(try mount.login(issuer.token(["aud": nil])).status == 200)
  }

  @Test func foreignIssuersFail() throws {
    let issuer = try Issuer()
    let mount = try Mount.fixed([issuer], config: ["bound_issuer": .string(Issuer.url)])
    let error = "error validating token: invalid issuer (iss) claim"
    #expect(try mount.login(issuer.token()).status == 200)
    for other: JSONValue in ["https://evil.example.com", "https://forge.example.com/", nil] {
      #expect(try mount.login(issuer.token(["iss": other])) == TestResponse(status: 400, error: error))
    }
    #expect(try mount.login(try Issuer().token()).error.contains("no known key"))
  }

  @Test func aProviderDoesNotVouchForItsOtherTenants() throws {
    let issuer = try Issuer()
    let web = Web()
    web.set(Issuer.url + "/keys", try Issuer.keySet([issuer]))
    web.set(
      Issuer.url + "/.well-known/openid-configuration",
      .json(#"{"issuer":"https://forge.example.com","jwks_uri":"https://forge.example.com/keys"}"#))
    let mount = Mount("auth/jwt/", http: web.client) { JWTMethod(context: $0) }
    try mount.expect(try mount.call(.update, "config", ["oidc_discovery_url": .string(Issuer.url)]))
    try mount.writeRole()
    #expect(try mount.login(issuer.token()).status == 200)
    #expect(try mount.login(issuer.token(["iss": "https://forge.example.com/other"])).error.contains("bound_issuer"))
  }

  @Test func oversizedTokensFail() throws {
    let issuer = try Issuer()
    let mount = try Mount.fixed([issuer])
    let filler = JSONValue.string(String(repeating: "x", count: 300_000))
    #expect(try mount.login(issuer.token(["filler": filler])).error.contains("longer than"))
    #expect(try mount.login(String(repeating: "A.", count: 200_000)).error.contains("longer than"))
    #expect(try mount.login(String(repeating: ".", count: 200_000)).status == 400)
  }

  @Test func malformedTokensFail() throws {
    let issuer = try Issuer()
    let mount = try Mount.fixed([issuer])
    for token in ["x", "a.b.c", "..", "a.b.c.d", "e30.e30.", "é.é.é", try issuer.token() + "A"] {
      #expect(try mount.login(token).status == 400)
    }
    #expect(try mount.login("") == TestResponse(status: 400, error: "missing token"))
    #expect(
      try mount.login("x", role: "absent") == TestResponse(status: 400, error: #"role "absent" could not be found"#))
    #expect(try mount.login("x", role: "") == TestResponse(status: 400, error: "missing role"))
  }

  @Test func usersNeedAName() throws {
    let issuer = try Issuer()
    let mount = try Mount.fixed([issuer], role: ["user_claim": "who"])
    #expect(try mount.login(issuer.token()).error == #"claim "who" not found in token"#)
    #expect(try mount.login(issuer.token(["who": 5])).error == #"claim "who" could not be converted to string"#)
    #expect(try mount.login(issuer.token(["who": ""])).error == #"claim "who" is empty"#)
  }

  @Test func addressesAreBound() throws {
    let issuer = try Issuer()
    let mount = try Mount.fixed([issuer], role: ["token_bound_cidrs": "10.0.0.0/8"])
    #expect(try mount.login(issuer.token()).status == 403)
    #expect(try mount.login(issuer.token(), from: "10.1.2.3").status == 200)
  }

  @Test func aRenewalNeedsTheRole() throws {
    let issuer = try Issuer()
    let mount = try Mount.fixed([issuer])
    let grant = try #require(try mount.login(issuer.token()).grant)
    try mount.writeRole(["token_ttl": "5m", "token_policies": "other"])
    #expect(try mount.method.renew(grant).ttl == .minutes(5))
    try mount.call(.delete, "role/ci")
    #expect(throws: EngineError.invalid("role ci does not exist during renewal")) { try mount.method.renew(grant) }
  }

  @Test func timesHaveLeeways() throws {
    func error(_ claims: JSONObject, _ leeways: Leeways = Leeways()) -> String? {
      do throws(EngineError) {
        try TokenTimes(claims).check(now: Timestamp(seconds: 10_000), leeways)
        return nil
      } catch { return error.description }
    }
    let none = TimeSpan.seconds(-1)
    #expect(error(["exp": 9_950]) == nil)
    #expect(error(["exp": 9_930])?.contains("expired") == true)
    #expect(error(["exp": 9_999], Leeways(clockSkew: none))?.contains("expired") == true)
    #expect(error(["iat": 9_800]) == nil)
    #expect(error(["iat": 9_780])?.contains("expired") == true)
    #expect(error(["iat": 9_780], Leeways(expiration: .seconds(1000))) == nil)
    #expect(error(["exp": 10_200]) == nil)
    #expect(error(["exp": 10_220])?.contains("not yet valid") == true)
    #expect(error(["exp": 20_000, "nbf": 10_061])?.contains("not yet valid") == true)
    #expect(error(["exp": 20_000, "nbf": 9_000, "iat": 10_061])?.contains("in the future") == true)
    #expect(error([:])?.contains("no issued at") == true)
    #expect(error(["exp": 0])?.contains("no issued at") == true)
    #expect(error(["exp": "20000"]) != nil)
    #expect(error(["exp": JSONValue.number(JSONNumber(text: "1e300"))]) != nil)
    #expect(error(["exp": .int(Int64.max), "iat": .int(Int64.min), "nbf": .int(Int64.min)]) == nil)
  }
}
