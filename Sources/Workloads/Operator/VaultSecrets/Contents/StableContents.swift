internal import JSONText
internal import Primitives
internal import WorkloadAccess

/// The data of a Secret without what changes although the secret does not. Only the rest is a reason for a restart.
enum StableContents {
  /// - Parameter isStaticRole: also leaves out the keys about the rotation.
  static func of(_ contents: StringMap<[UInt8]>, isStaticRole: Bool = false) -> StringMap<[UInt8]> {
    var stable = contents.filter { !isStaticRole || !SecretValue.rotationFields.contains($0.key) }
    if let raw = contents["_raw"].flatMap({ try? JSONParser.parse($0) })?.objectValue {
      stable["_raw"] = JSONText(sorting: .object(SecretValue.of(raw))).bytes
    }
    return stable
  }
}
