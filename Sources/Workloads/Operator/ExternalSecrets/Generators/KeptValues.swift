internal import Primitives
internal import Reconciliation
internal import SecretMemory

/// Renders the contents of a Secret while keeping the generated values, such as passwords, that it already has.
///
/// These values exist nowhere else, so only a refresh that the ExternalSecret asks for may replace them. If the Secret
/// has them as keys of their own, the template is rendered with them again. Otherwise each key that reads them keeps
/// its current value, and the sync fails if such a key is missing or its other inputs have changed.
struct KeptValues {
  let sources: SourceReader.Result
  let rendering: ContentRendering
  let key: ContentDigestKey

  /// Returns the Secret's new contents with its existing generated values, or nil if it has no generated value to keep.
  /// - Parameters:
  ///   - fresh: the contents with new generated values.
  ///   - live: the data that the Secret has now.
  func contents(insteadOf fresh: SecretContents, live: SecretData, _ record: GenerationRecord?, hasTemplate: Bool)
    throws(Interruption) -> SecretContents?
  {
    let recorded = (record?.reads ?? [:]).filter { key.hasMarked($0.value) }
    var values = sources.data
    var lost: [String] = []
    for name in sources.irreplaceable.sorted(by: <) {
      if let value = holders(of: name, in: fresh, recorded).compactMap({ live[$0] }).first {
        values[name] = value
      } else {
        lost.append(name)
      }
    }
    let isAnyFound = lost.count < sources.irreplaceable.count
    var contents = isAnyFound ? try rendering.render(values) : fresh
    let dependent = hasTemplate ? keys(of: contents, reading: lost) : []
    guard dependent.contains(where: { live[$0] != nil }) || isAnyFound else { return nil }
    let current = reads(of: contents)
    let outdated = outdatedKeys(since: record?.placeholderResults ?? [:])
    for name in dependent {
      if outdated.contains(name) || recorded[name].map({ $0 != current[name] }) == true {
        throw .failed(
          .writing,
          "the key \"\(name)\" is outdated, and its generated value is in no key of its own: add one for "
            + "\(lost.joined(separator: " and ")) to the Secret and the template, or delete the Secret")
      }
      guard let value = live[name] else {
        throw .failed(
          .writing,
          "the Secret lacks the key \"\(name)\", which cannot be made from its generated values: add it, or delete the "
            + "Secret to get new values")
      }
      contents.data[name] = value
    }
    return contents
  }

  /// Returns the value of `GenerationRecord.reads`.
  func reads(of contents: SecretContents) -> StringMap<String> {
    let inputs = rendering.inputs(sources)
    let names = keys(of: contents, reading: Array(sources.irreplaceable))
    return StringMap(uniqueKeysWithValues: names.map { ($0, inputs.digest(of: contents.source(of: $0), key)) })
  }

  private func keys(of contents: SecretContents, reading names: [String]) -> [String] {
    contents.data.keys.filter { contents.source(of: $0).reads.contains(where: names.contains) }.sorted(by: <)
  }

  /// The keys that have nothing but this generated value. One with another name counts only if the same template has
  /// written it, because it could have something else otherwise.
  private func holders(of name: String, in fresh: SecretContents, _ recorded: StringMap<String>) -> [String] {
    let plain = keys(of: fresh, reading: [name]).filter { fresh.data[$0] == sources.data[name] }
    return plain.filter { $0 == name }
      + plain.filter { recorded[$0]?.hasPrefix(RenderingInputs.templateDigest(of: fresh.source(of: $0), key)) == true }
  }

  /// A key that is outdated by `GenerationRecord.placeholderResults` must not look current in the next record.
  private func outdatedKeys(since results: StringMap<String>) -> [String] {
    var values = sources.steady
    for name in sources.irreplaceable { values[name] = SecretBytes("AAAA") }
    guard !results.isEmpty, let data = try? rendering.render(values).data else { return [] }
    return results.keys.filter { name in
      data[name].map { DataHash.ofData(["value": $0]).hasPrefix(results[name] ?? "") } == false
    }
  }
}

extension SecretContents {
  fileprivate func source(of key: String) -> KeySource { sources[key] ?? KeySource(copying: [key]) }
}
