package import Cryptography
package import JOSE
package import JSONText
internal import Primitives

/// Signs requests as a client does.
package struct TestClient {
  package let key: AsymmetricKey
  package let algorithm: JWSAlgorithm
  package let jwk: JSONObject

  package init(_ algorithm: JWSAlgorithm = .es256) throws {
    self.algorithm = algorithm
    key = try algorithm.generateKey()
    let whole = try JSONWebKey.publicKey(key, id: "", algorithm: algorithm)
    jwk = JSONObject(members: whole.members.filter { !["alg", "kid", "use"].contains($0.name) })
  }

  package static func encode(_ bytes: [UInt8]) -> String { Base64.encode(bytes, alphabet: .url, padded: false) }

  package func request(_ header: JSONObject, _ payload: String = "{}") throws -> JSONObject {
    var header = header
    if header["alg"] == nil { header["alg"] = .string(algorithm.rawValue) }
    let parts = [Self.encode(JSONText(header).bytes), Self.encode(Array(payload.utf8))]
    let signature = try algorithm.sign(Array("\(parts[0]).\(parts[1])".utf8), with: key)
    return ["protected": .string(parts[0]), "payload": .string(parts[1]), "signature": .string(Self.encode(signature))]
  }
}
