internal import JSONText
internal import Primitives
internal import Rotations

/// All that a run knows, and the rules that follow from it. It has no I/O.
struct RotationState {
  /// What to do about the old key after the publication.
  enum Grace: Equatable {
    case over
    case sleep(until: Timestamp)
    /// A later run revokes the key.
    case leave
  }

  private static let maxLeftovers: Int = 3
  private static let timeBetweenChecks: TimeSpan = .hours(24)
  private static let adviceForObjects: String =
    "Correct the cause, and run \"coffer config apply\" with a token that may write these objects."

  let vendor: VendorTraits
  let mode: RotationMode
  var journal: RotationJournal
  var secret: SecretVersion
  /// Only a watch reads it.
  var schedule: SecretSchedule?
  /// The result of this run's check of the stored value. Nil if there was none.
  var storedVerification: Verification?
  /// The value that the publication has replaced, once this run knows of one.
  var replaced: JSONObject = [:]
  /// The number of the version with the new value, if this run has published it or has found it unrecorded.
  var publishedVersion: Int64?
  /// The value of the last request for a revocation. `Rotation` finishes after that only if the key is proven dead.
  var revoking: JSONObject?
  /// Earlier versions of the secret, for a program whose fields only its new value shows.
  var earlierVersions: [JSONObject] = []
  /// A message for each object that this run could not give the published value. Nil until it has tried.
  var objectFailures: [String]?

  var data: JSONObject { secret.data }
  var hasValue: Bool { vendor.fields.isEmpty ? !data.isEmpty : !data.value(of: vendor.fields).hasOnlyNulls }
  var hasCopies: Bool { secret.copiedFields.contains { replaced[$0] != nil && replaced[$0] != data[$0] } }
  var grace: TimeSpan { mode.grace(interval: schedule?.interval ?? vendor.interval) }

  // MARK: What is due

  func isRotationDue(at now: Timestamp) -> Bool { !hasValue || schedule?.due.map { $0 <= now } ?? true }

  /// When a watch checks the stored value: daily, and after each new version or restore.
  func nextCheck(at now: Timestamp) -> Timestamp {
    guard let last = journal.lastCheck, let time = last.time, time <= now + .minutes(5), last.version == secret.number,
      last.restoreID == mode.watch?.restoreID
    else { return now }
    // A refused password is not sent again, because that can lock its account.
    return (vendor.check == .login && last.hasFailed ? now : time) + Self.timeBetweenChecks
  }

  mutating func noteCheck(at now: Timestamp) {
    let works = storedVerification == .works
    journal.lastCheck = RotationJournal.Check(
      time: works || storedVerification?.isRefusal == true ? now : nil, version: secret.number,
      restoreID: mode.watch?.restoreID ?? "", hasFailed: !works)
  }

  /// Whether the vendor has refused the stored password. Sending it again can lock its account.
  var hasRefusedPassword: Bool {
    guard vendor.check == .login, let last = journal.lastCheck else { return false }
    return last.hasFailed && last.time != nil && last.version == secret.number
  }

  /// Makes the check due again, so that its success clears the failure of this run.
  mutating func noteUnfinishedCheck() {
    journal.lastCheck = RotationJournal.Check(
      time: nil, version: secret.number, restoreID: journal.lastCheck?.restoreID ?? "", hasFailed: true)
  }

  // MARK: Which values are the rotation's

  /// Whether consumers get this key. Fields that the check does not use, such as an ID, can have been edited.
  func isInUse(_ value: JSONObject) -> Bool {
    data.holds(value) || !vendor.checkedFields.isEmpty && data.holds(value.value(of: vendor.checkedFields))
  }

  /// The known values that the secret has lost, through a rotation without a revocation, a rollback or an overwrite.
  var vanishedValues: [JSONObject] {
    journal.known.map(\.value).filter { value in
      vendor.concerns(value) && !isInUse(value) && !journal.isKept(value) && !journal.new.holds(value)
        && !journal.old.holds(value)
    }
  }

  /// The values of earlier versions whose keys the journal does not know.
  func unknownValues(in history: [JSONObject]) -> [JSONObject] {
    let seen = journal.known.map(\.value) + journal.kept + [data]
    return history.map { $0.value(of: vendor.fields) }.filter { value in
      let key = value.value(of: vendor.checkedFields)
      return !key.hasOnlyNulls && !seen.contains { $0.holds(key) }
    }
  }

  /// The rotation's own come first, because another one can be the same key with an edited ID.
  var leftovers: [JSONObject] {
    let all = journal.kept.filter { vendor.concerns($0) && !isInUse($0) }
    return all.filter { journal.origin(of: $0) == .own } + all.filter { journal.origin(of: $0) != .own }
  }

  /// A revocation gets a leftover merged into the secret. So it must replace all rotated fields, or it could name the
  /// key in use. That matters for a program whose fields are not named, when rotations of other fields share the
  /// journal.
  var revocableLeftovers: [JSONObject] {
    vendor.revokes ? leftovers.filter { value in replaced.names.allSatisfy { value[$0] != nil } } : []
  }

  /// Whether the stored value has passed its check, and is not yet the rotation's own.
  func canAdopt(_ value: JSONObject) -> Bool {
    guard storedVerification == .works, vendor.followsValues, !value.hasOnlyNulls else { return false }
    return vendor.revokes ? journal.origin(of: value) != .own : !journal.known.contains { value.holds($0.value) }
  }

  /// Whether only the secret's earlier versions can show that an ID was edited.
  var needsHistory: Bool { vendor.revokes && !vendor.checkCoversRevocation && !vendor.checkedFields.isEmpty }

  /// Makes the stored value the rotation's own, so that it is revoked when it is replaced.
  ///
  /// A check that does not use the key's ID proves nothing about it, and a writer of the secret could have put in the
  /// ID of any key. Such a value is adopted only while the rotation knows no key of its own, and only if no earlier
  /// version has the same key with another ID.
  mutating func adopt(_ value: JSONObject, history: [JSONObject]) {
    guard canAdopt(value) else { return }
    if isEdited(value, history: history) { return journal.remember(value, as: .edited) }
    let knowsOwnKey = journal.known.contains { $0.origin == .own && $0.value.names.contains { value[$0] != nil } }
    let isTrusted = vendor.checkCoversRevocation || !knowsOwnKey
    journal.remember(value, as: vendor.revokes && isTrusted ? .own : .observed)
  }

  var inheritedValues: [JSONObject] {
    journal.known.filter { $0.origin == .inherited }.map(\.value).filter(vendor.concerns)
  }

  mutating func noteEditsOfInheritedValues(history: [JSONObject]) {
    for value in inheritedValues where isEdited(value, history: history) { journal.remember(value, as: .edited) }
  }

  /// Whether some version of the secret has, or was seen to have, the same key with another ID.
  private func isEdited(_ value: JSONObject, history: [JSONObject]) -> Bool {
    if vendor.revokes, vendor.fields.isEmpty {
      return journal.origin(of: value) == .edited || isPartlyChanged(value, in: history)
    }
    guard needsHistory else { return false }
    if journal.origin(of: value) == .edited { return true }
    return (history + [data]).contains { other in
      let name = other.value(of: vendor.revokedFields)
      return other.holds(value.value(of: vendor.checkedFields)) && !name.hasOnlyNulls && !value.holds(name)
    }
  }

  /// A program does not say which field is the key and which its ID. But the fields that its new value changes belong
  /// together, so a version that shares only some of them shows an edit.
  private func isPartlyChanged(_ value: JSONObject, in history: [JSONObject]) -> Bool {
    let fields = journal.new.members.filter { !$0.value.isNull && $0.value != value[$0.name] }.map(\.name)
    return history.contains { other in
      let areSame = fields.filter { other[$0] != nil }.map { other[$0] == value[$0] }
      return areSame.contains(true) && areSame.contains(false)
    }
  }

  /// Records the result of trying a value that consumers do not get.
  ///
  /// A broken check refuses everything, so a refusal proves something only while the stored value passes.
  mutating func noteUnused(_ value: JSONObject, _ verification: Verification) {
    if !verification.isWrong { return journal.keep(value) }
    if storedVerification == .works { journal.drop(value) } else { journal.remember(value, as: .observed) }
  }

  // MARK: The new value

  /// With too many leftovers and lost keys, a watch makes no further value, and only a person can.
  var objectionToFurtherValue: String? {
    guard mode.watch != nil, journal.lost.count + journal.kept.count >= Self.maxLeftovers else { return nil }
    return "No further key is created, because \(journal.leftover)"
  }

  /// Returns why a new value is refused.
  func objection(to value: JSONObject) -> String? {
    if data.holds(value) { return "The new value is the old value, so the secret was not changed" }
    guard mode != .emergency, vendor.fields.isEmpty, vendor.revokes || vendor.kind == .password, !data.isEmpty else {
      return nil
    }
    // If a program's new key were stored in a misnamed field, the check would test the old key and pass, and the old
    // key would then be revoked.
    return value.names.first { data[$0] == nil }.map {
      "The secret has no field \(JSONText(.string($0)).string). Correct the command, or add the field first"
    }
  }

  /// The value that is published for what the vendor has made. In an emergency, no other field stays.
  func completed(_ value: JSONObject) -> JSONObject {
    guard mode == .emergency, vendor.fields.isEmpty else { return value }
    return value.value(of: value.names + data.names.filter { value[$0] == nil })
  }

  mutating func accept(_ value: JSONObject) {
    journal.new = value
    journal.old = data.value(of: value.names)
    // Only now are the fields of a program known.
    if vendor.fields.isEmpty { adopt(journal.old, history: earlierVersions) }
    if vendor.followsValues { journal.remember(value, as: vendor.revokes ? .own : .observed) }
  }

  /// Records that the vendor may have created a key that nobody knows. Without a check or a revocation, no other system
  /// is known to have it.
  mutating func noteLoss(at now: Timestamp, response: String? = nil) {
    guard journal.needsCheck || vendor.revokes else { return }
    var entry: JSONObject = ["time": .string(now.rfc3339)]
    if vendor.isDeclared { entry["run"] = .string(journal.runID) }
    entry["answer"] = response.map { .string($0) }
    journal.lost.append(entry)
  }

  mutating func notePublication(isVerified: Bool) {
    publishedVersion = secret.number
    journal.lastVersion = secret.number
    replaced = journal.old
    storedVerification = isVerified ? .works : nil
    journal.lastCheck?.hasFailed = false
    if vendor.revokes {
      journal.stage = .published
      return
    }
    if vendor.followsValues { journal.remember(journal.old, as: .observed) }
    // An account has one password at a time, so the others are dead. Only a leak is worth a failed login to prove that.
    if vendor.kind == .password, isVerified {
      for value in leftovers { journal.drop(value) }
      if vendor.check == .login, !mode.isUrgent, !journal.old.hasOnlyNulls { journal.drop(journal.old) }
    }
    journal.finish()
  }

  /// Ends a rotation after a confirmed revocation, or because the vendor has not taken the new value.
  mutating func finishRotation() {
    if let revoking, revoking == journal.old || revoking == journal.new {
      journal.drop(revoking)
    } else if journal.stage == .recorded {
      journal.drop(journal.new)
    }
    journal.finish()
  }

  /// Gives the unfinished rotation up, so that a new one can begin. Its unused values become leftovers.
  mutating func setAside() {
    for value in [journal.new, journal.old] where !data.holds(value) { journal.keep(value) }
    journal.finish()
  }

  /// Nil unless this run has failed to update an object.
  var failureOfObjects: String? {
    guard let failures = objectFailures, !failures.isEmpty else { return nil }
    return (["The new value is published, but:"] + failures + [Self.adviceForObjects]).joined(separator: "\n")
  }

  // MARK: The old value

  /// Begins the grace period if it has not begun. Call it only while all copies have the new value.
  mutating func beginGrace(at now: Timestamp) {
    let hasUsers = !journal.old.hasOnlyNulls || !leftovers.isEmpty
    let end = now + (hasUsers ? grace : .zero)
    // `config rotate` does not wait for the watch's longer period.
    let mayShorten = vendor.isDeclared && mode.watch == nil
    journal.graceEnd = journal.graceEnd.map { mayShorten ? min($0, end) : $0 } ?? end
  }

  func graceStep(at now: Timestamp) -> Grace {
    guard !mode.isUrgent, let end = journal.graceEnd, end > now else { return .over }
    return mode.watch == nil ? .sleep(until: end) : .leave
  }

  /// Whether the published key is checked again before the old one is revoked. Time has passed since its first check,
  /// and the old key may be the last one that works.
  var rechecksBeforeRevocation: Bool {
    journal.stage == .published && !mode.isUrgent && (storedVerification != .works || grace > .zero)
  }
}
