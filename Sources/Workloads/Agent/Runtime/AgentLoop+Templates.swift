internal import Client
internal import Primitives
internal import SecretMemory
internal import WorkloadAccess

/// Carries out the actions of the template runner.
extension AgentLoop {
  private static let fileCheckInterval = TimeSpan.seconds(5)

  static func makeRunner(_ configuration: AgentConfiguration, _ environment: AgentEnvironment) -> TemplateRunner {
    var settings = TemplateRunner.Settings()
    settings.timer.staticInterval = configuration.templateSettings.staticInterval
    settings.timer.threshold = configuration.templateSettings.leaseThreshold
    settings.retries = configuration.server.retries
    settings.exitsOnFailure = configuration.templateSettings.exitsOnRetryFailure
    settings.isSinglePass = configuration.exitsAfterAuth && configuration.exec == nil
    let files = configuration.templates.map {
      (isFatal: $0.isFatal, quietPeriod: $0.quietPeriod, hasCommand: $0.command != nil)
    }
    let variables = configuration.variables.map { _ in
      (isFatal: true, quietPeriod: QuietPeriod?.none, hasCommand: false)
    }
    return TemplateRunner(files + variables, settings, random: environment.random, start: environment.clock.now())
  }

  /// The runner counts the files first, then the variables.
  func variable(at index: Int) -> VariableTemplate? {
    index < configuration.templates.count ? nil : configuration.variables[index - configuration.templates.count]
  }

  /// Does what is due. Returns when to call this again.
  func performTemplates() -> Timestamp? {
    while !isEnding {
      switch runner.next(at: now) {
      case .fetch(let query): fetch(query)
      case .renew(let query, let lease): renew(query, lease: lease)
      case .check(let query, let credential): check(query, credential)
      case .render(let index): render(index)
      case .run(let changed): runCommands(of: changed)
      case .finish:
        templatesFinished()
        return nil
      case .fail(let reason):
        fail("template server: \(reason)")
        return nil
      case .wait(let time): return time
      }
    }
    return nil
  }

  // MARK: Secrets

  private func fetch(_ query: SecretQuery) {
    let events = events
    let token = token
    let login = login
    let findsCause = !hasLimitedUses
    let server = environment.server
    let calendar = environment.calendar
    let searches =
      query.kind == .certificate && !query.destination.isEmpty && searchedCertificates.insert(query).inserted
    requests.run {
      if searches, let kept = CertificateFile.secret(in: query.destination, for: query, at: calendar.now()) {
        let found = FetchedSecret(kept, path: query.path)
        // Without a response the certificate stays, and the server's first report leads to another check.
        if !findsCause || (try? CredentialCheck(server, token: token).hasEnded(found.credential)) != true {
          return events.post(.foundCertificate(query, found))
        }
      }
      let result: Result<FetchedSecret, SecretError>
      do throws(SecretError) {
        result = .success(try QueryReader(server).fetchWithPath(query, token: token, findsCause: findsCause))
      } catch {
        result = .failure(error)
      }
      events.post(.fetched(query, result, login: login))
    }
  }

  func fetched(_ query: SecretQuery, _ result: Result<FetchedSecret, SecretError>, login: Int) {
    switch result {
    case .success(let fetched):
      store(fetched, for: query, isFromFile: false)
      problems.set(.secret(query), nil)
      // The response came for the old token.
      if login != self.login, let previousEnd { runner.tokenReplaced(for: query, end: previousEnd, at: now) }
    case .failure(let error):
      if error.needsApproval {
        if runner.needs(query) {
          subscription.needsApproval(query)
          problems.set(.secret(query), error.description) { log.warn("a secret needs approval", [("error", $0)]) }
        }
        return runner.awaitsApproval(query, at: now)
      }
      if error.isForbidden { keeper?.requestRefused() }
      let problem = error.cause.map { "\($0) (\(error.description))" } ?? error.description
      if runner.needs(query) { problems.set(.secret(query), problem) }
      let isFinal = runner.fetchFailed(query, error.description, at: now)
      let details = (error.cause.map { [("cause", $0)] } ?? []) + [("error", error.description)]
      if isFinal {
        log.error("a secret cannot be read", details)
      } else {
        log.warn("a secret cannot be read yet", details)
      }
    }
  }

  func store(_ fetched: FetchedSecret, for query: SecretQuery, isFromFile: Bool) {
    guard runner.needs(query) else { return }
    let response = QueryResponse(fetched.secret, isFromFile: isFromFile)
    let hasChanged = secrets.updateValue(response, forKey: query)?.rendersLike(response) != true
    let validity = SecretValidity(fetched.secret, isNew: query.kind != .read, at: environment.calendar.now())
    runner.fetched(query, validity, fetched.credential, hasChanged: hasChanged, at: now)
    subscription.follow(query, at: fetched.changingPath)
  }

  private func check(_ query: SecretQuery, _ credential: IssuedCredential) {
    if hasLimitedUses { return runner.checked(query, hasEnded: false, at: now) }
    let events = events
    let token = token
    let server = environment.server
    requests.run {
      let check = CredentialCheck(server, token: token)
      events.post(.checked(query, Result { () throws(APIError) in try check.hasEnded(credential) }))
    }
  }

  func checked(_ query: SecretQuery, _ result: Result<Bool, APIError>) {
    switch result {
    case .success(let hasEnded):
      if hasEnded { log.warn("the server has revoked a secret", [("secret", query.name)]) }
      runner.checked(query, hasEnded: hasEnded, at: now)
    case .failure(let error):
      log.warn("it is not known whether a secret is still valid", [("secret", query.name), ("error", error.line)])
      if error.status == 403, mayLookUp { keeper?.requestRefused() }
      runner.checked(query, hasEnded: error.isRefusal ? false : nil, at: now)
    }
  }

  private func renew(_ query: SecretQuery, lease: String) {
    let events = events
    let token = token
    let server = environment.server
    requests.run { events.post(.renewed(query, CredentialCheck(server, token: token).renew(lease: lease))) }
  }

  func renewed(_ query: SecretQuery, _ result: CredentialCheck.Renewal) {
    switch result {
    case .renewed(let ttl, let isRenewable): runner.renewed(query, ttl: ttl, isRenewable: isRenewable, at: now)
    case .failed(let error, let hasEnded):
      log.warn("a lease cannot be renewed", [("secret", query.name), ("error", error.line)])
      if error.status == 403, mayLookUp { keeper?.requestRefused() }
      runner.renewalFailed(query, hasEnded: hasEnded, at: now)
    }
  }

  // MARK: Rendering

  private func render(_ index: Int) {
    let template = configuration.templates.indices.contains(index) ? configuration.templates[index] : nil
    let text = variable(at: index)?.text ?? configuration.templates[index].text
    let renderer = TemplateRenderer(
      text: text, destination: template?.destination ?? "", variables: environment.variables)
    let events = events
    // If the rendering held all responses, the next one to arrive would copy them.
    let own = runner.queries(of: index).compactMap { query in self.secrets[query].map { (query, $0) } }
    let secrets = Dictionary(uniqueKeysWithValues: own)
    let random = environment.random
    let problems = problems
    let log = log
    let last = lastRenderings[index]
    rendering.run {
      var result = renderer.render(secrets, after: last)
      if template == nil, case .complete(let content) = result.outcome,
        String(validating: content, as: UTF8.self) == nil
      {
        let reason = "a variable cannot have binary data: encode it with base64Encode"
        result = TemplateRenderer.Result(outcome: .failed(reason), requests: result.requests)
      }
      // Before the file exists, so that the startup probe of a pod sees it.
      if case .complete = result.outcome {
        problems.set(.template(index), result.warning) { log.warn("a template renders <no value>", [("cause", $0)]) }
      }
      var hasChanged = false
      if let template, case .complete(let content) = result.outcome {
        let writer = TemplateWriter(template: template, random: random)
        do throws(LocalFileError) {
          try writer.write(result.requests.writes)
          hasChanged = try writer.write(content)
        } catch { result = TemplateRenderer.Result(outcome: .failed(error.description), requests: result.requests) }
      }
      events.post(.rendered(index, result, hasChanged: hasChanged))
    }
  }

  func rendered(_ index: Int, _ result: TemplateRenderer.Result, hasChanged: Bool) {
    let queries = result.requests.queries
    watchedFiles[index] = result.requests.files.isEmpty ? nil : result.requests.files
    switch result.outcome {
    case .complete(let output):
      lastRenderings[index] = result
      if hasChanged { log.info("wrote a file", [("path", configuration.templates[index].destination)]) }
      for query in runner.rendered(index, queries, hasChanged: hasChanged, at: now) { forget(query) }
      if let variable = variable(at: index) { setVariable(variable.name, to: String(decoding: output, as: UTF8.self)) }
    case .incomplete: runner.incomplete(index, queries, at: now)
    case .needsCertificates(let lacking):
      for query in lacking where secrets[query]?.isFromFile == true {
        secrets[query] = nil
        runner.discard(query, at: now)
      }
      runner.incomplete(index, queries, at: now)
    case .failed(let reason):
      log.error("a template failed", [("error", reason)])
      problems.set(.template(index), reason)
      runner.renderingFailed(index, queries, reason, at: now)
    }
  }

  private func forget(_ query: SecretQuery) {
    secrets[query] = nil
    searchedCertificates.remove(query)
    subscription.forget(query)
    problems.set(.secret(query), nil)
  }

  // MARK: Files that templates read

  func nextFileCheck() -> Timestamp? {
    if watchedFiles.isEmpty { return nil }
    return fileCheck.isOwed ? fileCheck.earliest : now + Self.fileCheckInterval
  }

  /// Follows each event, because one template can read the file of another. The pause grows with the cost of a check.
  func checkFiles() {
    fileCheck.isOwed = fileCheck.earliest.map { now < $0 } ?? false
    if fileCheck.isOwed { return }
    fileCheck.earliest = now + .milliseconds(2 * Int64(watchedFiles.count))
    for (index, files) in watchedFiles where files.contains(where: { AgentFile.version($0.key) != $0.value }) {
      watchedFiles[index] = nil
      runner.invalidate(index, at: now)
    }
  }

  // MARK: Commands

  private func runCommands(of changed: [Int]) {
    let commands: [(index: Int, command: CommandLineConfiguration)] = changed.compactMap { index in
      configuration.templates[index].command.map { (index, $0) }
    }
    let events = events
    let log = log
    let environment = environment
    rendering.run {
      var results: [(command: CommandLineConfiguration, isDone: Bool)] = []
      var failed: [Int] = []
      for (index, command) in commands {
        let isDone =
          results.first { $0.command == command }?.isDone
          ?? environment.runCommand(TemplateCommand(configuration: command, variables: environment.variables, log: log))
        results.append((command, isDone))
        if !isDone { failed.append(index) }
      }
      events.post(.commandsFinished(failed: failed))
    }
  }
}
