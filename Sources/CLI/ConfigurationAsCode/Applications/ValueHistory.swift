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
  /// The values that have existed, by their secrets and keys.
  private var earlier: StringMap<StringSet> = [:]
  /// Those that the files no longer declare in their secrets, by their keys.
  private var moved: StringMap<Value> = [:]

  /// - Parameter earlier: its own notes, or those of the applications whose place it seems to take.
  private init(
    policy: ConfigurationObject, secrets: [ApplicationSecret], transitKeys: [(value: Value, exists: Bool)],
    stored: StringMap<StoredSecretKeys>, notes: ApplicationNotes, earlier: [Value]
  ) {
    self.policy = policy
    self.secrets = secrets
    self.transitKeys = transitKeys
    self.stored = stored
    self.notes = notes
    let declared = StringMap(grouping: generated, by: \.secret).mapValues { StringSet($0.map(\.key)) }
    for value in earlier {
      _ = self.earlier[value.secret, default: []].insert(value.key)
      if moved[value.key] == nil, declared[value.secret]?.contains(value.key) != true { moved[value.key] = value }
    }
  }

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

  /// The transit keys that have existed, by their complete paths, each with the reason not to create it.
  package var keyRefusals: [(String, String)] {
    transitKeys.compactMap { key in refusal(toCreate: key.value).map { (policy.namespace + key.value.secret, $0) } }
  }

  private func refusal(toCreate key: Value) -> String? {
    guard let origin = origin(of: key) else { return nil }
    let cause =
      origin == key
      ? "it has been deleted. Bring it back, if necessary from a snapshot"
      : "the application had \(origin.secret). If you have renamed the application, set its \"slug\" to the old name"
    return "a transit key is generated once, and \(cause). For a new key, create it yourself, and pass -take-over"
  }

  /// Where the value has been. That is another secret if the files have changed its path. Nil for a new value.
  func origin(of value: Value) -> Value? {
    earlier[value.secret]?.contains(value.key) == true ? value : moved[value.key]
  }

  /// The text that the policy needs after these values were added. Nil if it has these notes.
  /// - Parameter added: by the titles of their secrets.
  /// - Parameter made: the complete paths of the objects that were written.
  package func policyText(after added: StringMap<[SecretAddition]>, made: StringSet) -> String? {
    var next = ApplicationNotes()
    next.generated = transitKeys.compactMap { value, exists in
      exists || made.contains(policy.namespace + value.secret) ? value : origin(of: value)
    }
    for secret in secrets {
      let present = (stored[secret.title]?.keys ?? []).union(
        (added[secret.title] ?? []).flatMap(\.keys))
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
