internal import Glibc
internal import Primitives

/// Carries out the actions of the supervisor.
extension AgentLoop {
  /// Does what is due. Returns when to call this again.
  func performProgram() -> Timestamp? {
    while let action = supervisor?.next(at: now) {
      switch action {
      case .start(let variables): start(variables)
      case .signal(let number): child?.signal(number)
      case .kill: child?.signal(SIGKILL)
      case .exit(let status):
        end(status)
        return nil
      case .wait(let time): return time
      }
    }
    return nil
  }

  /// Passes the variables on when all of them have values.
  func setVariable(_ name: String, to value: String) {
    values[name] = value
    guard runner.isComplete else { return }
    supervisor?.rendered(values, at: now)
    values = [:]
  }

  private func start(_ secrets: StringMap<String>) {
    guard let exec = configuration.exec else { return }
    var variables = environment.variables
    variables.merge(secrets) { _, secret in secret }
    var command = ChildProcess.Command(exec.command, variables: variables)
    do throws(ChildProcessError) {
      command.standardOutput = try Self.open(exec.standardOutput)
      command.standardError = try Self.open(exec.standardError)
      defer {
        for descriptor in [command.standardOutput, command.standardError] { if let descriptor { close(descriptor) } }
      }
      let child = try ChildProcess(command)
      self.child = child
      log.info("started the program")
      let events = events
      guard let thread = BackgroundThread({ events.post(.programExited(child.wait())) }) else {
        child.signal(SIGKILL)
        return fail("no thread for the program")
      }
      thread.detach()
    } catch {
      fail("the program cannot be started: \(error)")
    }
  }

  private static func open(_ path: String?) throws(ChildProcessError) -> Int32? {
    guard let path else { return nil }
    let descriptor = AgentOutput.open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o640)
    if descriptor < 0 { throw ChildProcessError(LocalFileError("open", path).description) }
    return descriptor
  }
}
