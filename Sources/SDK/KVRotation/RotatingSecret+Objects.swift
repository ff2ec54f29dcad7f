internal import JSONText
internal import Primitives
internal import Rotations

/// Gives the published value to the configuration objects that refer to it.
///
/// A run writes each object at most once for a publication. Later runs write only those that the journal lists as
/// stale, because the others may have got a newer secret by a direct write or by `rotate-root`.
extension RotatingSecret {
  /// Returns the paths of the objects that remain stale, after the server has been told of them.
  mutating func update(_ objects: [ReferringObject], objection: String? = nil) throws(RotationError) -> [String] {
    var stale: [String] = []
    var failures: [String] = []
    for object in objects {
      // A run that has lost its lock would overwrite the newer value of another run.
      try save()
      guard let reason = objection ?? object.update(state.data) else { continue }
      stale.append(object.path)
      failures.append("\(object.title) does not have it: \(reason)")
    }
    state.objectFailures = failures
    if let failure = state.failureOfObjects { try store.report(failure: failure) }
    return stale
  }

  /// Writes the objects that the journal lists, unless this run has tried them already.
  mutating func updateStaleObjects() throws(RotationError) {
    let listed = state.journal.staleObjects
    guard state.vendor.isDeclared, state.objectFailures == nil, !listed.isEmpty,
      !state.journal.hasUnnotedPublication(in: state.data)
    else { return }
    // The journal only selects among the objects of the files, so its writers cannot send the value elsewhere.
    let objects = store.referringObjects.filter { listed.contains($0.path) }
    for path in listed where !objects.contains(where: { $0.path == path }) {
      let name = JSONText(.string(path)).string
      environment.warn("\(name) was not given the new value, and these files do not refer to \(store.title) there.")
    }
    state.secret = try store.readSecret()
    let objection = objects.isEmpty ? nil : objectionToStoredValue()
    let stale = try update(objects, objection: objection)
    // With a stage, the end of the rotation clears the failure. That of a check lasts until the next one passes.
    if stale.isEmpty, state.journal.stage == nil, state.journal.lastCheck?.hasFailed != true {
      try store.report(failure: nil)
    }
    state.journal.staleObjects = stale
    try save()
  }

  /// Whoever may update the secret can have replaced the published value. Objects get that one only if it works.
  private mutating func objectionToStoredValue() -> String? {
    if state.secret.number == state.journal.lastVersion, state.hasValue { return nil }
    let text = "the secret has changed since, and its value fails the check"
    if state.hasRefusedPassword { return text }
    guard let reason = failureOfStoredValue() else { return nil }
    if state.vendor.check == .login { state.noteCheck(at: now) }
    return "\(text) (\(reason))"
  }
}
