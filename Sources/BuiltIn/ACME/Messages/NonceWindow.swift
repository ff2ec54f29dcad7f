internal import Cryptography
package import Primitives
internal import SecretMemory

/// Nonces that work once (RFC 8555, section 6.5).
///
/// A nonce is a number with a code that only this object can make. One bit for each of the last numbers says whether it
/// was used, so the memory does not depend on how many nonces clients request and never use.
package struct NonceWindow: Sendable {
  private let key: HMACKey
  private var last: UInt64 = 0
  /// Empty until the first nonce: most mounts never need one.
  private var used: [UInt64] = []
  private let size: UInt64

  /// - Parameter size: how many nonces are valid at the same time.
  package init(random: RandomSource, size: Int = 1 << 19) {
    key = HMACKey(SecretBytes(copying: random.bytes(32)))
    self.size = UInt64(max(1, size / 64)) * 64
  }

  package mutating func issue() -> String {
    if used.isEmpty { used = [UInt64](repeating: 0, count: Int(size / 64)) }
    last += 1
    // This number takes the place of one that is too old now.
    used[place(last).word] &= ~place(last).bit
    return Base64.encode(code(last), alphabet: .url, padded: false)
  }

  /// Whether the nonce is valid. It is not any more afterwards.
  package mutating func use(_ nonce: String) -> Bool {
    guard let bytes = try? Base64.decode(nonce, alphabet: .url, padded: false), bytes.count == 24 else { return false }
    let number = bytes.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
    guard number > 0, number <= last, last - number < size else { return false }
    let isOwn = bytes.withUnsafeBytes { bytes in code(number).withUnsafeBytes { constantTimeEqual(bytes, $0) } }
    let (word, bit) = place(number)
    guard isOwn, used[word] & bit == 0 else { return false }
    used[word] |= bit
    return true
  }

  private func place(_ number: UInt64) -> (word: Int, bit: UInt64) {
    let position = number % size
    return (Int(position / 64), 1 << (position % 64))
  }

  private func code(_ number: UInt64) -> [UInt8] {
    let bytes = withUnsafeBytes(of: number.bigEndian) { Array($0) }
    return bytes + key.authenticate(bytes).prefix(16)
  }
}
