package import JSONText
internal import Primitives

extension JSONObject {
  /// The members with these names.
  package func only(_ names: String...) -> JSONObject {
    JSONObject(members: members.filter { names.contains($0.name) })
  }

  /// The members with other names.
  package func except(_ names: String...) -> JSONObject {
    JSONObject(members: members.filter { !names.contains($0.name) })
  }
}
