internal import COpenSSL
internal import Primitives
package import SecretMemory

extension AsymmetricKey {
  /// A private key in PEM, in PKCS #8 or the traditional format.
  /// - Throws: `.malformedKey`, also if the key has a passphrase.
  package init(pem text: SecretBytes) throws(CryptographyError) {
    defer { ERR_clear_error() }
    guard let key = text.withBytes({ coffer_private_key($0.baseAddress, $0.count) }) else { throw .malformedKey }
    try self.init(owning: key, hasPrivatePart: true)
  }
}
