internal import Primitives
internal import SealAPI
internal import SecretMemory

/// Tries one seal on the root key that is stored for it, and wraps that again if the seal's key was rotated. It stores
/// nothing.
struct SealCheck: Sendable {
  /// Whether the seal's current key has wrapped the root key.
  enum Version: Sendable {
    case current
    /// The stored root key needs an old key, for this reason. `detail` may name files, so it is not public.
    case old(reason: String, detail: SealError?)
    case unknown(SealError)

    var error: SealError? {
      switch self {
      case .current: nil
      case .old(_, let detail): detail
      case .unknown(let error): error
      }
    }
  }

  let named: NamedSeal
  /// The wrapped root key to keep.
  private(set) var wrapped: SealedRootKey
  /// Why the seal could not unseal the node; nil if it could.
  private(set) var failure: SealError?
  private(set) var version: Version = .current
  /// Whether the root key is wrapped for `NamedSeal.overridden`. Only a rekey moves it away from that seal, because a
  /// rewrap would give it to a new seal unasked.
  private(set) var isOverridden: Bool = false

  init(_ named: NamedSeal, _ stored: SealedRootKey, rootKey: SecretBytes) {
    self.named = named
    wrapped = stored
    wrapped.name = named.name
    // Give the root key only to seals that had it before. Otherwise a changed configuration could add a seal.
    guard let error = named.unsealing.failure(toUnwrap: stored.key, to: rootKey) else {
      followRotation(rootKey)
      return
    }
    if let overridden = named.overridden, overridden.failure(toUnwrap: stored.key, to: rootKey) == nil {
      keep(for: overridden)
    } else {
      failure = error
      version = .unknown(error)
    }
  }

  private mutating func followRotation(_ rootKey: SecretBytes) {
    version = Self.version(of: wrapped.key, named.seal)
    guard case .old = version else { return }
    let next: SealedKey
    do throws(SealError) { next = try named.seal.wrap(rootKey) } catch {
      version = .old(reason: "its new key does not encrypt", detail: error)
      return
    }
    if let error = named.unsealing.failure(toUnwrap: next, to: rootKey) {
      version = .old(reason: "its new key encrypts, but does not decrypt", detail: error)
      return
    }
    // AWS KMS decrypts with any key of the region, so a stanza can unwrap what a variable's key has wrapped.
    if let overridden = named.overridden, overridden.failure(toUnwrap: wrapped.key, to: rootKey) == nil {
      keep(for: overridden)
      guard case .old = version, overridden.failure(toUnwrap: next, to: rootKey) == nil else { return }
      isOverridden = false
    }
    wrapped.key = next
    version = .current
  }

  private mutating func keep(for overridden: any Seal) {
    isOverridden = true
    version = Self.version(of: wrapped.key, overridden)
  }

  private static func version(of key: SealedKey, _ seal: any Seal) -> Version {
    // A seal learns here that its system encrypts with a new key.
    do throws(SealError) { try seal.check() } catch { return .unknown(error) }
    return seal.isRewrapDue(key) ? .old(reason: "only `operator rekey` moves it", detail: nil) : .current
  }

  /// Whether both seals are lost if one key is lost. Equal IDs are not enough, because two systems can have keys with
  /// the same name.
  func hasSameKey(as other: SealCheck, rootKey: SecretBytes) -> Bool {
    guard failure == nil, other.failure == nil, wrapped.type == other.wrapped.type else { return false }
    if let own = sealInUse.keyFingerprint, own == other.sealInUse.keyFingerprint { return true }
    return wrapped.key.keyID == other.wrapped.key.keyID
      && sealInUse.failure(toUnwrap: other.wrapped.key, to: rootKey) == nil
  }

  var sealInUse: any Seal { isOverridden ? named.overridden ?? named.seal : named.seal }
}

extension Seal {
  /// Nil if the seal unwraps `wrapped`, and the result is the root key.
  func failure(toUnwrap wrapped: SealedKey, to rootKey: SecretBytes) -> SealError? {
    do throws(SealError) {
      return try unwrap(wrapped) == rootKey ? nil : .refused("it wrapped another root key")
    } catch { return error }
  }
}
