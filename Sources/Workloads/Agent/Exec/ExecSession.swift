internal import Client
internal import Glibc
internal import Primitives
internal import SecretMemory
internal import ServerLogging

/// Runs one program with secrets as environment variables (`coffer exec`). While it runs, its token and leases are
/// renewed. Afterwards, leases end, and so does a token that was created for this run.
package final class ExecSession: Sendable {
  package struct Settings: Sendable {
    package var variables: ProgramVariables
    package var command: [String]
    package var masksOutput = false
    /// How to log in. For a token that exists already, `.token`.
    package var login: LoginMaterial
    package var mountPath: String?
    /// Nil to start the program with all signals at their defaults.
    package var signals: InheritedSignals?
    package var warn: @Sendable (String) -> Void = { _ in }

    package init(variables: ProgramVariables, command: [String], login: LoginMaterial) {
      self.variables = variables
      self.command = command
      self.login = login
    }
  }

  private let settings: Settings
  private let environment: AgentEnvironment
  private let child = Locked<ChildProcess?>(nil)
  /// Of the last login or lookup.
  private let login: Locked<AgentToken?> = Locked(nil)
  private let token = ConditionLocked<Result<SecretBytes, ExecError>?>(nil)

  package init(_ settings: Settings, _ environment: AgentEnvironment) {
    self.settings = settings
    self.environment = environment
  }

  /// Passes a signal on to the program. Returns false if that was not started yet.
  /// - Parameter hasReachedProgram: true if the terminal has signalled it, too.
  package func signal(_ number: Int32, hasReachedProgram: Bool) -> Bool {
    guard let program = child.withLock({ $0 }) else { return false }
    if !hasReachedProgram { program.signal(number) }
    return true
  }

  /// - Returns: the exit status of the program.
  package func run() throws(ExecError) -> Int32 {
    let leases = LeaseKeeper(environment, token: { [self] in try? currentToken() })
    let keeper = tokenKeeper(leases)
    let hasStarted = keeper.start()
    defer { keeper.stop() }
    if case .token(let given) = settings.login {
      token.update { $0 = .success(given) }
    } else if !hasStarted {
      throw ExecError("no thread is available")
    }
    let token = try currentToken()
    defer { finish(leases) }
    let monitor = SecretMonitor(environment)
    defer { monitor.end() }
    let (values, secrets) = try readSecrets(token, leases, monitor)
    leases.start()
    monitor.start(AgentWatch(environment, keeper: keeper, token: login))
    return try run(values, masking: secrets)
  }

  // MARK: Token

  private func tokenKeeper(_ leases: LeaseKeeper) -> TokenKeeper {
    let isNew = if case .credentials = settings.login { true } else { false }
    var method = LoginMethodConfiguration(source: .given(settings.login))
    method.mountPath = settings.mountPath
    method.exitsOnError = isNew
    let token = token
    let login = login
    return TokenKeeper(
      AutoAuthConfiguration(method: method), server: environment.server, log: environment.log.logger("exec"),
      clock: environment.clock, random: environment.random,
      observer: TokenKeeper.Observer(
        changed: { new in
          login.withLock { $0 = new }
          if let end = new.previousEnd { leases.tokenEnds(at: end) }
          if let new = new.token { token.update { $0 = .success(new) } }
        },
        gaveUp: { reason in
          // A later login can fail while the program runs with the old token.
          token.update { if $0 == nil { $0 = .failure(ExecError("login failed: \(reason)")) } }
        }))
  }

  private func currentToken() throws(ExecError) -> SecretBytes {
    let result = token.wait { $0 }
    guard let result else { throw ExecError("login failed") }
    return try result.get()
  }

  // MARK: Secrets

  /// Each path is read once, so that the user name and the password of an account belong together.
  private func readSecrets(_ token: SecretBytes, _ leases: LeaseKeeper, _ monitor: SecretMonitor) throws(ExecError)
    -> (values: StringMap<String>, secrets: [String])
  {
    let reader = QueryReader(environment.server.with { $0.retries.limit = 2 })
    var responses: [SecretQuery: Secret] = [:]
    return try settings.variables.resolve { query throws(ExecError) in
      if responses[query] == nil {
        do throws(SecretError) {
          let fetched = try reader.fetchWithPath(query, token: token, findsCause: false)
          responses[query] = fetched.secret
          leases.add(fetched.secret, from: query.path)
          monitor.add(fetched, for: query)
        } catch {
          let advice = "\nThis command does not wait. Use \"coffer agent\", or \"coffer access request\" first."
          throw ExecError(error.description + (error.needsApproval ? advice : ""))
        }
      }
      return responses[query]?.data ?? [:]
    }
  }

  private func finish(_ leases: LeaseKeeper) {
    var (revoked, left) = leases.end()
    // Revoking the token also revokes its leases.
    if case .credentials = settings.login, let current = try? currentToken() {
      do throws(APIError) {
        _ = try environment.server.client(token: current).put("auth/token/revoke-self", [:])
        revoked += left
        left = []
      } catch {}
    }
    if !left.isEmpty {
      settings.warn("These leases were not revoked, and end by themselves: " + left.joined(separator: ", "))
    }
    guard !revoked.isEmpty, child.withLock({ $0 }) != nil else { return }
    settings.warn(
      "The program has ended, so its leases are revoked: \(revoked.joined(separator: ", ")). Anything that it has left "
        + "running, as with \"docker compose up -d\", can no longer use them.")
  }

  // MARK: Program

  private func run(_ values: StringMap<String>, masking secrets: [String]) throws(ExecError) -> Int32 {
    var variables = environment.variables
    variables.merge(values) { $1 }
    var command = ChildProcess.Command(["/bin/true"], variables: variables)
    command.words = settings.command
    // The program shares the terminal with its caller.
    command.hasOwnGroup = false
    command.signals = settings.signals
    do throws(ChildProcessError) {
      guard settings.masksOutput else { return try start(command).wait() }
      let output = try MaskedOutput(secrets.map { SecretBytes($0) })
      command.standardOutput = output.standardOutput
      command.standardError = output.standardError
      let program: ChildProcess
      do {
        defer { output.closeInputs() }
        program = try start(command)
      }
      let (status, failure) = output.copy(until: program)
      return failure.map { self.status(status, afterWriteError: $0) } ?? status
    } catch { throw ExecError(error.description, status: error.status) }
  }

  /// With the lock held, so that a signal finds either no program or one that it can reach.
  private func start(_ command: ChildProcess.Command) throws(ChildProcessError) -> ChildProcess {
    try child.withLock { child in
      let result = Result { () throws(ChildProcessError) in try ChildProcess(command) }
      child = try? result.get()
      return result
    }.get()
  }

  /// The status that the program would have had if its own write had failed. It has seen a closed pipe at most.
  private func status(_ status: Int32, afterWriteError code: Int32) -> Int32 {
    let closedPipe = 128 + SIGPIPE
    if code != EPIPE { settings.warn("The program's output was not written: \(SystemError.goText(code))") }
    guard status == 0 || status == closedPipe else { return status }
    return code == EPIPE && settings.signals?.ends(SIGPIPE) != false ? closedPipe : 1
  }
}
