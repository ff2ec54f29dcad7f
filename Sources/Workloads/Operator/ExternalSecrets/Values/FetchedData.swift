internal import Primitives

/// What one source of an ExternalSecret gives, after all changes of names and values.
package enum FetchedData {
  package static func finish(
    _ data: SecretData, _ rewrites: [RewriteRule], _ rules: ValueRules, of source: String, _ budget: NameBudget
  ) throws(SyncFailure) -> SecretData {
    var data = data
    if rewrites.isEmpty {
      data = try KeyConversion.converted(data, rules.conversion)
    } else {
      for rewrite in rewrites { data = try rewrite.applied(to: data, budget) }
    }
    var result = SecretData(minimumCapacity: data.count)
    for (key, value) in data { result[key] = try rules.applied(to: value, of: "\"\(key)\" of \(source)") }
    return result
  }
}
