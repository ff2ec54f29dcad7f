internal import JSONText
package import KubernetesClient
internal import Primitives
internal import Reconciliation

/// `status.syncedResourceVersion`: the generation of the resource that was synced, and a hash of its labels and
/// annotations. It tells whether a person has edited the resource since, which asks for new generated values.
///
/// The token has the format of the External Secrets Operator, so that the values survive a handover in both
/// directions. That hash also covers names that deployment tools write at each release. Those are no edit here, so a
/// hash that differs proves nothing by itself.
package struct ChangeToken {
  package static let field: String = "syncedResourceVersion"

  /// Whether the resource has not been edited since its last sync.
  let isUnchanged: Bool
  /// The token for the status after a sync.
  let text: String
  private let edits: String
  private let attempt: Attempt

  /// Compares the resource with its status. If only deployment tools have changed it, updates the token there.
  init(_ type: ResourceType, _ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) {
    let stored = object.status.text(Self.field) ?? ""
    let current = Self.token(of: object)
    let edits = Self.tokenOfEdits(object)
    // The status can have the token of edits. It stays, because another token could make new values be generated.
    let text = stored == edits ? stored : current
    if stored == text || !Self.isOfCurrentGeneration(object) {
      isUnchanged = stored == text
    } else if let synced = attempt.memory.syncedMetadata {
      isUnchanged = synced == edits
    } else {
      isUnchanged = try !Self.wasAnnotatedSinceSync(type, object, attempt)
    }
    self.text = text
    self.edits = edits
    self.attempt = attempt
    guard isUnchanged else { return }
    try attempt.updateStatus(type, object, [Self.field: .string(text)])
    noteSynced()
  }

  /// Call this method when the status has `text`.
  func noteSynced() { attempt.memory.syncedMetadata = edits }

  /// The token with which the External Secrets Operator takes the resource for unchanged.
  package static func token(of object: KubernetesObject) -> String {
    let text = "{annotations:\(GoMapText.text(object.annotations)) labels:\(GoMapText.text(object.labels))}"
    return "\(object.generation)-" + DataHash.digest(text, .init(of: hash(in: object), apiVersion: object.apiVersion))
  }

  static func hash(in object: KubernetesObject) -> String? {
    object.status.text(field)?.split(separator: "-").last.map { String($0) }
  }

  /// Whether the status has the token of edits, and the resource is unchanged since.
  package static func hasTokenOfEdits(_ object: KubernetesObject) -> Bool {
    object.status.text(field) == tokenOfEdits(object)
  }

  /// Whether the `spec` has not changed since the last sync, whichever operator has made that.
  private static func isOfCurrentGeneration(_ object: KubernetesObject) -> Bool {
    object.status.text(field)?.hasPrefix("\(object.generation)-") ?? false
  }

  /// A token that only the edits of people change.
  static func tokenOfEdits(_ object: KubernetesObject) -> String {
    let annotations = GoMapText.text(object.annotations.filter { isEdit($0.key) })
    let labels = GoMapText.text(object.labels.filter { isEdit($0.key) })
    return "\(object.generation)-" + DataHash.digest("{\(annotations) \(labels)}")
  }

  /// Naming a workload must not replace generated passwords.
  private static func isEdit(_ name: String) -> Bool {
    ObjectChange.asksForValue(name) && name != ExternalSecret.restartAnnotation
  }

  /// For a change that this operator has not seen happen. The API server tells when a program such as `kubectl annotate`
  /// last wrote. The time of a program that also writes the `spec` changes at each release, so it does not count.
  private static func wasAnnotatedSinceSync(
    _ type: ResourceType, _ object: KubernetesObject, _ attempt: Attempt
  ) throws(Interruption) -> Bool {
    guard let synced = object.status.text("refreshTime").flatMap({ Timestamp(rfc3339: $0) }),
      let live = try attempt.get(type, object.name)
    else { return false }
    return live.fieldManagers.contains { manager in
      let names = manager.fields(in: ["metadata", "annotations"]) + manager.fields(in: ["metadata", "labels"])
      return !manager.manages(["spec"]) && names.contains(where: isEdit) && manager.time.map { $0 > synced } == true
    }
  }
}
