package import AWSSignature
package import Primitives

/// Keeps temporary keys, and fetches new ones before they expire.
package final class TemporaryCredentials: AWSCredentialSource {
  /// Keys with their expiry; nil if they have none.
  package struct Lease: Sendable {
    package var keys: AWSKeys
    package var expires: Timestamp?

    package init(keys: AWSKeys, expires: Timestamp?) {
      self.keys = keys
      self.expires = expires
    }
  }

  /// Fetching begins so long before the keys expire.
  private static let margin = TimeSpan.minutes(5)

  private let clock: WallClock
  private let fetch: @Sendable () throws(AWSError) -> Lease
  private let current = Locked<Lease?>(nil)

  package init(clock: WallClock, fetch: @escaping @Sendable () throws(AWSError) -> Lease) {
    self.clock = clock
    self.fetch = fetch
  }

  package func keys() throws(AWSError) -> AWSKeys {
    let now = clock.now()
    let known = current.withLock { $0 }
    func isValid(for span: TimeSpan) -> Bool {
      known.map { lease in lease.expires.map { now + span < $0 } ?? true } ?? false
    }
    if let known, isValid(for: Self.margin) { return known.keys }
    do throws(AWSError) {
      let new = try fetch()
      current.withLock { $0 = new }
      return new.keys
    } catch {
      // The old keys work until they expire, and the next request tries again.
      if let known, isValid(for: .zero) { return known.keys }
      throw error
    }
  }
}
