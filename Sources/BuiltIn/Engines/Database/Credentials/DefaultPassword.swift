internal import Primitives
internal import SecretMemory

/// The password format without a password policy: 20 letters, digits and dashes, with at least one of each kind.
enum DefaultPassword {
  private static let length = 20

  static func make(_ random: RandomSource) -> SecretBytes {
    while true {
      // Draw letters and digits until each kind occurs, then insert one dash at a random position.
      var characters = Array(random.base62(length - 1).utf8)
      let hasAll =
        characters.contains { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0) }
        && characters.contains { (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains($0) }
        && characters.contains { $0.isASCIIDigit }
      guard hasAll else { continue }
      characters.insert(UInt8(ascii: "-"), at: 1 + Int(random.below(UInt64(length - 2))))
      return SecretBytes(copying: characters)
    }
  }
}
