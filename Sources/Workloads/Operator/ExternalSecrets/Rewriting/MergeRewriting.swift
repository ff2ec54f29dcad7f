internal import JSONText
internal import Primitives
internal import SecretMemory

extension RewriteRule.Merge {
  func applied(to data: SecretData) throws(SyncFailure) -> SecretData {
    if strategy == .json && into.isEmpty { throw SyncFailure("rewrite.merge with the strategy JSON needs into") }
    var merged: JSONObject = [:]
    var conflicts = StringSet()
    for key in try order(of: data) {
      guard let value = data[key], let object = Self.object(value) else {
        throw SyncFailure("rewrite.merge: the value of \"\(key)\" is not a JSON object")
      }
      for member in object.members {
        if merged[member.name] != nil { conflicts.insert(member.name) }
        merged[member.name] = member.value
      }
    }
    if conflictPolicy == .error && !conflicts.isEmpty {
      let names = conflicts.sorted().joined(separator: ", ")
      throw SyncFailure("rewrite.merge: several secrets have the fields \(names); set conflictPolicy: Ignore to go on")
    }
    if strategy == .json {
      var result = data
      result[into] = JSONValue.object(merged).canonical.secretText(exponents: true)
      return result
    }
    var result = SecretData(minimumCapacity: merged.count)
    for member in merged.members { result[member.name] = member.value.canonical.secretText(exponents: false) }
    return result
  }

  /// By name, and those with priority last. Later values replace earlier ones.
  private func order(of data: SecretData) throws(SyncFailure) -> [String] {
    if priorityPolicy == .strict, let missing = priority.first(where: { data[$0] == nil }) {
      throw SyncFailure("rewrite.merge: there is no key \"\(missing)\", which priority names")
    }
    return data.keys.sorted().filter { !priority.contains($0) } + priority.filter { data[$0] != nil }
  }

  private static func object(_ value: SecretBytes) -> JSONObject? {
    (try? JSONParser.parse(value.bytes))?.objectValue
  }
}
