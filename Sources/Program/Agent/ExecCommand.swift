internal import Agent
internal import AutoAuth
internal import Client
internal import CommandFramework
internal import Glibc
internal import HTTPClient
internal import Primitives
internal import SecretMemory
internal import ServerLogging

/// `coffer exec`: runs one program with secrets as environment variables.
struct ExecCommand: Command, ForwardsFlags {
  private static let variables = Flag<[String]>(
    "env",
    """
    Variable for the program and the field of a secret, as NAME=PATH#FIELD. Variables with the same path share one \
    request, so a lease's user name and password belong together. Repeatable.
    """)
  private static let secrets: Flag<[String]> = Flag(
    "from",
    """
    Secret whose fields all become variables. Their names may contain only letters, digits and _. Names that \
    control programs, such as PATH, LD_*, BASH_ENV, NODE_OPTIONS, HTTPS_PROXY and VAULT_*, are refused. \
    Repeatable.
    """)
  private static let files: Flag<[String]> = Flag(
    "env-file", "File with lines such as NAME=text and NAME=vault:PATH#FIELD. Repeatable.")
  private static let redact = Flag<Bool>(
    "redact", "Replace the secrets in the program's output. This guards against accidents only.")
  private static let method = Flag<String>(
    "method", "Log in with this auth method: jwt, kubernetes or approle. Default: use the current token."
  ).protecting
  private static let mount = Flag<String>("mount", "Path of the auth method, if it is not the default.")
  private static let role = Flag<String>("role", "Role for jwt and kubernetes, or the role ID for approle.")
    .protecting
  private static let credentials = Flag<String>(
    "credentials", "JWT or secret ID: @FILE reads a file, and $NAME an environment variable.")

  let words = ["exec"]
  let synopsis = "Run a program with secrets in its environment"
  let usage = "[-from=PATH] [-env-file=FILE] [-env=NAME=PATH#FIELD]… -- PROGRAM [ARGUMENT…]"
  let details = """
    Reads secrets, starts a program with them as environment variables, and exits with its status. No file contains the
    secrets, and no other process gets them. While the program runs, its token and leases are renewed. Afterwards, the
    leases are revoked, and so is the token if this command has logged in. Signals are passed on to the program.

    Run a migration:     coffer exec -env=PGPASSWORD=secret/shop/db#password -- ./migrate
    All fields:          coffer exec -from=secret/shop -- docker compose up
    In a pipeline:       coffer exec -method=jwt -role=deploy -credentials='$ID_TOKEN' \\
                           -env=API_KEY=secret/shop/api#key -- ./deploy

    -env wins over -env-file, and that over -from. Among flags of one kind, the last one wins.

    A file can use ${NAME} and ${NAME:-default}. NAME is a variable of an earlier line, of -env or of the environment,
    so URL=postgres://shop:${PASSWORD}@db can contain a secret.

    -redact replaces the secrets in the output, for build logs and for assistants that read them. It also finds their
    base64, URL and JSON forms. It guards against accidents, not against a program that wants to reveal a secret. Values
    of fewer than four characters are not replaced.

    Values of secrets are never expanded. Numbers, lists and objects become JSON. A file is parsed as by
    "migrate file". An unset NAME without a default is an error, and -from sets none. Text is inserted
    as it is, so a password in a URL is not percent-encoded. A reference must be a whole value. One that
    looks mistyped, such as secret/shop#key, is passed as text, with a warning.

    If a secret is revoked or replaced, or cannot be renewed any more, the command prints an error, and
    the program keeps running. Leases expire with their token.

    The program inherits ignored and blocked signals, as under nohup, and gets the hangup of the
    terminal. Send SIGKILL and the signals that stop a process to the process group. If a signal ends
    the program, the exit status is 128 plus its number. With -redact, the program's output is closed
    when it cannot be passed on, and the status is then not 0.

    With -output-policy or -output-curl-string, the command only warns, and starts no program.

    As in a shell, the status is 127 if the program does not exist, and 126 if it cannot be started.
    """
  let arity = Arity.custom(1 ... .max, few: "Missing the program: use -- PROGRAM [ARGUMENT…]", many: "")
  let takesData = true
  let flags: [any AnyFlag] = [variables, secrets, files, redact, method, mount, role, credentials]

  func run(_ call: Invocation) throws(CommandFailure) {
    let client = try call.configuration()
    if try call.client(withToken: false).showsInstead != nil {
      return call.warn("WARNING! exec cannot show its requests. It has sent none, and has not started the program.")
    }
    let status: Int32
    do throws(ExecError) { status = try run(settings(call), client, call.environment.inheritedVariables) } catch {
      throw error.status.map { CommandFailure(status: $0, error.description) } ?? .remote(error.description)
    }
    if status != 0 { throw CommandFailure(status: status) }
  }

  private func settings(_ call: Invocation) throws(ExecError) -> ExecSession.Settings {
    var variables = ProgramVariables()
    for path in call[Self.secrets] { try variables.add(secret: path) }
    let fields = try call[Self.variables].map { (text) throws(ExecError) in try VariableSource(text) }
    var files = FileVariables(environment: call.environment.inheritedVariables, fields: fields)
    for path in call[Self.files] {
      let bytes = try call.environment.files.read(path).mapError { ExecError($0.description) }.get()
      let text: String
      do { text = try TextFile.text(bytes) } catch { throw ExecError("\(path): \(error)") }
      for warning in try files.add(file: path, text: text) { call.warn(warning) }
    }
    variables.add(files)
    for field in fields { variables.add(field: field) }
    var settings = ExecSession.Settings(variables: variables, command: call.arguments, login: try login(call))
    settings.signals = .atStart
    settings.warn = Self.warn
    settings.masksOutput = call[Self.redact]
    settings.mountPath = call[Self.mount].isEmpty ? nil : call[Self.mount]
    return settings
  }

  private func run(
    _ settings: ExecSession.Settings, _ client: ClientConfiguration, _ variables: StringMap<String>
  ) throws(ExecError) -> Int32 {
    let signals = ProcessSignals(ProcessSignals.forwarded)
    ProcessMemory.forbidDumps()
    let server = ServerAccess(client, http: CurlHTTPClient(variables: variables), warn: Self.warn)
    let session = ExecSession(
      settings, AgentEnvironment(server: server, variables: variables, log: LogSink(level: .error)))
    let isInterrupted = ConditionLocked<Bool?>(nil)
    BackgroundThread {
      while true {
        let signal = signals.next()
        if signal.isMark { return isInterrupted.update { $0 = $0 ?? false } }
        if signal.number == SIGINT, signal.isForGroup { isInterrupted.update { $0 = true } }
        let hasProgram = session.signal(signal.number, hasReachedProgram: signal.isForGroup)
        // Nobody should have to wait for a server that does not respond.
        if !hasProgram, InheritedSignals.atStart.ends(signal.number) { exit(128 + signal.number) }
      }
    }?.detach()
    let status = try session.run()
    guard status == 128 + SIGINT else { return status }
    // After Ctrl-C, a shell ends its script or loop only if the command has died of the signal. The program can be gone
    // before the other thread has seen that signal.
    ProcessSignals.sendMark()
    if isInterrupted.wait(atMost: .seconds(10), until: { $0 }) == true { ProcessSignals.raise(SIGINT) }
    return status
  }

  @Sendable private static func warn(_ text: String) {
    let line = Array("WARNING! \(text)\n".utf8)
    _ = Glibc.write(STDERR_FILENO, line, line.count)
  }

  // MARK: Login

  private func login(_ call: Invocation) throws(ExecError) -> LoginMaterial {
    let method = call[Self.method]
    if method.isEmpty {
      for flag in [Self.role, Self.credentials] where !call[flag].isEmpty {
        call.warn("WARNING! -\(flag.name) has no effect without -method: the command uses the current token.")
      }
      let token: String
      do throws(CommandFailure) { token = try call.client().configuration.token } catch {
        throw ExecError(error.message)
      }
      if token.isEmpty { throw ExecError("There is no token: set VAULT_TOKEN, or log in with -method") }
      return .token(SecretBytes(token))
    }
    let role = call[Self.role]
    if role.isEmpty { throw ExecError("-method=\(method) needs -role") }
    switch method {
    case "jwt":
      guard let jwt = try secret(call) else { throw ExecError("-method=jwt needs -credentials") }
      return .credentials(.jwt(role: role, token: jwt))
    case "kubernetes":
      if let token = try secret(call) { return .credentials(.kubernetes(role: role, serviceAccountToken: token)) }
      let token = try Self.read("/var/run/secrets/kubernetes.io/serviceaccount/token", call)
      return .credentials(.kubernetes(role: role, serviceAccountToken: token))
    case "approle": return .credentials(.appRole(roleID: role, secretID: try secret(call)))
    default: throw ExecError("Unknown -method \"\(method)\": use jwt, kubernetes or approle")
    }
  }

  /// Secrets on the command line are visible to all users of the machine, so only references are accepted.
  private func secret(_ call: Invocation) throws(ExecError) -> SecretBytes? {
    let text = call[Self.credentials]
    if text.isEmpty { return nil }
    if text.hasPrefix("@") { return try Self.read(String(text.dropFirst()), call) }
    guard text.hasPrefix("$") else {
      throw ExecError("-credentials needs @FILE or $NAME, because other users can see the command line")
    }
    let name = String(text.dropFirst())
    guard let value = call.environment.inheritedVariables[name]?.trimmingWhitespace(), !value.isEmpty else {
      throw ExecError("The environment variable \(name) is not set")
    }
    return SecretBytes(value)
  }

  private static func read(_ path: String, _ call: Invocation) throws(ExecError) -> SecretBytes {
    do throws(FileError) {
      let text = String(decoding: try call.environment.files.read(path).get(), as: UTF8.self).trimmingWhitespace()
      if !text.isEmpty { return SecretBytes(text) }
    } catch { throw ExecError(error.description) }
    throw ExecError("\(path) is empty")
  }
}
