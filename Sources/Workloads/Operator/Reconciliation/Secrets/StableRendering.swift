internal import JSONText
package import KubernetesClient
package import Primitives
internal import ResourceDefinitions
internal import WorkloadAccess

/// Keeps the values of a Secret that differ at each rendering, for as long as their inputs stay the same.
///
/// A salt, a random value, the time or a static role's `ttl` makes each result new. Comparing results would then write
/// the Secret and restart its workloads for ever. So an annotation of the Secret records which keys vary, and a digest
/// of their inputs. It changes atomically with the data, and the next leader reads it. Other Secrets need no record:
/// their results tell whether their inputs have changed.
package struct StableRendering {
  package typealias Values = StringMap<[UInt8]>

  /// Everything that decides the result.
  package struct Inputs {
    /// The values that were read, with counters as in `SecretValue.steady`.
    let values: Values
    /// The templates, and the settings that choose and name keys.
    let settings: [String]

    package init(values: Values, settings: [String]) {
      self.values = values
      self.settings = settings
    }
  }

  /// What the caller knows about the inputs, apart from the record.
  package enum History {
    /// They are followed all the time, so they are most likely those of the Secret.
    case followed
    /// They can be others than those of the Secret.
    case unknown
    /// There are new ones that `Inputs` leaves out, such as generated passwords.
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

  private struct Record {
    let inputs: String
    let keys: [String]
    /// The digest of these keys and their values.
    let values: String

    var text: String {
      JSONText(["inputs": .string(inputs), "keys": .strings(keys), "values": .string(values)] as JSONObject).string
    }
  }

  private let annotation: String
  private let secret: ObjectName
  private let key: ContentDigestKey
  private let attempt: Attempt

  package init(annotation: String, of secret: ObjectName, key: ContentDigestKey, _ attempt: Attempt) {
    self.annotation = annotation
    self.secret = secret
    self.key = key
    self.attempt = attempt
  }

  /// The keys that two renderings of the same inputs give other values.
  package static func differences(_ first: Values, _ second: Values) -> [String] {
    first.keys.filter { first[$0] != second[$0] }.sorted(by: <)
  }

  /// Returns what to write instead of a new rendering.
  /// - Parameters:
  ///   - values: returns the values of an existing Secret, in the form of `rendered`.
  ///   - varyingKeys: renders again, at another time and with steady counters, and returns the `differences`.
  package func stabilized(
    _ rendered: Values, _ inputs: Inputs, _ history: History, values: (KubernetesObject) -> Values,
    varyingKeys: () throws(Interruption) -> [String]
  ) throws(Interruption) -> Result {
    let digest = key.markedDigest(inputs)
    if history != .replaced { attempt.renderedInputs = digest }
    let remembered = attempt.memory.steadyInputs
    if remembered == digest { return Result(values: rendered, record: nil) }

    var varying: [String]?
    if attempt.object(.secret, secret)?.annotations[annotation] == nil {
      varying = try varyingKeys()
      if varying?.isEmpty == true { return steady(rendered, digest) }
    }
    let live = history == .replaced ? nil : try attempt.get(.secret, secret)
    let present = live.map(values) ?? [:]
    let record = live?.annotations[annotation].flatMap(record)
    if let record, record.inputs == digest, record.values == self.digest(record.keys, of: present) {
      return result(rendered, keeping: record.keys, of: present, digest)
    }
    let keys = if let varying { varying } else { try varyingKeys() }
    if keys.isEmpty { return steady(rendered, digest) }

    // An earlier release or another operator has written the Secret, or the key of the digests was lost.
    let isInherited =
      history == .followed && record == nil && remembered == nil
      && rendered.allSatisfy { keys.contains($0.key) ? present[$0.key] != nil : present[$0.key] == $0.value }
    guard isInherited else { return result(rendered, keeping: keys, of: rendered, digest) }
    attempt.hasInheritedRendering = true
    // A hash may be that of an older password, unless the Secret also has the password.
    let counter = Array(String(SecretValue.stoppedCounter).utf8)
    let showsInputs = inputs.values.allSatisfy { present[$0.key] == $0.value || $0.value == counter }
    return result(rendered, keeping: keys, of: showsInputs ? present : rendered, digest)
  }

  private func steady(_ rendered: Values, _ digest: String) -> Result {
    attempt.memory.steadyInputs = digest
    return Result(values: rendered, record: nil)
  }

  private func result(_ rendered: Values, keeping keys: [String], of kept: Values, _ inputs: String) -> Result {
    attempt.memory.steadyInputs = ""
    var values = rendered
    for key in keys { values[key] = kept[key] }
    return Result(values: values, record: Record(inputs: inputs, keys: keys, values: digest(keys, of: values)).text)
  }

  private func digest(_ keys: [String], of values: Values) -> String {
    key.digest(values.filter { keys.contains($0.key) })
  }

  private func record(_ text: String) -> Record? {
    guard let json = try? JSONParser.parse(text), let inputs = json["inputs"]?.stringValue, key.hasMarked(inputs)
    else { return nil }
    return Record(
      inputs: inputs, keys: json["keys"]?.arrayValue?.compactMap(\.stringValue) ?? [],
      values: json["values"]?.stringValue ?? "")
  }
}

extension ContentDigestKey {
  /// It needs the key, because the inputs can have values that the Secret has only as hashes.
  package func markedDigest(_ inputs: StableRendering.Inputs) -> String {
    markedDigest(["values": Array(digest(inputs.values).utf8), "settings": Array(CompoundKey.of(inputs.settings).utf8)])
  }
}
