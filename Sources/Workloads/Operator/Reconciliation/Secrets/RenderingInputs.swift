package import KubernetesClient
package import Primitives
internal import WorkloadAccess

/// What the rendering of one key has used. Keys that one template makes together have equal sources.
package struct KeySource: Sendable, Equatable {
  /// The template's name, its text and its settings. Empty for a copied value.
  let template: [String]
  /// The names of the inputs that it has looked at.
  package let reads: [String]
  let usesClock: Bool
  let usesChance: Bool

  /// - Parameter others: the templates that it could call.
  package init(name: String, text: String, others: [String], reads: [String], usesClock: Bool, usesChance: Bool) {
    let mayCall = text.contains("template") || text.contains("block")
    template = [name, text] + (mayCall ? others : [])
    self.reads = reads.sorted(by: <)
    self.usesClock = usesClock
    self.usesChance = usesChance
  }

  package init(copying names: [String]) {
    self.init(name: "", text: "", others: [], reads: names, usesClock: false, usesChance: false)
  }

  /// Whether another rendering of the same inputs can give another result.
  package func varies(with inputs: RenderingInputs) -> Bool {
    usesClock || usesChance || reads.contains(where: inputs.counters.contains)
  }
}

/// Everything that a resource's templates can read. Its digests need the operator's key, because the inputs can have
/// values that the Secret has only as hashes.
package struct RenderingInputs {
  package typealias Values = StringMap<[UInt8]>

  private static let forceSyncNames: [String] = ["force-sync", "external-secrets.io/force-sync"]

  /// The secret values, with counters as in `SecretValue.steady`.
  private let values: Values
  /// All templates, and the settings that choose and name keys.
  private let settings: [String]
  /// The annotations with which a person asks for another rendering. Empty if there are none.
  package let forceSync: String
  /// The names of the values that have a counter.
  package var counters: StringSet = []
  /// What else templates can read, such as labels.
  package var context: Values = [:]
  /// Generated values that the Secret has in keys of their own. They count only for the templates that read them.
  package var generated: Values = [:]

  package init(values: Values, settings: [String], of resource: KubernetesObject) {
    self.values = values
    self.settings = settings
    let annotations = resource.annotations
    forceSync = CompoundKey.of(map: annotations.filter { Self.forceSyncNames.contains($0.key) })
  }

  /// Of all values and settings.
  package func digest(_ key: ContentDigestKey) -> String {
    key.markedDigest(["values": Array(key.digest(values).utf8), "settings": Array(CompoundKey.of(settings).utf8)])
  }

  /// Of one template and of what it has read. It begins with `templateDigest`.
  package func digest(of source: KeySource, _ key: ContentDigestKey) -> String {
    var read = Values()
    for name in source.reads {
      read[CompoundKey.of(["value", name])] = values[name] ?? generated[name]
      read[CompoundKey.of(["context", name])] = context[name]
    }
    return Self.templateDigest(of: source, key) + key.digest(read).prefix(16)
  }

  package static func templateDigest(of source: KeySource, _ key: ContentDigestKey) -> String {
    key.mark + key.digest(["template": Array(CompoundKey.of(source.template).utf8)]).prefix(16)
  }

  /// Whether a Secret has each secret value that a template has read, under its own name.
  func areShown(to source: KeySource, in secret: Values) -> Bool {
    let counter = Array(String(SecretValue.stoppedCounter).utf8)
    return source.reads.allSatisfy { name in values[name].map { $0 == secret[name] || $0 == counter } ?? true }
  }
}
