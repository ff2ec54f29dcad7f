internal import CSandbox
internal import Glibc
internal import Primitives

/// Whether this process can use Landlock.
enum LandlockSupport: Sendable, Equatable {
  case version(Int32)
  case missing
  /// A filter of system calls around the server kills whoever tries.
  case fatal

  static let unitRemedy: String =
    "add landlock_create_ruleset, landlock_add_rule and landlock_restrict_self to SystemCallFilter= in the "
    + "server's systemd unit"

  /// Tries it in a child process.
  static func ofSystem() throws(PluginStartError) -> LandlockSupport {
    let id = coffer_sandbox_try_landlock()
    guard id > 0 else { throw PluginStartError("cannot start a process: \(SystemError.text(errno))") }
    let deadline = Deadline(after: .seconds(30))
    while !coffer_child_has_ended(id, false) && !deadline.hasPassed { WallClock.blockThread(for: .milliseconds(1)) }
    kill(id, SIGKILL)
    switch ProgramExit(reaping: id) {
    case .status(0): return .missing
    case .status(let version): return .version(version)
    case .signal(SIGSYS): return .fatal
    case let other: throw PluginStartError("the process that tries Landlock failed: \(other)")
    }
  }

  /// The version whose rights confine a plugin, or 0 for none.
  func usedVersion(mayBeMissing: Bool) throws(PluginStartError) -> Int32 {
    switch self {
    case .version(let version): return version
    case _ where mayBeMissing: return 0
    case .fatal: throw PluginStartError("a filter of system calls forbids Landlock: \(Self.unitRemedy)")
    case .missing:
      throw PluginStartError(
        "Landlock is not available, so plugins could read the server's keys and data: use Linux 5.13 or later with "
          + "Landlock enabled, or accept that with plugin_allow_without_landlock = true")
    }
  }
}
