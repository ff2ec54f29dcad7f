internal import JSONText
internal import Primitives

/// The structure of a value without its data.
enum Subkeys {
  /// Replaces all values except non-empty objects with null. Objects deeper than `depth` levels also become null; 0
  /// means no limit.
  static func of(_ value: JSONValue, depth: Int64) -> JSONValue {
    guard case .object(let object) = value else { return [:] }
    return .object(names(object, level: 1, depth: depth))
  }

  private static func names(_ object: JSONObject, level: Int64, depth: Int64) -> JSONObject {
    JSONObject(
      members: object.members.map { member in
        guard case .object(let inner) = member.value, !inner.isEmpty, depth <= 0 || level < depth else {
          return JSONObject.Member(name: member.name, value: .null)
        }
        return JSONObject.Member(name: member.name, value: .object(names(inner, level: level + 1, depth: depth)))
      })
  }
}
