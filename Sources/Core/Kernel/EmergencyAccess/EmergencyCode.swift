internal import Cryptography
internal import Primitives

/// The code for an emergency access, in groups that people can copy from paper: `K7QF-…`. It has 140 random bits.
package enum EmergencyCode {
  /// Without characters that look alike: 0 and O, 1 and I.
  private static let alphabet = Array("23456789ABCDEFGHJKLMNPQRSTUVWXYZ".utf8)
  private static let length = 28
  private static let groupLength = 4

  static func make(_ random: RandomSource) -> String {
    var code: [UInt8] = []
    for (index, byte) in random.bytes(length).enumerated() {
      if index > 0, index.isMultiple(of: groupLength) { code.append(UInt8(ascii: "-")) }
      code.append(alphabet[Int(byte) % alphabet.count])
    }
    return String(decoding: code, as: UTF8.self)
  }

  /// Only the digest is stored. Case, dashes and blanks of the code do not matter.
  static func digest(_ code: String) -> String {
    let characters = code.uppercased().utf8.filter { alphabet.contains($0) }
    return Hex.encode(HashFunction.sha256.digest(of: characters))
  }
}
