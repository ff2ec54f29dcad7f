internal import JSONText
internal import KubernetesClient
internal import Primitives

/// A program that copies Secrets to other namespaces, and marks its copies.
struct CopyProgram: Sendable {
  /// Of all labels and annotations that belong to it.
  let prefix: String
  /// The label or annotation that only the program itself writes, and only to copies.
  let mark: String
  /// Where the copy says what it was copied from: in one text, or as a namespace and a name.
  let source: Source

  enum Source: Sendable {
    case annotation(String)
    case labels(namespace: String, name: String)
  }

  static let all = [
    CopyProgram(
      prefix: "reflector.v1.k8s.emberstack.com/", mark: "reflector.v1.k8s.emberstack.com/reflected-version",
      source: .annotation("reflector.v1.k8s.emberstack.com/reflects")),
    CopyProgram(
      prefix: "replicator.v1.mittwald.de/", mark: "replicator.v1.mittwald.de/replicated-from-version",
      source: .annotation("replicator.v1.mittwald.de/replicate-from")),
    CopyProgram(
      prefix: "kubed.appscode.com/", mark: "kubed.appscode.com/origin.namespace",
      source: .labels(namespace: "kubed.appscode.com/origin.namespace", name: "kubed.appscode.com/origin.name")),
    CopyProgram(
      prefix: "generate.kyverno.io/", mark: "generate.kyverno.io/source-namespace",
      source: .labels(namespace: "generate.kyverno.io/source-namespace", name: "generate.kyverno.io/source-name")),
  ]

  /// What the copy says it was copied from. Some programs leave out the name if it is the same.
  func source(of object: KubernetesObject) -> ObjectName? {
    switch source {
    case .annotation(let name):
      let parts = (object.annotations[name] ?? "").split(separator: "/", omittingEmptySubsequences: false)
      return parts.count == 2 ? ObjectName(namespace: String(parts[0]), name: String(parts[1])) : nil
    case .labels(let namespace, let name):
      return object.labels[namespace].map { ObjectName(namespace: $0, name: object.labels[name] ?? object.name.name) }
    }
  }
}

/// The evidence that a program copied a Secret.
struct CopyEvidence: Equatable {
  /// The program's name in `managedFields`.
  let manager: String
  /// Nil if the copy does not say it.
  let source: ObjectName?
  /// Of the program's labels and annotations, which the source can have, too. Empty for jobs that a person named.
  let prefix: String

  /// Equal contents do not verify a copy: two teams can have the same default password. So the API server's records
  /// must say that one program wrote all values, and also the mark of a copy. Otherwise a person must know that it
  /// copies.
  /// - Parameter jobs: names in `managedFields` of which a person says so.
  init?(_ secret: ClusterSecret, jobs: [String]) {
    let records = ManagedFields(secret.object)
    guard let manager = records.writer(of: secret.data.keys.map { $0 }) else { return nil }
    self.manager = manager
    let program = CopyProgram.all.first { records.hasWritten(manager, metadata: $0.mark) }
    // People who copy a copy by hand write its mark, too.
    if let program, !ManagedFields.isTool(manager) {
      source = program.source(of: secret.object)
      prefix = program.prefix
    } else if jobs.contains(where: { $0 == manager }) {
      source = nil
      prefix = ""
    } else {
      return nil
    }
  }
}

/// Who wrote which field of an object, as the API server recorded it.
struct ManagedFields {
  /// Tools with which people and pipelines write Secrets. They do not write again by themselves.
  private static let tools = [
    "kubectl", "helm", "Helm", "Terraform", "HashiCorp", "OpenTofu", "pulumi", "argocd", "kustomize-controller",
    "k9s", "node-fetch", "Mozilla", "rancher", "before-first-apply",
    // The Sealed Secrets controller.
    "controller",
  ]

  static func isTool(_ manager: String) -> Bool { tools.contains { manager.hasPrefix($0) } }

  private let entries: [(manager: String, fields: JSONValue)]

  init(_ object: KubernetesObject) {
    entries = (object.metadata["managedFields"]?.arrayValue ?? []).compactMap { entry in
      guard let manager = entry["manager"]?.stringValue, let fields = entry["fieldsV1"] else { return nil }
      return (manager, fields)
    }
  }

  /// The programs that wrote values, each once.
  var writers: [String] {
    var writers: [String] = []
    for entry in entries where entry.fields["f:data"] != nil && !writers.contains(where: { $0 == entry.manager }) {
      writers.append(entry.manager)
    }
    return writers
  }

  /// Those that may write values again.
  var programs: [String] { writers.filter { !Self.isTool($0) } }

  /// The program that wrote all of these values, if nobody else wrote one.
  func writer(of keys: [String]) -> String? {
    guard writers.count == 1, let writer = writers.first, !keys.isEmpty else { return nil }
    let own = entries.filter { $0.manager == writer }
    return keys.allSatisfy { key in own.contains { $0.fields["f:data"]?["f:" + key] != nil } } ? writer : nil
  }

  /// Whether the program wrote the label or annotation.
  func hasWritten(_ manager: String, metadata name: String) -> Bool {
    entries.contains { entry in
      let metadata = entry.fields["f:metadata"]
      return entry.manager == manager
        && (metadata?["f:annotations"]?["f:" + name] != nil || metadata?["f:labels"]?["f:" + name] != nil)
    }
  }
}
