internal import CRNP
internal import Primitives
package import SecretMemory

/// Why a key cannot be used. The text contains nothing of the key.
package struct PGPError: Error, Equatable, CustomStringConvertible {
  package let description: String
  init(_ description: String) { self.description = description }
}

/// The OpenPGP public key (RFC 9580) of a person, who can decrypt what it encrypts with `gpg --decrypt`.
package struct PGPPublicKey: Sendable {
  private static let maximumBytes = 128 << 10

  /// The fingerprint of the primary key, in lower-case hexadecimal digits.
  package let fingerprint: String
  private let bytes: [UInt8]

  /// Reads a binary key in base64, as `gpg --export NAME | base64` prints it, and checks that it can encrypt.
  package init(base64 text: String) throws(PGPError) {
    if text.hasPrefix("keybase:") {
      throw PGPError("keys from keybase.io are not supported; export the public key and pass it in base64")
    }
    if text.contains("-----BEGIN") { throw PGPError("pass the binary key in base64, without the lines of the armor") }
    guard text.utf8.count <= Self.maximumBytes / 3 * 4 else { throw PGPError("the key is too long") }
    let bytes: [UInt8]
    do throws(Base64.Corrupt) { bytes = try Base64.decode(text) } catch {
      throw PGPError("illegal base64 data at input byte \(error.offset)")
    }
    switch bytes.first.map(Self.packetType) {
    case 6: break
    case 5: throw PGPError("this is a private key; pass the public key, and replace this one if others have seen it")
    default: throw PGPError("it is not an OpenPGP public key")
    }
    (fingerprint, _) = try Self.encrypt(SecretBytes(copying: [0]), for: bytes)
    self.bytes = bytes
  }

  /// The type in the header of a packet (RFC 9580, section 4.2). 0 is reserved.
  private static func packetType(_ header: UInt8) -> UInt8 {
    guard header & 0x80 != 0 else { return 0 }
    return header & 0x40 != 0 ? header & 0x3F : header >> 2 & 0x0F
  }

  /// An encrypted message in binary form.
  package func encrypt(_ secret: SecretBytes) throws(PGPError) -> [UInt8] { try Self.encrypt(secret, for: bytes).1 }

  private static func encrypt(
    _ secret: SecretBytes, for key: [UInt8]
  ) throws(PGPError) -> (fingerprint: String, message: [UInt8]) {
    try RNPLibrary.load()
    var key = key
    var message = coffer_rnp_bytes()
    var fingerprint = [CChar](repeating: 0, count: Int(coffer_rnp_fingerprint_size))
    let error = key.withUnsafeMutableBufferPointer { key in
      secret.withBytes { secret in
        // The library only reads both.
        let text = UnsafeMutableRawBufferPointer(mutating: secret).assumingMemoryBound(to: UInt8.self)
        return coffer_rnp_encrypt(
          coffer_rnp_bytes(start: key.baseAddress, count: key.count),
          coffer_rnp_bytes(start: text.baseAddress, count: text.count), &fingerprint, &message)
      }
    }
    if let error { throw PGPError(String(cString: error)) }
    defer { coffer_rnp_free(message) }
    let digits = fingerprint.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }
    return (
      String(decoding: digits, as: UTF8.self).lowercased(),
      Array(UnsafeBufferPointer(start: message.start, count: message.count))
    )
  }
}
