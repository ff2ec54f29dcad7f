internal import ACME
internal import DNSClient
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// Checks of challenges. Each runs on a thread of its own. They are stored, so that they continue after a restart.
extension PKIMount {
  /// The client says that its challenge is ready for validation.
  func startValidation(
    _ id: String, _ kind: Challenge.Kind, of account: Account, now: Timestamp
  ) throws -> Authorization {
    let key = ACMEKeys.authorizations(account.id) + id
    let (authorization, isNew) = try storage.transaction { transaction in
      guard let stored = try transaction.get(key) else {
        throw ACMEProblem(.malformed, "the account has no such authorization")
      }
      var authorization = try Self.decode(stored) { Authorization(record: $0) }
      let isNew = try authorization.accept(kind, now: now)
      if isNew {
        transaction.put(key, JSONText(authorization.record).bytes)
        transaction.put(ACMEKeys.validation(account.id, id), Array(kind.rawValue.utf8))
      }
      return (authorization, isNew)
    }
    if isNew {
      validations.withLock {
        $0.add(ValidationQueue.Job(account: account.id, authorization: id, kind: kind), now: now)
      }
      runValidations(now: now)
    }
    return authorization
  }

  /// Queues the checks that were not finished before the mount was opened.
  func resumeValidations(now: Timestamp) throws {
    for folder in try storage.list(ACMEKeys.validations) {
      for id in try storage.list(ACMEKeys.validations + folder) {
        guard let stored = try storage.get(ACMEKeys.validations + folder + id),
          let kind = Challenge.Kind(rawValue: String(decoding: stored.bytes, as: UTF8.self))
        else { continue }
        let job = ValidationQueue.Job(account: String(folder.dropLast()), authorization: id, kind: kind)
        validations.withLock { $0.add(job, now: now) }
      }
    }
  }

  /// Starts the checks that are due, and asks to be called again for the others.
  func runValidations(now: Timestamp) {
    for job in validations.withLock({ $0.takeDue(now) }) {
      let thread = BackgroundThread { [self] in
        validate(job)
        runValidations(now: context.clock.now())
      }
      if let thread {
        thread.detach()
      } else {
        validations.update { $0.retry(job, now: now) }
      }
    }
    if let next = validations.withLock({ $0.next }) { context.requestWork(next) }
  }

  private func validate(_ job: ValidationQueue.Job) {
    var problem: ACMEProblem?
    do {
      guard let account = try acmeAccount(job.account),
        let authorization = try storedAuthorization(job.authorization, of: job.account),
        let challenge = authorization.challenge(job.kind)
      else {
        // Tidying has removed it.
        try storage.delete(ACMEKeys.validation(job.account, job.authorization))
        return validations.update { $0.finish(job) }
      }
      try validator().check(challenge, for: authorization.identifier, thumbprint: account.key.thumbprint)
    } catch {
      problem = error as? ACMEProblem ?? ACMEProblem(.serverInternal, "the server could not check the challenge")
      if !(error is ACMEProblem) {
        context.log("checking an ACME challenge has failed", ["error": String(describing: error)])
      }
    }
    let now = context.clock.now()
    guard problem == nil || validations.withLock({ $0.isLastAttempt(job) }) else {
      return validations.update { $0.retry(job, now: now) }
    }
    do { try record(problem, of: job, now: now) } catch {
      // The next start checks it again.
      context.log("the result of an ACME challenge could not be stored", ["error": String(describing: error)])
    }
    validations.update { $0.finish(job) }
  }

  private func record(_ problem: ACMEProblem?, of job: ValidationQueue.Job, now: Timestamp) throws {
    let key = ACMEKeys.authorizations(job.account) + job.authorization
    try storage.transaction { transaction in
      transaction.delete(ACMEKeys.validation(job.account, job.authorization))
      guard let stored = try transaction.get(key) else { return }
      var authorization = try Self.decode(stored) { Authorization(record: $0) }
      authorization.finish(job.kind, problem, now: now)
      transaction.put(key, JSONText(authorization.record).bytes)
    }
  }

  private func validator() throws -> ChallengeValidator {
    let settings = try acmeSettings()
    let servers = try settings.ownNameServer(context.access).map { [$0] } ?? network.nameServers()
    return ChallengeValidator(
      resolver: DNSResolver(servers: servers), http: context.http,
      forbidden: ForbiddenTargets(
        access: context.access, own: network.ownAddresses(),
        permitted: settings.permittedRanges.compactMap { AddressBlock($0) },
        excluded: settings.excludedRanges.compactMap { AddressBlock($0) }))
  }
}
