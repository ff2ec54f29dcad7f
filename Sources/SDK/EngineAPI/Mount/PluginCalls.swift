package import Primitives

/// The work that the plugins of a node are doing, so that a planned stop can let it finish. A plugin keeps no record of
/// what it intends, so nobody can complete its work for it.
///
/// An *operation* can make or replace a credential, and lasts until its result is stored. A *call* is one exchange with
/// a plugin. A pause refuses operations at once, and calls only when no operation is left that could need them.
package final class PluginCalls: Sendable {
  /// Stands for an operation or a call until it ends.
  package final class Ticket: Sendable {
    private let owner: Locked<PluginCalls?>
    private let isOperation: Bool

    fileprivate init(_ owner: PluginCalls, isOperation: Bool) {
      self.owner = Locked(owner)
      self.isOperation = isOperation
    }

    package func end() {
      owner.withLock { $0.take() }?.counts.update { if isOperation { $0.operations -= 1 } else { $0.calls -= 1 } }
    }
  }

  private struct Counts {
    var operations: Int = 0
    var calls: Int = 0
    var pauses: Int = 0
  }

  package static let refusal: String = "this node is ending its work as the leader; try again"

  /// The longest time for which a listener lets its clients wait.
  package let longestRequest: TimeSpan
  private let isLeading: @Sendable () -> Bool
  private let counts: ConditionLocked<Counts> = ConditionLocked(Counts())

  package init(longestRequest: TimeSpan = .zero, isLeading: @escaping @Sendable () -> Bool = { true }) {
    self.longestRequest = min(longestRequest, .hours(24))
    self.isLeading = isLeading
  }

  /// The time that a plugin has for a call. Plugins are written for Vault's 90 seconds.
  package var limit: TimeSpan { max(longestRequest, .seconds(90)) }

  package func beginOperation() throws(EngineError) -> Ticket {
    let isAdmitted =
      isLeading()
      && counts.withLock { counts in
        if counts.pauses == 0 { counts.operations += 1 }
        return counts.pauses == 0
      }
    guard isAdmitted else {
      var error: EngineError = .busy(Self.refusal)
      error.code = .pluginIsDown
      throw error
    }
    return Ticket(self, isOperation: true)
  }

  /// Nil if the call is refused.
  package func beginCall() -> Ticket? {
    let isAdmitted = counts.withLock { counts in
      guard counts.pauses == 0 || counts.operations > 0 else { return false }
      counts.calls += 1
      return true
    }
    return isAdmitted ? Ticket(self, isOperation: false) : nil
  }

  /// Refuses new work until `resume` has been called as often as this, and waits for the running work.
  /// - Returns: false if some is still running at the deadline.
  @discardableResult
  package func pause(waitingUntil end: Deadline) -> Bool {
    counts.withLock { $0.pauses += 1 }
    return counts.wait(atMost: end.remaining) { $0.operations + $0.calls == 0 ? true : nil } ?? false
  }

  package func resume() { counts.withLock { $0.pauses -= 1 } }
}

/// A request to a plugin that the mount reports as interrupted, unless it is settled before it ends.
package protocol PluginOperation: Sendable {
  /// Nothing can be left behind any more: the plugin has made no secret, or that has a lease or is revoked.
  func settle()

  /// Lets a planned stop go on.
  func end()
}
