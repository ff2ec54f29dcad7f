internal import CSandbox
internal import Glibc
internal import Primitives

/// The thread of one program: it forks the process, drains its output and reaps it.
///
/// The kernel kills a plugin when the thread that forked it ends. This thread ends only after the plugin, or with the
/// server.
final class ProgramWatcher: Sendable {
  struct State {
    var start: Result<Int32, PluginStartError>?
    /// Nil before the fork, and from the moment at which another process could get the ID.
    var killableID: Int32?
    var firstLine: Result<String, PluginStartError>?
    var hasEnded: Bool = false
  }

  static let maxFirstLineBytes: Int = 16 << 10
  static let execTimeout: TimeSpan = .seconds(30)
  /// The pipes show a plugin's end at once, unless it has passed them to another process.
  private static let exitCheckMilliseconds: Int32 = 5000
  /// A pipe holds 1 MiB at most, and the rest of an ended plugin's output is read in this many pieces.
  private static let maxReadsAfterExit: Int = 16

  let state: ConditionLocked<State> = ConditionLocked(State())
  private let endedPrograms: EndedPrograms

  init(endedPrograms: EndedPrograms) { self.endedPrograms = endedPrograms }

  func kill() {
    state.withLock { if let id = $0.killableID { _ = Glibc.kill(id, SIGKILL) } }
  }

  /// Calls `onExit` unless the start fails.
  func run(_ request: SandboxRequest, log: @escaping @Sendable (String) -> Void, onExit: (String) -> Void) {
    let child: coffer_sandbox_child
    do { child = try request.fork() } catch {
      state.update { $0.start = .failure(error) }
      return
    }
    defer { for pipe in [child.output, child.errors] { close(pipe) } }
    state.withLock { $0.killableID = child.id }
    let failure = request.failure(of: child, until: Deadline(after: Self.execTimeout))
    close(child.report)
    let isWanted = state.update {
      guard $0.start == nil else { return false }
      $0.start = failure.map { .failure($0) } ?? .success(child.id)
      return failure == nil
    }
    guard isWanted else {
      kill()
      _ = reap(child.id)
      return
    }

    var errorLines = ErrorLines(log: log)
    drain(child, into: &errorLines)
    errorLines.finish()
    let how = reap(child.id).description
    let lastWords = errorLines.summary.isEmpty ? "" : "; its last output was: \(errorLines.summary)"
    state.update {
      $0.firstLine = $0.firstLine ?? .failure(PluginStartError("the plugin did not start: \(how)\(lastWords)"))
      $0.hasEnded = true
    }
    onExit(how)
  }

  private func drain(_ child: coffer_sandbox_child, into errorLines: inout ErrorLines) {
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 64 << 10, alignment: 1)
    defer { buffer.deallocate() }
    var pipes = [child.output, child.errors].map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
    var firstLine: [UInt8]? = []
    var readsAfterExit = 0
    while pipes.contains(where: { $0.fd >= 0 }) && readsAfterExit < Self.maxReadsAfterExit {
      let hasEnded = coffer_child_has_ended(child.id, false)
      if hasEnded { readsAfterExit += 1 }
      errorLines.startPeriodIfDue()
      guard poll(&pipes, nfds_t(pipes.count), hasEnded ? 0 : Self.exitCheckMilliseconds) > 0 else { continue }
      for index in pipes.indices where pipes[index].revents != 0 {
        let count = read(pipes[index].fd, buffer.baseAddress, buffer.count)
        let piece = UnsafeRawBufferPointer(start: buffer.baseAddress, count: max(count, 0))
        if piece.isEmpty {
          if count == 0 || errno != EINTR { pipes[index].fd = -1 }
        } else if pipes[index].fd == child.errors {
          errorLines.add(piece)
        } else if let begun = firstLine {
          firstLine = continueFirstLine(begun + piece)
        }
      }
    }
  }

  /// Nil once the line is complete or too long.
  private func continueFirstLine(_ bytes: [UInt8]) -> [UInt8]? {
    if let end = bytes.prefix(Self.maxFirstLineBytes + 1).firstIndex(of: 0x0A) {
      state.update { $0.firstLine = .success(String(decoding: bytes[..<end], as: UTF8.self)) }
      return nil
    }
    if bytes.count <= Self.maxFirstLineBytes { return bytes }
    state.update { $0.firstLine = .failure(PluginStartError("the plugin's first line is longer than 16 kB")) }
    return nil
  }

  private func reap(_ id: Int32) -> ProgramExit {
    _ = coffer_child_has_ended(id, true)
    state.withLock { $0.killableID = nil }
    endedPrograms.add(id)
    return ProgramExit(reaping: id)
  }
}
