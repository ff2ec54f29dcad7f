internal import Primitives

extension Node {
  /// Whether nothing could open a snapshot: every seal has failed its last test, and there are no unseal keys. Failed
  /// seals are tried again first, for five seconds at most, because they may work by now.
  package func hasNoWorkingKey(_ state: ActiveState) -> Bool {
    guard wrapping.lastReport.hasNoWorkingKey else { return false }
    state.systemsCheck.run(atMost: .seconds(5)) { [wrapping] in wrapping.checkSeals() }
    return wrapping.lastReport.hasNoWorkingKey
  }
}
