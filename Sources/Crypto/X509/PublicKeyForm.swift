internal import Primitives

/// How a SubjectPublicKeyInfo encodes an EC key. Clients need the name of the curve and the whole point (RFC 5480).
package enum PublicKeyForm: Sendable {
  /// Also for keys of other types.
  case usual
  /// The parameters of the curve instead of its name. OpenSSL and Go refuse such certificates.
  case explicitCurve
  /// Go cannot read such certificates.
  case compressedPoint

  /// id-ecPublicKey in DER.
  fileprivate static let ecPublicKey: [UInt8] = [0x06, 0x07, 0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x02, 0x01]

  fileprivate static func content(_ value: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    let length = value.dropFirst().first ?? 0
    return value.dropFirst(length < 0x80 ? 2 : 2 + Int(length & 0x7F))
  }

  /// Looks only at the bytes, because decoding a key takes almost as long as a signature.
  package init(subjectPublicKeyInfo der: [UInt8]) {
    let content = Self.content
    let algorithm = content(content(der[...]))
    let curve = algorithm.dropFirst(Self.ecPublicKey.count)
    if !algorithm.starts(with: Self.ecPublicKey) {
      self = .usual
    } else if curve.first != Self.ecPublicKey.first {
      self = .explicitCurve
    } else {
      let bits = content(content(curve).dropFirst(Int(curve.dropFirst().first ?? 0)))
      // The number of unused bits comes before the point.
      self = bits.starts(with: [0, 4]) ? .usual : .compressedPoint
    }
  }
}

extension KeyUsage {
  /// rsaEncryption in DER.
  private static let rsa: [UInt8] = [0x06, 0x09, 0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 0x01, 0x01, 0x01]

  /// Without what a key of this type cannot do (RFC 3279, 8813 and 9295). If nothing is left, all stay, because a
  /// certificate without key usages allows each.
  package func applicable(to subjectPublicKeyInfo: [UInt8]) -> KeyUsage {
    let algorithm = PublicKeyForm.content(PublicKeyForm.content(subjectPublicKeyInfo[...]))
    var usage = self
    if !algorithm.starts(with: Self.rsa) { usage.subtract([.keyEncipherment, .dataEncipherment]) }
    if !algorithm.starts(with: PublicKeyForm.ecPublicKey) {
      usage.subtract([.keyAgreement, .encipherOnly, .decipherOnly])
    }
    return usage.isEmpty ? self : usage
  }
}
