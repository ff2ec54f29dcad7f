package import Primitives

/// A plugin's process. It is killed when the last reference ends.
package final class RunningProgram: Sendable {
  package let id: Int32
  private let program: ProgramFile
  private let watcher: ProgramWatcher
  /// Nil without Landlock.
  private let granted: GrantedFiles?

  init(
    _ request: SandboxRequest, granted: GrantedFiles?, endedPrograms: EndedPrograms,
    log: @escaping @Sendable (String) -> Void, onExit: @escaping @Sendable (String) -> Void
  ) throws(PluginStartError) {
    let watcher = ProgramWatcher(endedPrograms: endedPrograms)
    guard let thread = BackgroundThread({ watcher.run(request, log: log, onExit: onExit) }) else {
      throw PluginStartError("cannot start a thread for the plugin")
    }
    thread.detach()
    _ = watcher.state.wait(atMost: .seconds(2 * ProgramWatcher.execTimeout.seconds)) { $0.start }
    // A watcher that finds this result kills its child.
    let start = watcher.state.withLock {
      let start = $0.start ?? .failure(PluginStartError("the plugin's process did not start in time"))
      $0.start = start
      return start
    }
    id = try start.get()
    program = request.program
    self.watcher = watcher
    self.granted = granted
  }

  deinit { kill() }

  /// The first line of standard output, without its line feed.
  package func firstLine(until deadline: Deadline) throws(PluginStartError) -> String {
    guard let line = watcher.state.wait(atMost: deadline.remaining, until: { $0.firstLine }) else {
      throw PluginStartError("the plugin did not print its first line in time")
    }
    return try line.get()
  }

  /// Hashes the executed file again, because it could be overwritten in place between the first check and the exec.
  package func verifyUnchanged() throws(PluginStartError) { try program.verify() }

  /// See `GrantedFiles.replacedPath`.
  package func replacedPath(isThorough: Bool) -> String? { granted?.replacedPath(isThorough: isThorough) }

  /// False if the process still runs at the deadline.
  package func waitForExit(until deadline: Deadline) -> Bool {
    watcher.state.wait(atMost: deadline.remaining) { $0.hasEnded ? true : nil } ?? false
  }

  /// Sends SIGKILL. Does nothing after the process has ended.
  package func kill() { watcher.kill() }
}
