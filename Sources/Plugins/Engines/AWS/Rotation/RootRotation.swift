internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import Rotations
internal import XMLText

/// Replaces the engine's own access key.
extension AWSMount {
  /// Stands for that key among the names of roles, which have no dot at their beginning.
  static let rootName: String = ".root"

  func rotateRoot() throws -> Reply {
    try exclusively(Self.rootName) {
      _ = try resume(Self.rootName, isBackground: false)
      let users: QueryService = try service(.users)
      guard let old = try rootConfiguration.get(), old.secretKey != nil else {
        throw EngineError.invalid("the engine has no access key of its own to rotate")
      }
      let keys: [String]? = try? users.call("ListAccessKeys", []).texts("AccessKeyId")
      let journal = KeyJournal(began: context.clock.now(), earlierKeys: keys, oldKeyID: old.accessKeyID)
      var rotation = try KeyRotation(self, Self.rootName, journal, isBackground: false)
      _ = try rotation.run(isResumed: false)
      return .data(["access_key": .string(rotation.journal.keyID)])
    }
  }

  /// Goes on with an unfinished rotation of that key or of a role. Nil if there is none.
  func resume(_ name: String, isBackground: Bool) throws -> Rotation.Outcome? {
    guard let journal = try journals[name].get() else { return nil }
    var rotation = try KeyRotation(self, name, journal, isBackground: isBackground)
    let expected: String = journal.stage == .published ? journal.keyID : journal.oldKeyID
    if try journal.role != nil || rootConfiguration.get()?.accessKeyID == expected {
      return try rotation.run(isResumed: true)
    }
    // The new configuration may be that of another user, or have the key that was to be deleted.
    try reportLeftover(of: name, "config/root has changed during the rotation of \(journal.oldKeyID)")
    try rotation.forget()
    return nil
  }

  func report(of name: String) -> RotationReport {
    name == Self.rootName
      ? RotationReport(context, name: "config/root", path: "config/root")
      : RotationReport(context, name: name, path: StaticRole.folder + name)
  }

  func reportLeftover(of name: String, _ reason: String) throws {
    try storage.transaction { try report(of: name).set([.leftover: reason], in: &$0) }
    report(of: name).announce(.leftover)
  }
}
