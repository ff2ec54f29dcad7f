package import JSONText
internal import Primitives

/// A "value" of a rotation has only the fields that rotate. A null field means that the secret lacks this field when it
/// has that value.
extension JSONObject {
  var hasOnlyNulls: Bool { members.allSatisfy(\.value.isNull) }

  /// Returns this secret's value for the given fields.
  func value(of fields: [String]) -> JSONObject { JSONObject(fields.map { ($0, self[$0] ?? .null) }) }

  func holds(_ value: JSONObject) -> Bool {
    JSONText(sorting: .object(self.value(of: value.names))).bytes == JSONText(sorting: .object(value)).bytes
  }

  package func with(_ value: JSONObject) -> JSONObject {
    var data = self
    for member in value.members { data[member.name] = member.value.isNull ? .none : .some(member.value) }
    return data
  }
}
