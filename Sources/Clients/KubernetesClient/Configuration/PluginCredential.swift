internal import Primitives

/// Keeps what a credential plugin printed until it expires or the API server refuses it.
final class PluginCredential: ClusterCredential {
  typealias Run = @Sendable () throws(KubernetesError) -> (credential: PresentedCredential, expires: Timestamp?)

  /// A request needs some time to arrive.
  private static let margin = TimeSpan.seconds(10)

  private let run: Run
  private let clock: WallClock
  private let kept = Locked<(credential: PresentedCredential, expires: Timestamp?)?>(nil)
  private let mutex = FiberMutex(())

  init(run: @escaping Run, clock: WallClock = .system) {
    self.run = run
    self.clock = clock
  }

  func current() throws(KubernetesError) -> PresentedCredential {
    if let credential = valid() { return credential }
    // One run serves all requests that wait for it.
    return try mutex.withLock { (_) throws(KubernetesError) in
      if let credential = valid() { return credential }
      let new = try run()
      kept.withLock { $0 = new }
      return new.credential
    }
  }

  func wasRefused(_ credential: PresentedCredential) -> Bool {
    kept.withLock { kept in
      if kept?.credential == credential { kept = nil }
      return true
    }
  }

  private func valid() -> PresentedCredential? {
    let now = clock.now()
    return kept.withLock { kept in
      guard let kept, kept.expires.map({ now < $0 - Self.margin }) ?? true else { return nil }
      return kept.credential
    }
  }
}
