internal import ApplicationNotes
internal import JSONText
package import Primitives

/// Knows which of an application's generated values and transit keys have existed. A second one in the place of one
/// would make the application's data unreadable.
package struct ValueHistory: Sendable {
  typealias Value = ApplicationNotes.Value

  /// As the files declare it.
  package let policy: ConfigurationObject
  private let secrets: [ApplicationSecret]
  /// The `secret` of each is its path.
  private let transitKeys: [(value: Value, exists: Bool)]
  private let stored: StringMap<StoredSecretKeys>
  private let notes: ApplicationNotes
  /// Its own notes, or those of the applications whose place it seems to take.
  private let earlier: [Value]

  /// - Parameter ended: the policies of the applications that the files no longer declare.
  package static func all(
    in declared: DeclaredConfiguration, _ server: ServerState, ended: [ConfigurationObject] = []
  ) -> [ValueHistory] {
    let existing = StringMap(server.objects.map { ($0.path, $0) }) { $1 }
    let secrets = StringMap(grouping: declared.secrets, by: \.app)
    let endedValues = ended.filter { $0.namespace == declared.namespace }.flatMap(\.notes.generated)
    let apps = StringMap(declared.applications.map { ($0.name, $0) }) { $1 }
    return declared.objects.filter(\.isReaderPolicy).map { policy in
      let own = secrets[policy.app] ?? []
      let notes = existing[policy.path]?.notes
      let transitKeys = apps[policy.app].map { transitValues(of: $0, declared.defaults) } ?? []
      let keys = StringSet(own.flatMap(\.generated).map(\.key) + transitKeys.map(\.key))
      return ValueHistory(
        policy: policy, secrets: own, transitKeys: transitKeys.map { ($0, existing[$0.secret] != nil) },
        stored: server.secrets, notes: notes ?? ApplicationNotes(),
        earlier: notes?.generated ?? endedValues.filter { keys.contains($0.key) })
    }
  }

  private static func transitValues(of app: Application, _ defaults: ApplicationDefaults) -> [Value] {
    app.transitKeys.map { key in
      let (mount, name) = defaults.place(of: key, app)
      return Value(secret: "\(mount)/keys/\(name)", key: "transit_key:" + key.name)
    }
  }

  private var generated: [Value] {
    secrets.flatMap { secret in secret.generated.map { Value(secret: secret.address, key: $0.key) } }
      + transitKeys.map(\.value)
  }

  /// Nil unless it would take the place of a transit key that has existed.
  package func refusal(toCreate object: ConfigurationObject) -> String? {
    guard object.namespace == policy.namespace, let key = transitKeys.first(where: { $0.value.secret == object.path }),
      let origin = origin(of: key.value)
    else { return nil }
    let cause =
      origin == key.value
      ? "it has been deleted. Bring it back, if necessary from a snapshot"
      : "the application had \(origin.secret). If you have renamed the application, set its \"slug\" to the old name"
    return "a transit key is generated once, and \(cause). For a new key, create it yourself, and pass -take-over"
  }

  /// Where the value has been. That is another secret if the files have changed its path. Nil for a new value.
  func origin(of value: Value) -> Value? {
    if earlier.contains(value) { return value }
    let declared = generated
    return earlier.first { $0.key == value.key && !declared.contains($0) }
  }

  /// The text that the policy needs after these values were added. Nil if it has these notes.
  /// - Parameter made: the complete paths of the objects that were written.
  package func policyText(after added: [SecretAddition], made: StringSet) -> String? {
    var next = ApplicationNotes()
    next.generated = transitKeys.compactMap { value, exists in
      exists || made.contains(policy.namespace + value.secret) ? value : origin(of: value)
    }
    for secret in secrets {
      let present = (stored[secret.title]?.keys ?? []).union(
        added.filter { $0.secret.title == secret.title }.flatMap(\.keys))
      for value in secret.generated.map({ Value(secret: secret.address, key: $0.key) }) {
        if let note = present.contains(value.key) ? value : origin(of: value) { next.generated.append(note) }
      }
      next.entered += secret.entered.map { Value(secret: secret.address, key: $0.key) }
    }
    return next == notes ? nil : policy.text("policy") + next.text
  }
}

extension ConfigurationObject {
  /// Whether it is the policy with which a declared application reads.
  var isReaderPolicy: Bool {
    kind.name == "policy" && !app.isEmpty && text("policy").hasPrefix(PolicyHeading.reader.text(app))
  }

  fileprivate var notes: ApplicationNotes { ApplicationNotes(inPolicy: text("policy")) }

  /// The notes are no difference from the files, and outlast a change of the rules.
  func keepingNotes(of stored: ConfigurationObject?) -> ConfigurationObject {
    guard isReaderPolicy, let stored else { return self }
    var policy = self
    policy.fields["policy"] = .string(text("policy") + stored.notes.text)
    return policy
  }
}
