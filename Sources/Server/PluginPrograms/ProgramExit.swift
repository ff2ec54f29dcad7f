internal import Glibc
internal import Primitives

/// How a child process ended.
enum ProgramExit: Sendable, CustomStringConvertible {
  case status(Int32)
  case signal(Int32)
  case unknown

  /// The process must have ended, or have been killed.
  init(reaping id: Int32) {
    var status: Int32 = 0
    var result: Int32
    repeat { result = waitpid(id, &status, 0) } while result < 0 && errno == EINTR
    self = result < 0 ? .unknown : status & 0x7F == 0 ? .status(status >> 8 & 0xFF) : .signal(status & 0x7F)
  }

  var description: String {
    switch self {
    case .status(let status): "it ended with status \(status)"
    case .signal(SIGSYS):
      "it was killed by signal \(SIGSYS) for a forbidden system call; under systemd, see SystemCallFilter= in the unit"
    case .signal(let number): "it was killed by signal \(number)"
    case .unknown: "it ended"
    }
  }
}
