internal import HCL
internal import JSONText
internal import Primitives

/// Tells an application's own objects on the server from others with the same name. The server stores no owner, but the
/// policies of an application begin with a comment that names it.
struct Adoption {
  /// By their applications.
  private let declared: StringMap<[ConfigurationObject]>
  /// By their paths.
  private let existing: StringMap<ConfigurationObject>

  private static let resourceKinds: StringSet = ["pki_role", "database_static_role", "transit_key"]

  init(declared: [ConfigurationObject], existing: StringMap<ConfigurationObject>) {
    self.declared = StringMap(grouping: declared, by: \.app)
    self.existing = existing
  }

  /// The objects that the change would overwrite, or would let the application use, although that has not made them.
  func foreignObjects(of change: Change) -> [ConfigurationObject] {
    let object = change.object
    if Self.resourceKinds.contains(object.kind.name) { return isForeign(object) ? [object] : [] }
    // A key that is like the declared one needs no change of its own.
    let used = object.isReaderPolicy ? declared[object.app] ?? [] : []
    return (isAdoption(change) ? [object] : [])
      + used.filter { Self.resourceKinds.contains($0.kind.name) && isForeign($0) }
  }

  /// A role or key is the application's own once its policy names it.
  private func isForeign(_ object: ConfigurationObject) -> Bool {
    guard !object.app.isEmpty, existing[object.path] != nil else { return false }
    let policy = (declared[object.app]?.first(where: \.isReaderPolicy)).flatMap { existing[$0.path] }
    guard let policy, PolicyHeading.application(of: policy) == object.app else { return true }
    return !policy.usedObjects.contains { $0.path == object.path }
  }

  /// Whether the change overwrites an object that its application has not made. An object of the application that
  /// somebody has changed by hand is still its own.
  private func isAdoption(_ change: Change) -> Bool {
    let object = change.object
    guard !object.app.isEmpty, change.previous != nil else { return false }
    func text(_ policy: ConfigurationObject?) -> String { policy?.fields["policy"]?.stringValue ?? "" }
    let policies = (declared[object.app] ?? []).filter { policy in
      policy.kind.name == "policy"
        && text(existing[policy.path]).lines.first == text(policy).lines.first
    }
    if policies.isEmpty { return true }
    let changed = change.fields.map(\.field)
    switch object.kind.name {
    case "policy": return false
    case "database_role":
      let rule = HCLText.quoted("\(object.mount)/creds/\(object.name)")
      return changed.contains("creation_statements") && !policies.contains { text(existing[$0.path]).contains(rule) }
    default:
      let names = object.fields["token_policies"]?.arrayValue ?? []
      let hadOwn = names.first.map { change.previous?.fields["token_policies"]?.arrayValue?.contains($0) == true }
      // Its further policies can change together with its ServiceAccounts.
      if names.count > 1, hadOwn == true { return false }
      return changed.contains("token_policies") && changed.contains { $0.hasPrefix("bound_") }
    }
  }
}
