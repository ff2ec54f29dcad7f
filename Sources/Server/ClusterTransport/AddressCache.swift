internal import Primitives
internal import SocketStream

/// The addresses of the members' names. A partition often cuts off the name server, too, and a lookup can outlast it by
/// seconds. So only the first lookup of a name is waited for.
final class AddressCache: Sendable {
  typealias Lookup = @Sendable (_ name: String) throws(SocketError) -> [SystemAddress]

  private let lookUp: Lookup
  private let known: Locked<StringMap<[SystemAddress]>> = Locked([:])
  private let refreshing: Locked<StringSet> = Locked([])

  init(lookUp: @escaping Lookup) { self.lookUp = lookUp }

  func addresses(of name: String) throws(SocketError) -> [SystemAddress] {
    if let addresses = known.withLock({ $0[name] }) { return addresses }
    return try resolve(name)
  }

  /// Looks the name up again in the background, because its addresses did not work.
  func refresh(_ name: String) {
    guard known.withLock({ $0[name] != nil }), refreshing.withLock({ $0.insert(name).inserted }) else { return }
    let finish: @Sendable () -> Void = { [self] in refreshing.withLock { _ = $0.remove(name) } }
    let thread = BackgroundThread { [self] in
      _ = try? resolve(name)
      finish()
    }
    if let thread { thread.detach() } else { finish() }
  }

  private func resolve(_ name: String) throws(SocketError) -> [SystemAddress] {
    do throws(SocketError) {
      let addresses = try lookUp(name)
      known.withLock { $0[name] = addresses }
      return addresses
    } catch {
      if error.kind != .timeout { known.withLock { $0[name] = nil } }
      throw error
    }
  }
}
