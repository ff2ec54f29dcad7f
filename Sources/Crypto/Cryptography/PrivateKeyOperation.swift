internal import Primitives

extension AsymmetricKey {
  /// The largest RSA key that is used on the fiber itself. A private-key operation takes half a millisecond with 2048
  /// bits, and five times as long with twice as many.
  private static let maxFiberBits = 2048

  /// Runs an operation with a private key. Long RSA operations run on another thread, so that they do not block the
  /// carrier.
  func runPrivateKeyOperation<R>(_ body: () throws(CryptographyError) -> R) throws(CryptographyError) -> R {
    if case .rsa(let bits) = kind, bits > Self.maxFiberBits { return try Blocking.run(body) }
    Fiber.yieldUntilIdle()
    return try body()
  }
}
