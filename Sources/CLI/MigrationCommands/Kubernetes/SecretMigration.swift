internal import JSONText
internal import KubernetesClient
internal import Primitives

/// What to do with the Secrets of a cluster. It follows only from the objects and the person's choices.
struct SecretMigration: Sendable {
  struct Choices: Sendable {
    var selection = SecretSelection()
    /// Names in `managedFields` of programs that copy Secrets.
    var copyJobs: [String] = []
    var confirmed: [ConfirmedCopies] = []
  }

  /// A secret of the KV engine.
  struct Item: Sendable {
    /// Below the folder for all: the namespace and the name of the original.
    let path: String
    /// The Secrets that get its values.
    var secrets: [ClusterSecret]
    /// Programs that copied them, or that write them otherwise.
    var writers: [String]
    /// How the values came to be in a Git history; nil if nothing is known about that.
    var exposure: String?
  }

  struct Omission: Sendable, Equatable {
    let name: ObjectName
    let reason: String
  }

  private(set) var items: [Item] = []
  private(set) var omissions: [Omission] = []
  /// Equal Secrets that are not verified to be copies.
  private(set) var candidates: [ConfirmedCopies] = []

  init(_ objects: [KubernetesObject], _ choices: Choices) throws(ClusterSecret.Invalid) {
    try choices.selection.check(objects.filter { $0.kind == "Secret" || $0.kind == "SealedSecret" }.map(\.name))
    let objects = objects.filter { choices.selection.includes(namespace: $0.name.namespace) }
    var secrets: [ClusterSecret] = []
    var maintained: [ClusterSecret] = []
    for secret in try Self.secrets(objects) {
      guard let reason = choices.selection.reason(secret) else {
        secrets.append(secret)
        continue
      }
      omissions.append(Omission(name: secret.name, reason: reason.text))
      if reason.isMaintained { maintained.append(secret) }
    }
    leaveOutCopies(of: maintained, &secrets, choices)
    try check(choices.confirmed, secrets)

    let sealed = objects.filter { $0.kind == "SealedSecret" }.map(\.name)
    for equal in EqualSecrets.all(secrets) {
      let exposure = equal.secrets.lazy.compactMap { GitHistory.exposure($0.object, sealed: sealed) }.first
      let groups = equal.groups(jobs: choices.copyJobs, confirmed: choices.confirmed)
      for group in groups {
        let writers = group.copiers + group.secrets.flatMap { ManagedFields($0.object).programs }
        let path = group.secrets[0].name.description
        items.append(Item(path: path, secrets: group.secrets, writers: writers.unique, exposure: exposure))
      }
      if groups.count > 1 { candidates.append(ConfirmedCopies(equal.secrets.map(\.name))) }
    }
    items.sort { $0.path < $1.path }
    let known = Set(secrets.map(\.name) + omissions.map(\.name))
    for name in sealed where !known.contains(name) {
      omissions.append(Omission(name: name, reason: "SealedSecrets without a Secret, from which the values would come"))
    }
    sortOmissions()
  }

  /// Leaves out more Secrets.
  mutating func omit(_ more: [Omission]) {
    for index in items.indices {
      items[index].secrets.removeAll { secret in more.contains { $0.name == secret.name } }
    }
    items.removeAll { $0.secrets.isEmpty }
    omissions += more
    sortOmissions()
  }

  private mutating func sortOmissions() {
    omissions.sort { ($0.name.namespace, $0.name.name) < ($1.name.namespace, $1.name.name) }
  }

  private static func secrets(_ objects: [KubernetesObject]) throws(ClusterSecret.Invalid) -> [ClusterSecret] {
    var secrets: [ObjectName: ClusterSecret] = [:]
    for object in objects where object.kind == "Secret" && object.apiVersion == "v1" {
      let secret = try ClusterSecret(object)
      if let other = secrets[secret.name], !other.hasSameContents(as: secret) {
        throw ClusterSecret.Invalid(description: "there are two Secrets \(secret.name) with different values")
      }
      secrets[secret.name] = secret
    }
    return secrets.values.sorted { ($0.name.namespace, $0.name.name) < ($1.name.namespace, $1.name.name) }
  }

  /// Copies of Secrets that a program renews have to follow them, or are delivered with them.
  private mutating func leaveOutCopies(
    of maintained: [ClusterSecret], _ secrets: inout [ClusterSecret], _ choices: Choices
  ) {
    secrets.removeAll { secret in
      let evidence = CopyEvidence(secret, jobs: choices.copyJobs)
      let original = maintained.first { original in
        if let source = evidence?.source { return source == original.name }
        let isConfirmed = choices.confirmed.contains { copies in
          copies.names.contains(original.name) && copies.names.contains(secret.name)
        }
        return (evidence != nil || isConfirmed) && original.name.name == secret.name.name
          && original.hasSameContents(as: secret)
      }
      guard let original else { return false }
      omissions.append(Omission(name: secret.name, reason: "copies of \(original.name), which stays"))
      return true
    }
  }

  private func check(_ confirmed: [ConfirmedCopies], _ secrets: [ClusterSecret]) throws(ClusterSecret.Invalid) {
    for copies in confirmed {
      var first: ClusterSecret?
      for name in copies.names {
        guard let secret = secrets.first(where: { $0.name == name }) else {
          // For example, the operator delivers it since the last run.
          if omissions.contains(where: { $0.name == name }) { continue }
          throw ClusterSecret.Invalid(description: "-same=\(copies): there is no Secret \(name)")
        }
        guard first?.hasSameContents(as: secret) ?? true else {
          throw ClusterSecret.Invalid(description: "-same=\(copies): the Secret \(name) has other contents")
        }
        first = first ?? secret
      }
    }
  }
}

/// Tells whether the values of a Secret are in a Git history, encrypted or not. Removing the file does not remove them
/// there.
enum GitHistory {
  static func exposure(_ secret: KubernetesObject, sealed: [ObjectName]) -> String? {
    if sealed.contains(secret.name) || secret.owners.contains(where: { $0["kind"]?.stringValue == "SealedSecret" }) {
      return "a SealedSecret contains them"
    }
    if secret.labels["kustomize.toolkit.fluxcd.io/name"] != nil { return "Flux applied them from there" }
    let isFromArgo =
      secret.annotations["argocd.argoproj.io/tracking-id"] != nil || secret.labels["argocd.argoproj.io/instance"] != nil
    return isFromArgo ? "Argo CD applied them from there" : nil
  }
}
