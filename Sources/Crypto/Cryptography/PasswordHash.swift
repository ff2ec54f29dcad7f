internal import CCrypt
internal import Glibc
package import Primitives
package import SecretMemory

/// Why hashing or checking a password failed.
package enum PasswordHashError: Error, Sendable, Equatable {
  /// The password has more than the 72 bytes that bcrypt uses, or more than can be checked.
  case tooLong
  /// The password contains a zero byte. bcrypt ignores everything after it.
  case containsZeroByte
  /// Too many threads are waiting.
  case busy
  /// libcrypt failed, because memory ran out.
  case library
}

/// A bcrypt hash in the format of crypt(5): `$2b$10$`, 22 characters of salt and 31 of digest. The prefixes `$2a$` and
/// `$2y$` mean the same function.
///
/// A hash takes tens of milliseconds by design. At most one thread for each processor computes a hash, and others wait.
package struct PasswordHash: Sendable, Equatable {
  package let text: String
  /// The binary logarithm of the number of rounds.
  package let cost: Int

  package static let defaultCost = 10
  package static let maximumPasswordBytes = 72
  /// The most that libcrypt accepts. Other programs have hashed longer passwords by their first 72 bytes, and those
  /// must still match.
  package static let maximumCheckedBytes = 511

  /// An existing hash; nil if the format is wrong.
  package init?(_ text: String) {
    let bytes = Array(text.utf8)
    guard bytes.count == Self.length, let minor = bytes.dropFirst(2).first, "aby".utf8.contains(minor),
      bytes.starts(with: "$2".utf8), bytes[3] == Self.dollar, bytes[6] == Self.dollar,
      text.dropFirst(4).prefix(2).utf8.allSatisfy({ $0.isASCIIDigit }),
      let cost = Int(text.dropFirst(4).prefix(2)), (4...31).contains(cost),
      bytes.dropFirst(7).allSatisfy({ Self.alphabet.contains($0) })
    else { return nil }
    self.text = text
    self.cost = cost
  }

  package init(
    of password: SecretBytes, cost: Int = defaultCost, random: RandomSource
  ) throws(PasswordHashError) {
    if password.count > Self.maximumPasswordBytes { throw .tooLong }
    if password.withBytes({ $0.contains(0) }) { throw .containsZeroByte }
    let digits = cost < 10 ? "0\(cost)" : "\(cost)"
    let setting = "$2b$\(digits)$" + Self.salt(random.bytes(16))
    guard let hash = PasswordHash(try Self.hash(password, setting: setting)) else { throw .library }
    self = hash
  }

  /// Whether the password matches. The time does not depend on the result.
  package func matches(_ password: SecretBytes) throws(PasswordHashError) -> Bool {
    if password.count > Self.maximumCheckedBytes { throw .tooLong }
    // For `$2a$`, libcrypt changes some hashes to avoid collisions with hashes of an old, faulty version.
    let hash = try Self.hash(password, setting: "$2b$" + text.dropFirst(4))
    let isSame = constantTimeEqual(String(hash.suffix(Self.digestLength)), String(text.suffix(Self.digestLength)))
    return isSame && !password.withBytes { $0.contains(0) }
  }

  private static let length = 60
  private static let digestLength = 31
  private static let dollar = UInt8(ascii: "$")
  private static let alphabet = Array("./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789".utf8)

  /// Encodes six bits in each character, the most significant first.
  private static func salt(_ bytes: [UInt8]) -> String {
    var out: [UInt8] = []
    var bits: UInt32 = 0
    var count = 0
    for byte in bytes {
      bits = bits << 8 | UInt32(byte)
      count += 8
      while count >= 6 {
        count -= 6
        out.append(alphabet[Int(bits >> UInt32(count) & 63)])
      }
    }
    if count > 0 { out.append(alphabet[Int(bits << UInt32(6 - count) & 63)]) }
    return String(decoding: out, as: UTF8.self)
  }

  private static func hash(_ password: SecretBytes, setting: String) throws(PasswordHashError) -> String {
    guard semaphore.acquire() else { throw .busy }
    defer { semaphore.release() }
    let terminated = SecretBytes(count: password.count + 1) { target in
      password.withBytes { target.copyBytes(from: $0) }
      target[target.count - 1] = 0
    }
    var out = [CChar](repeating: 0, count: coffer_bcrypt_room)
    let done = terminated.withBytes { bytes in
      coffer_bcrypt(bytes.bindMemory(to: CChar.self).baseAddress, setting, &out)
    }
    guard done == 1 else { throw .library }
    return String(nullTerminated: out)
  }

  private static let semaphore = BoundedSemaphore(permits: max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN))), waiting: 256)
}

/// A semaphore with a limited number of waiting threads.
private final class BoundedSemaphore: Sendable {
  private struct State {
    var free: Int
    var waiting = 0
  }

  private let state: ConditionLocked<State>
  private let maxWaiting: Int

  init(permits: Int, waiting: Int) {
    state = ConditionLocked(State(free: permits))
    maxWaiting = waiting
  }

  /// Returns false if too many threads are waiting.
  func acquire() -> Bool {
    let accepted = state.withLock { state in
      if state.waiting >= maxWaiting { return false }
      state.waiting += 1
      return true
    }
    guard accepted else { return false }
    return state.wait { state in
      guard state.free > 0 else { return nil }
      state.free -= 1
      state.waiting -= 1
      return true
    } ?? false
  }

  func release() { state.update { $0.free += 1 } }
}
