import Glibc
import Testing

/// Runs the operator and the agent through random histories in virtual time, against models of Coffer and of the
/// Kubernetes API server. The invariants are:
///
/// 1. If a resource is ready, its Secret has a current and valid credential. A change may take five seconds, a minute
///    if streams stay shut, or the refresh interval if the server sends no event for it. The same is true of the
/// agent's files.
/// 2. No value that exists nowhere else is lost, and no credential is revoked while pods use it.
/// 3. Each change of content restarts a workload once, and nothing else does. Each write, new credential and hold is
///    justified by a user's action or an expiry.
/// 4. When the faults stop, all resources become ready, and no unused lease remains.
/// 5. When the resources are deleted, the operator sends no more requests, and keeps no token.
@Suite struct DeliverySimulationTests {
  private static func setting(_ name: String) -> UInt64? { getenv(name).flatMap { UInt64(String(cString: $0)) } }

  /// The seeds of the simulated histories. `COFFER_HISTORIES` sets their number, and `COFFER_FIRST_HISTORY` the first
  /// seed.
  private static let seeds: [UInt64] = {
    let first = setting("COFFER_FIRST_HISTORY") ?? 0
    let count = setting("COFFER_HISTORIES") ?? (getenv("COFFER_ALL_ROUNDS") == nil ? 100 : 10_000)
    // In these, two logins of one identity have a token each when the operator starts, or when a timeout changes.
    let rare: [UInt64] = [826, 6631]
    return Array(first..<first + count) + rare.filter { $0 >= first + count }
  }()

  @Test(arguments: seeds)
  func theInvariantsHold(seed: UInt64) throws {
    if seed % 5 == 4 { try AgentHistory(seed: seed).play() } else { try OperatorHistory(seed: seed).play() }
  }
}
