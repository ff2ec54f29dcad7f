internal import Primitives
internal import ServerLogging

/// The command that tells a program about its new file.
struct TemplateCommand: Sendable {
  let configuration: CommandLineConfiguration
  let variables: StringMap<String>
  let log: Logger

  /// Returns false if it has failed, as far as the agent waits for it.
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
      // It can be a service that never ends.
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
