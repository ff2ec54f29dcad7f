internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import Rotations
internal import SecretMemory
internal import XMLText

/// The stored journal of an unfinished rotation of an AWS access key, from which a later run resumes.
struct KeyJournal: Record {
  var stage: Rotation.Stage = .creating
  var began: Timestamp = Timestamp(seconds: 0)
  /// The static role whose AWS access key is rotated, or nil for the engine's own key. A new role exists only in the
  /// rotation's journal until its first key works.
  var role: StaticRole?
  /// The IDs of the IAM user's access keys before the rotation began. Nil if the engine may not list them.
  var earlierKeys: [String]?
  var oldKeyID: String = ""
  var keyID: String = ""
  var secret: SecretBytes = SecretBytes(copying: [])

  static let schema: RecordSchema<Self> = RecordSchema("the rotation of an access key") { journal in
    journal.state(\.stage, "stage").essential()
    journal.state(\.began, "began").essential()
    journal.state(\.role, "role")
    journal.state(\.earlierKeys, "earlier_keys")
    journal.state(\.oldKeyID, "old_access_key")
    journal.state(\.keyID, "access_key")
    journal.state(\.secret, "secret_key")
  }
}

/// The steps of a rotation for an AWS access key: the secrets engine's own, or that of a static role.
struct KeyRotation: RotationTarget {
  /// The time allowed for a new access key to become valid everywhere, because IAM is eventually consistent.
  private static let propagation: TimeSpan = .minutes(2)

  private let mount: AWSMount
  private let name: String
  private let users: QueryService
  private let isBackground: Bool
  private(set) var journal: KeyJournal
  private var isPropagating: Bool = false
  private var isUnavailable: Bool = false

  init(_ mount: AWSMount, _ name: String, _ journal: KeyJournal, isBackground: Bool) throws {
    self.mount = mount
    self.name = name
    self.journal = journal
    self.isBackground = isBackground
    users = try mount.service(.users)
  }

  /// The `UserName` parameter of IAM requests. It is omitted for the engine's own key, because IAM then uses the user
  /// that signs the request.
  private var user: QueryService.Parameters { journal.role.map { [("UserName", $0.username)] } ?? [] }
  private var report: RotationReport { mount.report(of: name) }

  /// Runs or resumes the rotation of the access key.
  /// - Returns: `rotated` on success, `undone` if a resumed rotation was rolled back, or `waiting` if a background run
  ///   must wait for IAM to propagate the new key.
  /// - Throws: `AccountError` for any other outcome.
  mutating func run(isResumed: Bool) throws -> Rotation.Outcome {
    // A static role's old key is not revoked now. It stays until the next rotation needs its slot in IAM.
    let rotation = Rotation(
      .key(canRevoke: true), revokesOld: journal.role == nil, resuming: isResumed ? journal.stage : nil)
    let outcome: Rotation.Outcome = try rotation.run(&self)
    if isPropagating, isBackground { return .waiting }
    if outcome == .rotated { mount.context.probes.noteSuccess() }
    try report.note(outcome)
    guard let reason = outcome.failure, outcome.isUnfinished || !isResumed else { return outcome }
    mount.context.probes.noteFailure()
    throw AccountError(reason, isUnavailable: isUnavailable || isPropagating)
  }

  mutating func record(_ stage: Rotation.Stage) throws {
    journal.stage = stage
    try mount.journals[name].put(journal)
  }

  mutating func create() -> ChangeResult {
    do throws(AccountError) {
      let key: QueryService.AccessKey = try users.newKey(user)
      journal.keyID = key.id
      journal.secret = key.secret
      return .accepted
    } catch { return failed(error) }
  }

  mutating func sweep() throws -> ChangeResult {
    guard let earlier = journal.earlierKeys else {
      try mount.reportLeftover(of: name, "a key from \(journal.began.rfc3339), which the engine may not list")
      return .accepted
    }
    do throws(AccountError) {
      let list: XMLDocument = try users.call("ListAccessKeys", user, accepting: "NoSuchEntity")
      for (id, date) in zip(list.texts("AccessKeyId"), list.texts("CreateDate")) where !earlier.contains(id) {
        // A key that was created long after the rotation began is somebody else's, and must not be deleted.
        if let created = Timestamp(rfc3339: date), created > journal.began + Self.propagation { continue }
        try delete(id)
      }
      return .accepted
    } catch { return failed(error) }
  }

  mutating func verify(_ value: Rotation.Value) throws -> Verification {
    // A revocation cannot be verified, because a deleted access key keeps working for some seconds.
    guard journal.stage == .recorded else { return .impossible }
    let signed: QueryService = try mount.service(.users, signingWith: .init(id: journal.keyID, secret: journal.secret))
    var verification: Verification = signed.verifyKey()
    if mount.context.clock.now() - journal.began > Self.propagation { return verification }
    let end = Deadline(after: .seconds(30))
    while verification.isWrong, !isBackground, !end.hasPassed {
      WallClock.sleep(.seconds(1))
      verification = signed.verifyKey()
    }
    isPropagating = verification.isWrong
    isUnavailable = verification != .works
    return isPropagating ? .untried(verification.reason) : verification
  }

  mutating func publish(unverifiedReason: String?) throws {
    journal.stage = .published
    try mount.storage.transaction { transaction in
      try report.set(
        [.rotation: nil, .leftover: nil, .outdated: nil, .refused: nil, .inconclusive: nil], in: &transaction)
      guard let initial = journal.role else { return try publishRoot(&transaction) }
      var role: StaticRole = try mount.staticRoles[name].get(in: &transaction) ?? initial
      role.previousKeyID = role.keyID
      role.keyID = journal.keyID
      role.secret = journal.secret
      role.due = mount.context.clock.now() + role.period
      mount.staticRoles[name].put(role, in: &transaction)
      transaction.delete(mount.journals[name].key)
    }
    mount.restored.settle(name)
    if journal.role == nil { return }
    mount.context.report(ChangeEvent("aws/rotate", path: "static-creds/" + name, metadata: ["name": name]))
  }

  private func publishRoot(_ transaction: inout Transaction) throws {
    guard var current = try mount.rootConfiguration.get(in: &transaction), current.accessKeyID == journal.oldKeyID
    else {
      throw AccountError("another request has changed config/root")
    }
    current.accessKeyID = journal.keyID
    current.secretKey = journal.secret
    current.lastRotation = mount.context.clock.now()
    mount.rootConfiguration.put(current, in: &transaction)
    mount.journals[name].put(journal, in: &transaction)
  }

  mutating func revoke(_ value: Rotation.Value) -> ChangeResult {
    do throws(AccountError) { try delete(value == .new ? journal.keyID : journal.oldKeyID) } catch {
      return failed(error)
    }
    return .accepted
  }

  func forget() throws {
    try mount.storage.transaction { transaction in
      transaction.delete(mount.journals[name].key)
      try report.set([.rotation: nil], in: &transaction)
    }
  }

  private func delete(_ id: String) throws(AccountError) {
    try users.call("DeleteAccessKey", user + [("AccessKeyId", id)], accepting: "NoSuchEntity")
  }

  private mutating func failed(_ error: AccountError) -> ChangeResult {
    isUnavailable = error.isUnavailable
    return error.result
  }
}
