internal import JSONText
package import KubernetesClient
package import Primitives
internal import ResourceDefinitions

/// Keeps the values of a Secret that differ at each rendering, for as long as their inputs stay the same.
///
/// A salt, a random value, the time or a static role's `ttl` makes each result new. Comparing results would then write
/// the Secret and restart its workloads for ever. So an annotation of the Secret records which keys vary, and digests
/// of their inputs. It changes atomically with the data, and the next leader reads it. Other Secrets need no record:
/// their results tell whether their inputs have changed.
///
/// A random value exists nowhere else, so it stays until something changes that its own template has read. The time
/// and counters follow each change of an input.
package struct StableRendering {
  package typealias Values = RenderingInputs.Values

  /// What the caller knows about the inputs, apart from the record.
  package enum History {
    /// They are followed all the time, so they are most likely those of the Secret.
    case followed
    /// They can be others than those of the Secret.
    case unknown
    /// There are new ones that `RenderingInputs` leaves out, such as generated passwords.
    case replaced
  }

  package struct Result {
    package let values: Values
    /// The value of the annotation; nil for none.
    package let record: String?

    package init(values: Values, record: String?) {
      self.values = values
      self.record = record
    }
  }

  /// The keys that one template makes, such as a certificate and its private key. They stay or go together.
  private struct Part {
    let source: KeySource
    var keys: [String]
  }

  private struct Record {
    /// The digest of all inputs.
    let inputs: String
    let keys: [String]
    /// The digest of these keys and their values.
    let values: String
    /// For each random part, a digest of its values and of what it has read.
    let parts: [String]
    /// A digest of `RenderingInputs.forceSync`. Nil if the record has none.
    let forceSync: String?

    var text: String {
      let json: JSONObject = [
        "inputs": .string(inputs), "keys": .strings(keys), "values": .string(values), "parts": .strings(parts),
        "force_sync": .string(forceSync ?? ""),
      ]
      return JSONText(json).string
    }
  }

  private let annotation: String
  private let secret: ObjectName
  private let inputs: RenderingInputs
  private let key: ContentDigestKey
  private let attempt: Attempt

  package init(
    annotation: String, of secret: ObjectName, _ inputs: RenderingInputs, key: ContentDigestKey, _ attempt: Attempt
  ) {
    self.annotation = annotation
    self.secret = secret
    self.inputs = inputs
    self.key = key
    self.attempt = attempt
  }

  /// Returns what to write instead of a new rendering.
  /// - Parameters:
  ///   - sources: of the rendered keys. Others are copies of the input with their name.
  ///   - values: returns the values of an existing Secret, in the form of `rendered`.
  package func stabilized(
    _ rendered: Values, sources: StringMap<KeySource>, _ history: History, values: (KubernetesObject) -> Values
  ) throws(Interruption) -> Result {
    if history != .replaced { attempt.renderedInputs = CompoundKey.of([inputs.digest(key), inputs.forceSync]) }
    let parts = varyingParts(of: rendered, sources)
    let live = parts.isEmpty || history == .replaced ? nil : try attempt.get(.secret, secret)
    let present = live.map(values) ?? [:]
    attempt.varyingKeys = parts.flatMap(\.keys).sorted(by: <)
    var kept: [String] = []
    if let record = live?.annotations[annotation].flatMap(parsed) {
      kept = keys(keptBy: record, of: parts, present, history)
    } else if live != nil, history == .followed, !attempt.memory.hasRendered {
      kept = inheritedKeys(of: parts, rendered, present)
    }
    attempt.memory.hasRendered = true
    var values = rendered
    for key in kept where rendered[key] != nil { values[key] = present[key] }
    return Result(values: values, record: parts.isEmpty ? nil : record(of: parts, values).text)
  }

  private func varyingParts(of rendered: Values, _ sources: StringMap<KeySource>) -> [Part] {
    var parts: [Part] = []
    for name in rendered.keys.sorted(by: <) {
      let source = sources[name] ?? KeySource(copying: [name])
      guard source.varies(with: inputs) else { continue }
      if let index = parts.firstIndex(where: { $0.source == source }) {
        parts[index].keys.append(name)
      } else {
        parts.append(Part(source: source, keys: [name]))
      }
    }
    return parts
  }

  private func keys(keptBy record: Record, of parts: [Part], _ present: Values, _ history: History) -> [String] {
    let isForced = record.forceSync.map { $0 != forceSync } ?? (history != .followed && !inputs.forceSync.isEmpty)
    if isForced { return [] }
    let kept = parts.filter { record.parts.contains(digest($0, of: present)) }.flatMap(\.keys)
    guard record.inputs == inputs.digest(key), record.values == digest(record.keys, of: present) else { return kept }
    if record.parts.isEmpty { return record.keys }
    // The digest of all inputs leaves out generated values.
    let dependent = parts.filter { $0.source.usesChance && $0.source.reads.contains { inputs.generated[$0] != nil } }
    return record.keys.filter { key in kept.contains(key) || !dependent.contains { $0.keys.contains(key) } }
  }

  /// For a Secret without a record, as of another operator, or after the key of the digests was lost.
  private func inheritedKeys(of parts: [Part], _ rendered: Values, _ present: Values) -> [String] {
    let varying = attempt.varyingKeys
    let isCurrent = rendered.allSatisfy {
      varying.contains($0.key) ? present[$0.key] != nil : present[$0.key] == $0.value
    }
    // A hash may be that of an older password, unless the Secret also has the password.
    let kept = parts.filter { part in
      (isCurrent || part.source.usesChance) && part.keys.allSatisfy { present[$0] != nil }
        && inputs.areShown(to: part.source, in: present)
    }
    // Pods have the old value of a random key that is replaced, so they need a restart.
    attempt.hasInheritedRendering =
      isCurrent && kept.count(where: \.source.usesChance) == parts.count(where: \.source.usesChance)
    return kept.flatMap(\.keys)
  }

  // MARK: The record

  private var forceSync: String {
    inputs.forceSync.isEmpty ? "" : String(key.digest(["force-sync": Array(inputs.forceSync.utf8)]).prefix(16))
  }

  private func digest(_ keys: [String], of values: Values) -> String {
    key.digest(values.filter { keys.contains($0.key) })
  }

  private func digest(_ part: Part, of values: Values) -> String {
    inputs.digest(of: part.source, key) + digest(part.keys, of: values).prefix(16)
  }

  private func record(of parts: [Part], _ values: Values) -> Record {
    let keys = attempt.varyingKeys
    return Record(
      inputs: inputs.digest(key), keys: keys, values: digest(keys, of: values),
      parts: parts.filter(\.source.usesChance).map { digest($0, of: values) }, forceSync: forceSync)
  }

  private func parsed(_ text: String) -> Record? {
    guard let json = try? JSONParser.parse(text), let inputs = json["inputs"]?.stringValue, key.hasMarked(inputs)
    else { return nil }
    func texts(_ name: String) -> [String] { json[name]?.arrayValue?.compactMap(\.stringValue) ?? [] }
    return Record(
      inputs: inputs, keys: texts("keys"), values: json["values"]?.stringValue ?? "", parts: texts("parts"),
      forceSync: json["force_sync"]?.stringValue)
  }
}
