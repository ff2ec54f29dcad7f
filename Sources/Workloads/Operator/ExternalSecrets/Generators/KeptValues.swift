internal import Primitives
internal import Reconciliation
internal import SecretMemory

/// Renders the contents of a Secret while keeping the generated values, such as passwords, that it already has.
///
/// These values exist nowhere else, so only a refresh that the ExternalSecret asks for may replace them. If the Secret
/// has them as keys of their own, the template is rendered with them again. Otherwise each key that depends on them
/// keeps its current value, and the sync fails if such a key is missing or its other inputs have changed.
struct KeptValues {
  let sources: SourceReader.Result
  /// The data that the Kubernetes Secret has now.
  let live: SecretData
  /// For each templated key that contains a generated value, a digest of everything else that the key was made of at
  /// the last write of the Secret.
  let lastInputs: StringMap<String>
  let render: (SecretData) throws(Interruption) -> SecretContents

  /// Returns the Secret's new contents with its existing generated values, or nil if it has no generated value to keep.
  func contents(hasTemplate: Bool) throws(Interruption) -> SecretContents? {
    let generated = sources.irreplaceable.sorted(by: <)
    let present = generated.filter { live[$0] != nil }
    var values = sources.data
    for key in present { values[key] = live[key] }
    var contents = try render(values)
    // If the Secret has each generated value as a key of its own, all keys derived from them can be rendered again.
    let isRecovered = present.count == generated.count && present.allSatisfy { contents.data[$0] == live[$0] }
    if isRecovered || !hasTemplate { return present.isEmpty ? nil : contents }

    // Render the Secret's template again with altered generated values, such as passwords, to find out which keys
    // depend on them.
    for key in generated { values[key] = SecretBytes(copying: (values[key]?.bytes ?? []) + [UInt8(ascii: "x")]) }
    let other = try render(values).data
    let dependent = contents.data.keys.filter { contents.data[$0] != other[$0] }.sorted(by: <)
    guard dependent.contains(where: { live[$0] != nil }) else { return nil }
    let inputs = try Self.inputs(sources, render)
    for key in dependent {
      if let last = lastInputs[key], let input = inputs[key], input != last {
        throw .failed(
          .writing,
          "the key \"\(key)\" is outdated, and its generated value is in no key of its own: add one for "
            + "\(generated.joined(separator: " and ")) to the Secret and the template, or delete the Secret")
      }
      guard let value = live[key] else {
        throw .failed(
          .writing,
          "the Secret lacks the key \"\(key)\", which cannot be made from its generated values: add it, or delete the "
            + "Secret to get new values")
      }
      contents.data[key] = value
    }
    return contents
  }

  /// Returns, for each templated key that contains a generated value, a digest of everything else that the key is made
  /// of. Keys with a random result, such as a salted hash, get no digest.
  static func inputs(
    _ sources: SourceReader.Result, _ render: (SecretData) throws(Interruption) -> SecretContents
  ) throws(Interruption) -> StringMap<String> {
    guard !sources.irreplaceable.isEmpty, sources.data.count > sources.irreplaceable.count else { return [:] }
    func rendered(with text: String) throws(Interruption) -> SecretData {
      var values = sources.steady
      for key in sources.irreplaceable { values[key] = SecretBytes(copying: text.utf8) }
      do throws(Interruption) { return try render(values).data } catch {
        guard case .failed = error else { throw error }
        return [:]
      }
    }
    let first = try rendered(with: "AAAA")
    let second = try rendered(with: "AAAA")
    let other = try rendered(with: "BBBB")
    return first.filter { second[$0.key] == $0.value && other[$0.key] != $0.value }
      .mapValues { String(DataHash.ofData(["value": $0]).prefix(16)) }
  }
}
