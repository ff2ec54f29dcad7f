internal import Primitives
internal import ServerLogging

/// The command that the agent runs after rendering a template, to tell a program about its new file.
struct TemplateCommand: Sendable {
  let configuration: CommandLineConfiguration
  let variables: StringMap<String>
  let log: Logger

  /// Runs a template's command. Returns false if the command cannot start, fails or times out. Without a timeout, the
  /// agent does not wait, and a successful start counts as success.
  func run() -> Bool {
    let log = log
    let name = configuration.words[0]
    var program = ChildProcess.Command(configuration.words, variables: variables)
    program.hasInput = false
    let child: ChildProcess
    do throws(ChildProcessError) { child = try ChildProcess(program) } catch {
      log.error("a command cannot run", [("error", error.description)])
      return false
    }
    let report: @Sendable (Int32) -> Void = { status in
      if status != 0 { log.error("a command failed", [("command", name), ("status", "\(status)")]) }
    }
    guard configuration.timeout > .zero else {
      // Without a timeout, do not wait for the command: it can be a service that never exits.
      BackgroundThread { report(child.wait()) }?.detach()
      return true
    }
    guard let status = child.wait(atMost: configuration.timeout) else {
      log.error("a command took too long", [("command", name)])
      return false
    }
    report(status)
    return status == 0
  }
}
