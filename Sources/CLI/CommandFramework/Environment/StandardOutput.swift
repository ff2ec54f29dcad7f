internal import Files
internal import Glibc
internal import Primitives

/// The standard output of this process. It remembers a failed write, so that a command whose output is lost, such as
/// new unseal keys on a full disk, does not end with success.
package enum StandardOutput {
  private static let failure: Locked<FileFailure?> = Locked(nil)

  static func write(_ bytes: [UInt8]) {
    do throws(FileFailure) { try OpenFile(borrowing: STDOUT_FILENO).write(bytes) } catch {
      // A reader such as `head` has stopped reading, or the caller has closed the output, on purpose.
      if error.code != EPIPE, error.code != EBADF { failure.withLock { $0 = error } }
    }
  }

  /// Returns the exit status of a command, and reports if its output is incomplete.
  package static func exitStatus(after status: Int32) -> Int32 {
    guard let failure = failure.withLock({ $0 }) else { return status }
    let message = "Error writing the output: \(SystemError.goText(failure.code))\n"
    try? OpenFile(borrowing: STDERR_FILENO).write(Array(message.utf8))
    return status == 0 ? 1 : status
  }
}
