internal import GoTemplate
internal import Primitives
internal import Reconciliation
internal import RegularExpression
internal import SecretMemory

extension RewriteRule {
  /// Applies the rule to all keys.
  package func applied(to data: SecretData, _ budget: NameBudget) throws(SyncFailure) -> SecretData {
    try budget.spend(data.reduce(0) { $0 + 20 + $1.key.utf8.count })
    switch self {
    case .regexp(let source, let target):
      let expression = try budget.compile(source)
      return try Self.renamed(data) { (key) throws(SyncFailure) in
        try expression.replacingAll(in: key, with: target, budget)
      }
    case .transform(let text):
      let template = try KeyTemplate(text)
      return try Self.renamed(data) { (key) throws(SyncFailure) in try template.render(key, budget) }
    case .merge(let merge):
      try budget.spend(data.reduce(0) { $0 + $1.value.count / 4 })
      return try merge.applied(to: data)
    }
  }

  /// Longer than any key. Without a limit, each of many rules could double the names.
  fileprivate static let maxNameBytes = 4096

  fileprivate static var tooLong: SyncFailure { SyncFailure("rewrite makes a name of more than \(maxNameBytes) bytes") }

  private static func renamed(
    _ data: SecretData, _ name: (String) throws(SyncFailure) -> String
  ) throws(SyncFailure) -> SecretData {
    var result = SecretData(minimumCapacity: data.count)
    var oldNames: StringMap<String> = [:]
    // In the order of the old names, so that the error is always the same.
    for key in data.keys.sorted(by: <) {
      let new = try name(key)
      if new.utf8.count > maxNameBytes { throw tooLong }
      if let other = oldNames[new], data[other] != data[key] {
        throw SyncFailure(
          "rewrite turns both \"\(other)\" and \"\(key)\" into \"\(new)\", and their values differ: "
            + "change the rule, or rename one of them")
      }
      oldNames[new] = key
      result[new] = data[key]
    }
    return result
  }
}

/// A template that makes a new key from the old one, which is `.value`.
private struct KeyTemplate {
  private var templates = SecretTemplate.emptySet()

  init(_ text: String) throws(SyncFailure) {
    do throws(TemplateError) { try templates.parse("rewrite", text) } catch {
      throw SyncFailure("rewrite.transform: \(error)")
    }
  }

  func render(_ key: String, _ budget: NameBudget) throws(SyncFailure) -> String {
    do throws(TemplateError) {
      return try templates.render("rewrite", .map(TemplateMap(strings: ["value": key])), within: &budget.templates).text
    } catch { throw SyncFailure("rewrite.transform of the key \"\(key)\": \(error)") }
  }
}

extension RegularExpression {
  /// `$1` and `${name}` in the replacement are groups.
  fileprivate func replacingAll(in text: String, with replacement: String, _ budget: NameBudget) throws(SyncFailure)
    -> String
  {
    let input = Array(text.utf8)
    let replacement = Array(replacement.utf8)
    var output: [UInt8] = []
    var at = 0
    for match in try budget.matches(self, in: input) {
      try budget.spend(replacement.count * groupNames.count)
      guard let range = match[0] else { continue }
      output += input[at..<range.lowerBound]
      var size = output.count
      output += try expand(replacement, match, of: input) { (count) throws(SyncFailure) in
        size += count
        if size > RewriteRule.maxNameBytes { throw RewriteRule.tooLong }
      }
      if output.count > RewriteRule.maxNameBytes { throw RewriteRule.tooLong }
      at = range.upperBound
    }
    return String(decoding: output + input[at...], as: UTF8.self)
  }
}
