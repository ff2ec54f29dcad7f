internal import Cryptography
internal import GoTemplate
internal import JOSE
internal import JSONText
internal import Primitives
internal import SecretMemory

extension ExternalSecretsFunctions {
  static func defineKeys(_ table: inout FunctionTable) {
    table.define("jwkPublicKeyPem", [.string]) { call throws(TemplateError) in
      do {
        return .string(
          PEM.encode("PUBLIC KEY", try JSONKey(call.string(0).bytes, call.execution).key.subjectPublicKeyInfo()))
      } catch { throw TemplateError("the JSON Web Key is malformed") }
    }
    table.define("jwkPrivateKeyPem", [.string]) { call throws(TemplateError) in
      do {
        let der = try JSONKey(call.string(0).bytes, call.execution).key.pkcs8()
        return .string(PEM.encode("PRIVATE KEY", der.withBytes { Array($0) }))
      } catch { throw TemplateError("the JSON Web Key is malformed, or has no private part") }
    }
    table.define("rsaDecrypt", [.string, .string, .string, .string]) { call throws(TemplateError) in
      let padding: AsymmetricKey.EncryptionPadding
      switch (call.text(0).uppercased(), call.text(1).uppercased()) {
      case ("RSA-OAEP", "SHA1"): padding = .oaep(.sha1)
      case ("RSA-OAEP", "SHA256"): padding = .oaep(.sha256)
      case ("NONE", _): padding = .pkcs1
      default: throw TemplateError("the scheme must be None or RSA-OAEP, and the hash SHA1 or SHA256")
      }
      try KeyWork.pay(key: call.text(3), call.execution)
      guard let key = privateKey(call.text(3)) else { throw TemplateError("the private key is malformed") }
      try call.execution.spend(steps: 100_000)
      do throws(CryptographyError) {
        return .string(ByteString(try key.decrypt(call.string(2).bytes, padding).withBytes { Array($0) }))
      } catch { throw TemplateError("the text cannot be decrypted with this key, scheme and hash") }
    }
  }

  private static func privateKey(_ pem: String) -> AsymmetricKey? {
    guard let block = PEM.first(in: PEMBlocks(pem).privateKey) else { return nil }
    let der = SecretBytes(copying: block.bytes)
    return block.label == "RSA PRIVATE KEY"
      ? try? AsymmetricKey(traditional: der, isRSA: true) : try? AsymmetricKey(pkcs8: der)
  }
}

/// A JSON Web Key with its private part, if it has one (RFC 7518, section 6).
private struct JSONKey {
  let key: AsymmetricKey

  init(_ text: [UInt8], _ execution: TemplateExecution) throws {
    guard let jwk = try JSONParser.parse(text).objectValue else { throw CryptographyError.malformedKey }
    func bytes(_ name: String) throws -> [UInt8] {
      guard let text = jwk[name]?.stringValue else { throw CryptographyError.malformedKey }
      try KeyWork.pay(numberBytes: text.utf8.count * 3 / 4, execution)
      return try Base64.decode(text, alphabet: .url, padded: false)
    }
    func secret(_ name: String) throws -> SecretBytes { SecretBytes(copying: try bytes(name)) }
    // A public key is read as for signatures.
    guard jwk["d"] != nil else {
      var plain = jwk
      plain["use"] = nil
      plain["alg"] = nil
      guard let parsed = VerificationKey(jwk: plain) else { throw CryptographyError.malformedKey }
      key = parsed.key
      return
    }
    switch jwk["kty"]?.stringValue {
    case "RSA":
      key = try AsymmetricKey(
        rsaModulus: try bytes("n"), exponent: try bytes("e"),
        secret: (exponent: try secret("d"), p: try secret("p"), q: try secret("q")))
    case "EC":
      guard let curve = jwk["crv"]?.stringValue.flatMap(AsymmetricKey.Curve.init) else {
        throw CryptographyError.malformedKey
      }
      key = try AsymmetricKey(curve, point: [4] + (try bytes("x")) + (try bytes("y")), scalar: try secret("d"))
    case "OKP": key = try AsymmetricKey(ed25519Seed: try secret("d"))
    default: throw CryptographyError.malformedKey
    }
  }
}
