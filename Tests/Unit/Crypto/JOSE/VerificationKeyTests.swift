import Cryptography
import JSONText
import Primitives
import Testing

@testable import JOSE

struct VerificationKeyTests {
  @Test(arguments: JWSAlgorithm.forSigning)
  func readsThePublishedKey(algorithm: JWSAlgorithm) throws {
    let signer = try algorithm.generateKey()
    let jwk = try JSONWebKey.publicKey(signer, id: "k1", algorithm: algorithm)
    let key = try #require(VerificationKey(jwk: jwk))
    #expect(key.id == "k1")
    #expect(key.algorithm == algorithm)
    let text = try SignedToken.sign(["sub": "ada"], header: ["kid": "k1"], algorithm: algorithm, key: signer)
    let token = try #require(SignedToken(text))
    #expect(token.isSigned(byOneOf: [key], algorithms: JWSAlgorithm.allCases))
    #expect(!token.isSigned(byOneOf: [key], algorithms: JWSAlgorithm.allCases.filter { $0 != algorithm }))
  }

  @Test func aTokenNamesItsKey() throws {
    let signer = try JWSAlgorithm.es256.generateKey()
    let text = try SignedToken.sign(["sub": "ada"], header: ["kid": "k1"], algorithm: .es256, key: signer)
    let token = try #require(SignedToken(text))
    #expect(token.isSigned(byOneOf: [VerificationKey(signer)], algorithms: [.es256]))
    #expect(token.isSigned(byOneOf: [VerificationKey(signer, id: "k1")], algorithms: [.es256]))
    #expect(!token.isSigned(byOneOf: [VerificationKey(signer, id: "k2")], algorithms: [.es256]))
    #expect(!token.isSigned(byOneOf: [], algorithms: [.es256]))
  }

  /// An RSA key published for PS256 must not verify RS256.
  @Test func aKeyKeepsToItsAlgorithm() throws {
    let signer = try JWSAlgorithm.rs256.generateKey()
    let text = try SignedToken.sign(["sub": "ada"], header: [:], algorithm: .rs256, key: signer)
    let token = try #require(SignedToken(text))
    let both: [JWSAlgorithm] = [.rs256, .ps256]
    #expect(token.isSigned(byOneOf: [VerificationKey(signer)], algorithms: both))
    #expect(!token.isSigned(byOneOf: [VerificationKey(signer, algorithm: .ps256)], algorithms: both))
  }

  @Test func skipsKeysThatVerifyNothing() throws {
    let signer = try JWSAlgorithm.edDSA.generateKey()
    let good = JSONText(try JSONWebKey.publicKey(signer, id: "good", algorithm: .edDSA))
    let set = """
      {"keys": [{"kty": "oct", "k": "c2VjcmV0"}, {"kty": "RSA", "n": "!", "e": "AQAB"}, {"kty": "RSA", "use": "enc"},
       {"kty": "EC", "crv": "P-256", "x": "AA", "y": "AA"}, {"kty": "new"}, 7, \(String(decoding: good.bytes, as: UTF8.self))]}
      """
    #expect(VerificationKey.keys(inSet: Array(set.utf8))?.map(\.id) == ["good"])
    #expect(VerificationKey.keys(inSet: Array("{}".utf8)) == nil)
    #expect(VerificationKey.keys(inSet: Array("keys".utf8)) == nil)
  }
}
