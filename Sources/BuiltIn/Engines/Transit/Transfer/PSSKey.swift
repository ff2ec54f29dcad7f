internal import Cryptography
internal import Primitives
internal import SecretMemory

/// A private key in PKCS #8 with the algorithm RSASSA-PSS (RFC 4055, section 1.2). It contains an ordinary RSA key.
enum PSSKey {
  private enum Tag: UInt8 {
    case integer = 0x02
    case octetString = 0x04
    case sequence = 0x30
  }

  /// 1.2.840.113549.1.1.10 in DER.
  private static let algorithm: [UInt8] = [0x06, 0x09, 0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 0x01, 0x01, 0x0A]

  /// Nil if the bytes are not such a key.
  static func rsaKey(inPKCS8 der: SecretBytes) -> AsymmetricKey? {
    let key: SecretBytes? = der.withBytes { bytes in
      var rest = bytes[...]
      guard var info = take(.sequence, from: &rest), rest.isEmpty, take(.integer, from: &info) != nil,
        take(.sequence, from: &info)?.starts(with: algorithm) == true
      else { return nil }
      return take(.octetString, from: &info).map { SecretBytes(copying: $0) }
    }
    return key.flatMap { try? AsymmetricKey(traditional: $0, isRSA: true) }
  }

  /// Removes the first element and returns its content. Two bytes are enough for the length of any RSA key.
  private static func take<Bytes: Collection<UInt8>>(_ tag: Tag, from bytes: inout Bytes) -> Bytes?
  where Bytes.SubSequence == Bytes {
    guard bytes.popFirst() == tag.rawValue, let first = bytes.popFirst(), first <= 0x82 else { return nil }
    let width = first < 0x80 ? 0 : Int(first - 0x80)
    let length = first < 0x80 ? Int(first) : bytes.prefix(width).reduce(0) { $0 << 8 | Int($1) }
    guard bytes.count >= width + length else { return nil }
    defer { bytes = bytes.dropFirst(width + length) }
    return bytes.dropFirst(width).prefix(length)
  }
}
