internal import ApplicationNotes
internal import JSONText
internal import Primitives

/// Knows which of an application's generated values have existed. A second value in the place of one would make the
/// application's data unreadable.
package struct ValueHistory: Sendable {
  typealias Value = ApplicationNotes.Value

  /// As the files declare it.
  package let policy: ConfigurationObject
  private let secrets: [ApplicationSecret]
  private let stored: StringMap<StoredSecret>
  private let notes: ApplicationNotes
  /// Its own notes, or those of the application whose place it seems to take.
  private let earlier: [Value]

  /// - Parameter ended: the policies of the applications that the files no longer declare.
  package static func all(
    in declared: DeclaredConfiguration, _ server: ServerState, ended: [ConfigurationObject] = []
  ) -> [ValueHistory] {
    let existing = StringMap(server.objects.map { ($0.path, $0) }) { $1 }
    let secrets = StringMap(grouping: declared.secrets, by: \.app)
    let endedValues = ended.filter { $0.namespace == declared.namespace }.map(\.notes.generated)
    return declared.objects.filter(\.isReaderPolicy).map { policy in
      let own = secrets[policy.app] ?? []
      let notes = existing[policy.path]?.notes
      let keys = StringSet(own.flatMap(\.generated).map(\.key))
      return ValueHistory(
        policy: policy, secrets: own, stored: server.secrets, notes: notes ?? ApplicationNotes(),
        earlier: notes?.generated ?? endedValues.first { StringSet($0.map(\.key)) == keys } ?? [])
    }
  }

  private var generated: [Value] {
    secrets.flatMap { secret in secret.generated.map { Value(secret: secret.address, key: $0.key) } }
  }

  /// Where the value has been. That is another secret if the files have changed its path. Nil for a new value.
  func origin(of value: Value) -> Value? {
    if earlier.contains(value) { return value }
    let declared = generated
    return earlier.first { $0.key == value.key && !declared.contains($0) }
  }

  /// The text that the policy needs after these values were added. Nil if it has these notes.
  package func policyText(after added: [SecretChange]) -> String? {
    var next = ApplicationNotes()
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
