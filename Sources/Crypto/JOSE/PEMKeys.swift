internal import Cryptography
internal import Primitives

extension VerificationKey {
  /// The public keys in PEM text. A certificate counts as its key. Nil if there is anything else, or nothing.
  package static func keys(pem text: String) -> [VerificationKey]? {
    guard let blocks = PEM.all(in: text), !blocks.isEmpty else { return nil }
    var keys: [VerificationKey] = []
    for block in blocks {
      let key: AsymmetricKey? =
        switch block.label {
        case "PUBLIC KEY": try? AsymmetricKey(subjectPublicKeyInfo: block.bytes)
        case "CERTIFICATE": try? CertificateInfo(der: block.bytes).publicKey
        default: nil
        }
      guard let key else { return nil }
      keys.append(VerificationKey(key))
    }
    return keys
  }
}
