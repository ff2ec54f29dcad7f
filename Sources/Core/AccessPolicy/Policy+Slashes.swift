internal import Primitives

extension Policy {
  /// The same policy with `allow_slashes_in_templates` in each rule that has a template. OpenBao has one such setting
  /// for a whole policy. Comments and layout stay.
  /// - Returns: nil if the text has a form in which the rules cannot be found.
  package func allowingSlashesInTemplates() -> Policy? {
    guard templated else { return self }
    let source = Array(text.utf8)
    let isJSON = source.first { !$0.isASCIIWhitespace } == UInt8(ascii: "{")
    let setting = isJSON ? "\"allow_slashes_in_templates\": true, " : "\n  allow_slashes_in_templates = true\n"
    var edited = source
    for start in bodiesOfTemplatedRules(in: source).reversed() { edited.insert(contentsOf: setting.utf8, at: start) }
    // The search knows nothing of the syntax, so the parser has to confirm its result.
    guard let changed = try? Policy(name: name, text: String(decoding: edited, as: UTF8.self)),
      changed.rules.map(\.text) == rules.map(\.text),
      changed.rules.allSatisfy({ $0.allowsSlashes || !$0.path.isTemplated })
    else { return nil }
    return changed
  }

  /// The positions after the opening braces that follow the paths of these rules.
  private func bodiesOfTemplatedRules(in source: [UInt8]) -> [Int] {
    let labels = StringSet(rules.filter(\.path.isTemplated).map(\.text)).sorted().map { Array("\"\($0)\"".utf8) }
    return source.indices.compactMap { index in
      guard source[index] == UInt8(ascii: "\""), let label = labels.first(where: { source[index...].starts(with: $0) }),
        let next = source[(index + label.count)...].firstIndex(where: { !" \t\r\n:=[".utf8.contains($0) }),
        source[next] == UInt8(ascii: "{")
      else { return nil }
      let line = source[..<index].reversed().prefix { $0 != UInt8(ascii: "\n") }
      let first = line.reversed().first { !$0.isASCIIWhitespace }
      let isComment = first == UInt8(ascii: "#") || first == UInt8(ascii: "/")
      return isComment ? nil : next + 1
    }
  }
}
