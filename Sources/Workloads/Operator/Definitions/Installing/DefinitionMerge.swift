internal import JSONText
internal import KubernetesClient
internal import Primitives

/// Upgrades a CRD that belongs to Coffer. Everything that exists stays: an adopted CRD has objects of other providers.
enum DefinitionMerge {
  /// - Parameter existing: as the API server returned it.
  static func union(_ existing: KubernetesObject, _ ours: KubernetesObject) -> KubernetesObject {
    var merged = existing
    var spec = existing.spec
    var versions = spec["versions"]?.arrayValue ?? []
    for own in ours.spec["versions"]?.arrayValue ?? [] {
      guard var new = own.objectValue else { continue }
      if let at = versions.firstIndex(where: { $0["name"] == own["name"] }), var old = versions[at].objectValue {
        old["served"] = true
        old["schema"] = union(old["schema"] ?? .null, own["schema"] ?? .null)
        versions[at] = .object(old)
      } else {
        // There is exactly one stored version.
        new["storage"] = false
        versions.append(.object(new))
      }
    }
    spec["versions"] = .array(versions)
    // Scripts can use the names that exist.
    if var names = spec["names"]?.objectValue {
      for list in ["shortNames", "categories"] where names[list] == nil { names[list] = ours.spec["names"]?[list] }
      spec["names"] = .object(names)
    }
    merged["spec"] = .object(spec)
    return merged
  }

  /// Adds missing fields and allowed values. Where both schemas say something else, the existing one counts.
  private static func union(_ old: JSONValue, _ new: JSONValue) -> JSONValue {
    guard case .object(var result) = old, case .object(let new) = new else { return old }
    if let root = result["openAPIV3Schema"] {
      result["openAPIV3Schema"] = union(root, new["openAPIV3Schema"] ?? .null)
      return .object(result)
    }
    if let values = result["enum"]?.arrayValue {
      result["enum"] = .array(values + (new["enum"]?.arrayValue ?? []).filter { !values.contains($0) })
    }
    for member in ["items", "additionalProperties"] {
      if let value = result[member] { result[member] = union(value, new[member] ?? .null) }
    }
    // An object that keeps unknown fields has these already. Describing them would remove what is not described.
    let keepsAll = result["x-kubernetes-preserve-unknown-fields"]?.boolValue ?? false
    var fields = result["properties"]?.objectValue ?? [:]
    for field in new["properties"]?.objectValue?.members ?? [] {
      if let existing = fields[field.name] {
        fields[field.name] = union(existing, field.value)
      } else if !keepsAll && result["additionalProperties"] == nil {
        fields[field.name] = field.value
      }
    }
    if !fields.isEmpty { result["properties"] = .object(fields) }
    return .object(result)
  }
}
