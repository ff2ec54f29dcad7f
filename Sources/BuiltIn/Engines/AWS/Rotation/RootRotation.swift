internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import Rotations
internal import XMLText

/// Rotates the access key with which the AWS secrets engine signs its own requests.
extension AWSMount {
  /// The name that stands for the engine's own access key among role names. No role name begins with a dot.
  static let rootName: String = ".root"

  func rotateRoot() throws -> Reply {
    try context.refuseWhilePaused()
    return try exclusively(Self.rootName) {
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

  /// Resumes the unfinished rotation of the engine's own key or of a static role's key. Returns nil if no rotation is
  /// unfinished, or if it was abandoned because `config/root` has changed.
  func resume(_ name: String, isBackground: Bool) throws -> Rotation.Outcome? {
    guard let journal = try journals[name].get() else { return nil }
    var rotation = try KeyRotation(self, name, journal, isBackground: isBackground)
    let expected: String = journal.stage == .published ? journal.keyID : journal.oldKeyID
    if try journal.role != nil || rootConfiguration.get()?.accessKeyID == expected {
      return try rotation.run(isResumed: true)
    }
    // Abandon the rotation: the new `config/root` may belong to another IAM user, or use the key that the rotation was
    // about to delete.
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
