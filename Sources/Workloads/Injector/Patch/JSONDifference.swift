internal import JSONText
internal import Primitives

/// Finds the patch (RFC 6902) that turns one JSON value into another.
struct JSONDifference {
  private(set) var operations: [JSONValue] = []

  init(from old: JSONValue, to new: JSONValue) { compare(old, new, []) }

  private mutating func compare(_ old: JSONValue, _ new: JSONValue, _ path: [String]) {
    if old == new { return }
    switch (old, new) {
    case (.object(let old), .object(let new)):
      for member in old.members where new[member.name] == nil { append("remove", path + [member.name]) }
      for member in new.members {
        if let value = old[member.name] {
          compare(value, member.value, path + [member.name])
        } else {
          append("add", path + [member.name], member.value)
        }
      }
    case (.array(let old), .array(let new)) where Self.continues(old, new):
      for (index, pair) in zip(old, new).enumerated() { compare(pair.0, pair.1, path + ["\(index)"]) }
      for value in new.dropFirst(old.count) { append("add", path + ["-"], value) }
    default: append("replace", path, new)
    }
  }

  /// Whether the new list has the same elements and perhaps more after them. Elements of pods have unique names.
  private static func continues(_ old: [JSONValue], _ new: [JSONValue]) -> Bool {
    old.count <= new.count && zip(old, new).allSatisfy { $0["name"] == $1["name"] }
  }

  private mutating func append(_ operation: String, _ path: [String], _ value: JSONValue? = nil) {
    var entry: JSONObject = ["op": .string(operation), "path": .string(JSONPatch.text(path))]
    entry["value"] = value
    operations.append(.object(entry))
  }
}
