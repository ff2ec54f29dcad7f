import ACMEFixture
import Cryptography
import JOSE
import JSONText
import Primitives
import SecretMemory
import Testing

@testable import ACME

@Suite struct SignedRequestTests {
  @Test(arguments: [JWSAlgorithm.es256, .es384, .rs256, .edDSA])
  func verifiesRequests(_ algorithm: JWSAlgorithm) throws {
    let client = try TestClient(algorithm)
    let body = try client.request(["jwk": .object(client.jwk), "nonce": "n", "url": "https://ca/x"], "{\"a\":1}")
    let request = try SignedRequest(JSONText(body).bytes)
    #expect(request.nonce == "n" && request.url == "https://ca/x" && request.payload == Array("{\"a\":1}".utf8))
    guard case .key(let jwk) = request.signer else { throw ACMEProblem(.malformed, "no key") }
    try request.verify(AccountKey(jwk: jwk))
    #expect(throws: ACMEProblem.self) { try request.verify(AccountKey(jwk: TestClient(algorithm).jwk)) }

    var changed = body
    changed["payload"] = .string(TestClient.encode(Array("{\"a\":2}".utf8)))
    #expect(throws: ACMEProblem.self) { try SignedRequest(.object(changed)).verify(AccountKey(jwk: jwk)) }
  }

  @Test func refusesOtherAlgorithms() throws {
    let client = try TestClient()
    for name in ["none", "HS256", "RS256", ""] {
      let request = try SignedRequest(.object(client.request(["alg": .string(name), "jwk": .object(client.jwk)])))
      #expect(throws: ACMEProblem.self) { try request.verify(AccountKey(jwk: client.jwk)) }
    }
  }

  @Test func refusesMalformedRequests() throws {
    let client = try TestClient()
    let good = try client.request(["kid": "a"])
    var bodies: [JSONValue] = [nil, [], "x", ["protected": "e30", "payload": "e30", "signature": "AA"]]
    for name in ["protected", "payload", "signature"] {
      var body = good
      body[name] = "*"
      bodies.append(.object(body))
      body[name] = 1
      bodies.append(.object(body))
    }
    var body = good
    body["header"] = ["kid": "b"]
    bodies.append(.object(body))
    for header: JSONObject in [
      ["kid": "a", "jwk": .object(client.jwk)], ["kid": "a", "crit": ["b64"]], ["kid": 1], ["jwk": "x"], [:],
    ] {
      bodies.append(.object(try client.request(header)))
    }
    for body in bodies { #expect(throws: ACMEProblem.self) { try SignedRequest(body) } }
    #expect(throws: ACMEProblem.self) { try SignedRequest(Array("no JSON".utf8)) }
  }

  /// The key and its thumbprint of RFC 7638, section 3.1.
  @Test func calculatesThumbprints() throws {
    let modulus =
      "0vx7agoebGcQSuuPiLJXZptN9nndrQmbXEps2aiAFbWhM78LhWx4cbbfAAtVT86zwu1RK7aPFFxuhDR1L6tSoc_BJECPebWKRXjBZCiFV4n3oknjhMs"
      + "tn64tZ_2W-5JsGY4Hc5n9yBXArwl93lqt7_RN5w6Cf0h4QyQ5v-65YGjQR0_FDW2QvzqY368QQMicAtaSqzs8KJZgnYb9c7d0zgdAZHzu6qMQvRL5ha"
      + "jrn1n91CbOpbISD08qNLyrdkt-bFTWhAI4vMQFh6WeZu0fM4lFd2NcRwr3XPksINHaQ-G_xBniIqbw0Ls1jF44-csFCur-kEgU8awapJzKnqDKgw"
    let jwk: JSONObject = [
      "kty": "RSA", "n": .string(modulus), "e": "AQAB", "alg": "RS256", "kid": "2011-04-29", "other": 1,
    ]
    #expect(try AccountKey(jwk: jwk).thumbprint == "NzbLsXh8uDCcd-6MNwXF4W_7noWXFZAfHkxZsRGC9Xs")
  }

  @Test func refusesUnsuitableKeys() throws {
    let short = Base64.encode([UInt8](repeating: 0xC1, count: 128), alphabet: .url, padded: false)
    let long = Base64.encode([UInt8](repeating: 0xC1, count: 2048), alphabet: .url, padded: false)
    for jwk: JSONObject in [
      [:], ["kty": "oct", "k": "AAAA"], ["kty": "RSA", "e": "AQAB", "n": .string(short)],
      ["kty": "RSA", "e": "AQAB", "n": .string(long)],
    ] {
      #expect(throws: ACMEProblem.self) { try AccountKey(jwk: jwk) }
    }
  }

  @Test func checksExternalAccounts() throws {
    let client = try TestClient()
    let secret = SecretBytes(copying: [1, 2, 3])
    func binding(_ key: JSONObject, _ url: String = "https://ca/new") throws -> SignedRequest {
      let header = TestClient.encode(JSONText(["alg": "HS256", "kid": "e", "url": .string(url)] as JSONObject).bytes)
      let payload = TestClient.encode(JSONText(key).bytes)
      let code = HMACKey(secret).authenticate("\(header).\(payload)")
      return try SignedRequest([
        "protected": .string(header), "payload": .string(payload), "signature": .string(TestClient.encode(code)),
      ])
    }
    let key = try AccountKey(jwk: client.jwk)
    func check(_ binding: SignedRequest, _ secret: SecretBytes) throws {
      try ExternalAccount.check(binding, secret: secret, key: key, url: "https://ca/new")
    }
    try check(binding(client.jwk), secret)
    #expect(throws: ACMEProblem.self) { try check(binding(client.jwk), SecretBytes(copying: [1, 2])) }
    #expect(throws: ACMEProblem.self) { try check(binding(client.jwk, "https://other/new"), secret) }
    #expect(throws: ACMEProblem.self) { try check(binding(TestClient().jwk), secret) }
  }

  /// Changes bytes of valid requests. They are refused, and never end the process.
  @Test func survivesDamagedRequests() throws {
    let client = try TestClient()
    let key = try AccountKey(jwk: client.jwk)
    let body = try JSONText(client.request(["jwk": .object(client.jwk), "nonce": "n", "url": "u"])).bytes
    let random = RandomSource.seeded(9)
    var refused = 0
    for _ in 0..<2000 {
      var changed = body
      let bytes = random.bytes(4)
      changed[(Int(bytes[0]) << 8 | Int(bytes[1])) % changed.count] = bytes[2]
      if bytes[3] < 30 { changed.removeLast(Int(bytes[2])) }
      if changed == body { continue }
      do {
        let request = try SignedRequest(changed)
        try request.verify(key)
        // Only bytes outside of the values can change without an error, such as a space.
        #expect(request.nonce == "n")
      } catch { refused += 1 }
    }
    #expect(refused > 1500)
  }
}
