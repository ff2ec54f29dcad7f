internal import Agent
internal import Client
internal import CommandFramework
internal import Glibc
internal import HTTPClient
internal import HTTPServer
internal import Primitives
internal import ServerLogging
internal import ServerMetrics

/// Runs an agent or a proxy with its log, listeners and signal handling.
struct AgentProcess {
  private static let shutdownTimeout = TimeSpan.seconds(5)

  let program: AgentProgram
  let configuration: AgentConfiguration
  let log: LogPlan
  let client: ClientConfiguration
  let variables: StringMap<String>
  let version: String

  /// - Returns: the exit status.
  func run(_ printLine: (String) -> Void) throws -> Int32 {
    // Before any thread starts, because threads inherit the blocked signals.
    let signals = ProcessSignals()
    ProcessMemory.keepSmall()
    ProcessMemory.forbidDumps()
    let logFile = try log.file.map {
      try ServerLogFile(path: $0, rotation: log.rotation, clock: .system, open: AgentOutput.open)
    }
    let standardError = LogSink.descriptor(STDERR_FILENO)
    let sink = LogSink(format: log.format, level: log.level) { line in
      standardError(line)
      logFile?.write(line)
    }
    let logger = sink.logger(program.name)
    let server = ServerAccess(
      client, http: CurlHTTPClient(variables: variables), warn: { logger.warn("the server warns", [("warning", $0)]) })
    let agent = Agent(configuration, AgentEnvironment(server: server, variables: variables, log: sink))
    if let problem = agent.check() { throw CommandFailure.local(problem) }
    // Scripts wait until the PID file is gone, so it is removed after the sockets.
    var pid: PIDFile?
    defer { pid?.remove() }
    let proxy = try configuration.proxy.map { try RunningProxy(program, $0, agent, server: server, log: sink) }
    defer { proxy?.stop(grace: Self.shutdownTimeout) }
    pid = try configuration.pidFile.map { try PIDFile(path: $0, open: AgentOutput.open) }

    let name = program == .agent ? "Agent" : "Proxy"
    printLine("==> Coffer \(name) started! Log data will stream in below:\n")
    printLine("==> Coffer \(name) configuration:\n")
    for (name, value) in summary {
      printLine("\(String(repeating: " ", count: max(0, 24 - name.count)))\(name): \(value)")
    }
    printLine("")
    for warning in configuration.warnings { logger.info(warning) }
    handle(signals, agent, proxy, logFile)
    let status = agent.run()
    logger.info("stopped", [("status", "\(status)")])
    return status
  }

  private var summary: [(String, String)] {
    let listeners = (configuration.proxy?.listeners ?? []).enumerated().map { offset, listener in
      ("Listener \(offset + 1)", "\(listener.listener.address)")
    }
    return [("Server", client.address.origin)] + listeners + [("Log Level", log.level.rawValue), ("Version", version)]
  }

  /// Receives the signals on another thread, while the agent runs on this one.
  private func handle(_ signals: ProcessSignals, _ agent: Agent, _ proxy: RunningProxy?, _ logFile: ServerLogFile?) {
    BackgroundThread {
      while true {
        let signal = signals.next().number
        switch signal {
        case SIGTERM, SIGINT: agent.stop()
        case SIGHUP:
          logFile?.reopen()
          proxy?.reloadCertificates()
          agent.reload()
        default: agent.forward(signal)
        }
      }
    }?.detach()
  }
}
