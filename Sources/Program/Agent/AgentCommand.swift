internal import Agent
internal import Client
internal import CommandFramework
internal import Files
internal import Primitives
internal import ServerLogging

/// `coffer agent` and `coffer proxy`. They have the same flags.
struct AgentCommand: Command {
  private static let config = Flag<[String]>("config", "Configuration file or folder. Repeatable.")
  private static let exitAfterAuth = Flag<Bool>(
    "exit-after-auth", "Exit when the token and all templates are written.")

  private let program: AgentProgram
  let words: [String]

  init(_ program: AgentProgram) {
    self.program = program
    words = [program.name]
  }

  var synopsis: String {
    program == .agent ? "Log in and keep secrets in files or variables" : "Forward requests, with a token and a cache"
  }
  let usage = "-config=FILE"

  var details: String {
    program == .agent
      ? """
      Logs in to the server and keeps the token valid. Writes the token to files, renders templates with secrets, and
      updates them when secrets change. It can also start a program that gets secrets as environment variables. Reads
      the configuration files of Vault Agent. For a single command, use "coffer exec", which needs no configuration.

      Run an agent:                       coffer agent -config=/etc/coffer/agent.hcl
      Write all files once and exit:      coffer agent -config=/etc/coffer/agent.hcl -exit-after-auth
      """
      : """
      Accepts requests on its own listeners and forwards them to the server. It can log in by itself and add its token
      to requests, and keep responses with leases. Reads the configuration files of Vault Proxy.

      Run a proxy:      coffer proxy -config=/etc/coffer/proxy.hcl
      """
  }

  var flags: [any AnyFlag] {
    [
      Self.config, Self.exitAfterAuth, ServerCommand.logLevel, ServerCommand.logFormat, ServerCommand.logFile,
      ServerCommand.logRotateBytes, ServerCommand.logRotateDuration, ServerCommand.logRotateMaxFiles,
      ServerCommand.disableGatedLogs,
    ]
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    let paths = call[Self.config]
    if paths.isEmpty { throw .local("Must specify exactly at least one config path using -config") }
    if let missing = paths.first(where: { !File.exists($0) }) {
      throw .local("Error loading configuration: stat \(missing): no such file or directory")
    }
    var configuration: AgentConfiguration
    do { configuration = try AgentConfigurationReader(program).read(paths: paths) } catch { throw .local("\(error)") }
    if call[Self.exitAfterAuth] { configuration.exitsAfterAuth = true }
    let process = AgentProcess(
      program: program, configuration: configuration, log: try logPlan(call, configuration.log),
      client: try client(call, configuration.server), variables: call.environment.inheritedVariables,
      version: call.environment.version)
    let status: Int32
    do { status = try process.run { call.print($0) } } catch let failure as CommandFailure { throw failure } catch {
      throw .local("\(error)")
    }
    if status != 0 { throw CommandFailure(status: status) }
  }

  /// Flags override environment variables, which override the files.
  private func client(_ call: Invocation, _ settings: ServerSettings) throws(CommandFailure) -> ClientConfiguration {
    var variables = settings.variables
    variables.merge(call.environment.variables.filter { !$0.value.isEmpty }) { _, variable in variable }
    // These are for the clients of agents. The first two would lead the agent to itself.
    for name in ["VAULT_AGENT_ADDR", "VAULT_PROXY_ADDR", "VAULT_TOKEN", "VAULT_WRAP_TTL"] { variables[name] = nil }
    return try call.configuration(variables: variables)
  }

  private func logPlan(_ call: Invocation, _ settings: LogSettings) throws(CommandFailure) -> LogPlan {
    func text(_ flag: Flag<String>, _ configured: String?) -> String? {
      call[flag].isEmpty ? configured : call[flag]
    }
    let level = text(ServerCommand.logLevel, settings.level)
    // Scripts search for this text.
    if let level, LogLevel(api: level) == nil { throw .local("unknown log level: \(level)") }
    let overrides = LogOverrides(
      level: level, format: text(ServerCommand.logFormat, settings.format)?.lowercased(),
      file: text(ServerCommand.logFile, settings.file),
      rotateBytes: call.given(ServerCommand.logRotateBytes) ?? settings.rotateBytes,
      rotateDuration: call.given(ServerCommand.logRotateDuration) ?? settings.rotateDuration,
      rotateMaxFiles: call.given(ServerCommand.logRotateMaxFiles) ?? settings.rotateMaxFiles)
    var plan = LogPlan()
    do { try overrides.apply(to: &plan) } catch let failure as CommandFailure { throw failure } catch {
      throw .local("\(error)")
    }
    return plan
  }
}
