import Cryptography
import EngineFixture
import HTTPClientAPI
import JOSE
import JSONText
import Primitives

@testable import JWTMethod

typealias Mount = MountedFixture<JWTMethod>

/// Signs tokens for tests. Test clocks start at `Issuer.now`.
struct Issuer {
  static let now: Int64 = 1_700_000_000
  static let url = "https://forge.example.com"

  let id: String
  let key: AsymmetricKey
  let algorithm: JWSAlgorithm

  init(_ id: String = "k1", _ algorithm: JWSAlgorithm = .es256) throws {
    self.id = id
    self.algorithm = algorithm
    key = try algorithm.generateKey()
  }

  /// The public key in PEM.
  var pem: String { get throws { PEM.encode("PUBLIC KEY", try key.subjectPublicKeyInfo()) } }

  static func keySet(_ issuers: [Issuer]) throws -> OutboundResponse {
    let keys = try issuers.map {
      JSONValue.object(try JSONWebKey.publicKey($0.key, id: $0.id, algorithm: $0.algorithm))
    }
    return .json(JSONText(["keys": .array(keys)] as JSONObject).string)
  }

  /// A token that is valid for ten minutes. Null removes a claim.
  func token(_ changes: JSONObject = [:], header: JSONObject = [:]) throws -> String {
    var claims: JSONObject = [
      "iss": .string(Self.url), "aud": "coffer", "sub": "repo:acme/shop", "iat": .int(Self.now),
      "exp": .int(Self.now + 600), "repository": "acme/shop", "ref": "refs/heads/main",
    ]
    for member in changes.members { claims[member.name] = member.value.isNull ? nil : member.value }
    var header = header
    if header["kid"] == nil { header["kid"] = .string(id) }
    return try SignedToken.sign(claims, header: header, algorithm: algorithm, key: key)
  }
}

/// Responds by URL. Tests change the responses.
final class Web: Sendable {
  typealias Handler = @Sendable (OutboundRequest) throws(HTTPClientError) -> OutboundResponse

  let pages = Locked<StringMap<Handler>>([:])
  let requests = Locked<[OutboundRequest]>([])

  var client: ScriptedHTTPClient {
    ScriptedHTTPClient { (request: OutboundRequest) throws(HTTPClientError) in
      self.requests.withLock { $0.append(request) }
      guard let handler = self.pages.withLock({ $0[request.url] }) else { return OutboundResponse(status: 404) }
      return try handler(request)
    }
  }

  func set(_ url: String, _ response: OutboundResponse) {
    let handler: Handler = { (_: OutboundRequest) throws(HTTPClientError) in response }
    pages.withLock { $0[url] = handler }
  }

  func set(_ url: String, failure: HTTPClientError) {
    let handler: Handler = { (_: OutboundRequest) throws(HTTPClientError) in throw failure }
    pages.withLock { $0[url] = handler }
  }

  func count(_ url: String) -> Int { requests.withLock { $0.count { $0.url == url } } }
}

extension MountedFixture where E == JWTMethod {
  /// A mount without calls to other systems, with the role `ci`.
  static func fixed(_ issuers: [Issuer], config: JSONObject = [:], role: JSONObject = [:]) throws -> Mount {
    let mount = Mount("auth/jwt/") { JWTMethod(context: $0) }
    var fields = config
    fields["jwt_validation_pubkeys"] = .strings(try issuers.map { try $0.pem })
    try mount.expect(try mount.call(.update, "config", fields))
    try mount.writeRole(role)
    return mount
  }

  func writeRole(_ changes: JSONObject = [:], name: String = "ci") throws {
    var role: JSONObject = ["role_type": "jwt", "user_claim": "sub", "bound_audiences": "coffer"]
    for member in changes.members { role[member.name] = member.value }
    try expect(try call(.update, "role/\(name)", role))
  }

  struct Refused: Error { let response: TestResponse }

  func expect(_ response: TestResponse) throws { if response.status >= 300 { throw Refused(response: response) } }

  func login(_ token: String, role: String = "ci", from address: String = "127.0.0.1") throws -> TestResponse {
    try call(.update, "login", ["role": .string(role), "jwt": .string(token)], from: address)
  }
}
