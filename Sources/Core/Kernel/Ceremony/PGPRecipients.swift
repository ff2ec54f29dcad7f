internal import EngineAPI
internal import OpenPGP
internal import Primitives
internal import SecretMemory

/// The PGP keys of the people who get key shares. The first share is for the first key, and so on.
struct PGPRecipients: Sendable {
  private let keys: [PGPPublicKey]

  static let none = PGPRecipients()
  private init() { keys = [] }

  /// - Throws: an `EngineError` that begins with `context`.
  init(_ texts: [String], context: String) throws(EngineError) {
    var keys: [PGPPublicKey] = []
    for text in texts { keys.append(try Self.key(text, context: context)) }
    self.keys = keys
  }

  static func key(_ text: String, context: String) throws(EngineError) -> PGPPublicKey {
    do throws(PGPError) { return try PGPPublicKey(base64: text) } catch {
      throw .invalid("\(context)error parsing given PGP key: \(error)")
    }
  }

  var isEmpty: Bool { keys.isEmpty }
  var fingerprints: [String] { keys.map(\.fingerprint) }

  /// Encrypts each share for its holder. The message contains the share in hexadecimal. Without keys, the shares remain
  /// as they are.
  func encrypt(_ shares: [SecretBytes]) throws -> [SecretBytes] {
    guard !keys.isEmpty else { return shares }
    guard keys.count == shares.count else { throw EngineError.invalid("incorrect number of PGP keys") }
    return try zip(keys, shares).map { key, share in
      let text = SecretBytes(copying: share.withBytes { Hex.encode($0) }.utf8)
      return SecretBytes(copying: try key.encrypt(text))
    }
  }
}

extension PGPPublicKey {
  /// The form in which clients get a root token.
  func encrypt(token: String) throws(PGPError) -> String {
    Base64.encode(try encrypt(SecretBytes(copying: token.utf8)))
  }
}
