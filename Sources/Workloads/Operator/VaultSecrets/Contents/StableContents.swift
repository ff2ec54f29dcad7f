internal import JSONText
internal import Primitives
internal import Reconciliation
internal import WorkloadAccess

/// Filters out the parts of a Secret's data that change although the secret does not, such as version metadata and
/// TTLs. Only a change of the remaining data restarts workloads.
enum StableContents {
  /// Returns a Secret's data without its volatile parts.
  /// - Parameter isStaticRole: also leaves out the keys that describe the role's rotation, such as `ttl`.
  static func of(_ contents: StringMap<[UInt8]>, isStaticRole: Bool = false) -> StringMap<[UInt8]> {
    var stable = contents.filter { !isStaticRole || !SecretValue.rotationFields.contains($0.key) }
    if let raw = contents["_raw"].flatMap({ try? JSONParser.parse($0) })?.objectValue {
      stable["_raw"] = JSONText(sorting: .object(SecretValue.of(raw))).bytes
    }
    return stable
  }

  static func changedKeys(from before: StringMap<[UInt8]>, to after: StringMap<[UInt8]>) -> SecretKeys {
    let isStaticRole = after["last_vault_rotation"] != nil
    return SecretKeys(changedFrom: of(before, isStaticRole: isStaticRole), to: of(after, isStaticRole: isStaticRole))
  }
}
