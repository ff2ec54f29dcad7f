internal import Glibc
internal import Primitives

/// Divides the file descriptors of a server, so that connections, which anybody can open, leave a quarter of them to
/// the storage, the audit devices and calls of other systems.
package enum DescriptorBudget {
  package static var clients: Int { limit / 2 }
  static var peers: Int { limit / 4 }
  /// The streams that a standby passes on. Those of several standbys leave room in the leader's `peers`.
  static var relayedStreams: Int { min(2048, limit / 32) }

  /// The server raises its soft limit to this.
  private static var limit: Int {
    var limit = rlimit()
    guard getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 else { return .max }
    return Int(clamping: limit.rlim_max)
  }
}
