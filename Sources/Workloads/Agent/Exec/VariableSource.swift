internal import EnvironmentText
internal import JSONText
internal import Primitives

/// A variable that gets a field of a secret: `DB_PASSWORD=secret/billing/db#password`.
package struct VariableSource: Sendable {
  package let name: String
  package let query: SecretQuery
  package let field: String

  package init(_ text: String) throws(ExecError) {
    let invalid = ExecError("-env needs NAME=PATH#FIELD, such as DB_PASSWORD=secret/billing/db#password")
    guard let equals = text.firstIndex(of: "=") else { throw invalid }
    let name = String(text[..<equals])
    let place = text[text.utf8.index(after: equals)...]
    // A path can contain the character, a field usually not.
    guard let mark = place.lastIndex(of: "#"), let query = SecretQuery(.read, String(place[..<mark])) else {
      throw invalid
    }
    let field = String(place[place.utf8.index(after: mark)...])
    guard !name.isEmpty, !field.isEmpty, !name.utf8.contains(0) else { throw invalid }
    self.name = name
    self.query = query
    self.field = field
  }

  /// Finds the field in the secret's data.
  func value(in data: JSONObject) throws(ExecError) -> String {
    guard let value = SecretVariables.fields(in: data)[field], !value.isNull else {
      throw ExecError("\(query.path) has no field \"\(field)\"")
    }
    // A variable cannot contain a zero byte, and the program would get only a part.
    let text = value.stringValue ?? JSONText(value).string
    if text.utf8.contains(0) { throw ExecError("the field \"\(field)\" of \(query.path) contains a zero byte") }
    return text
  }
}

/// Why a program was not started.
package struct ExecError: Error, Sendable, Equatable, CustomStringConvertible {
  package let description: String
  /// See `ChildProcessError.status`.
  package let status: Int32?

  package init(_ description: String, status: Int32? = nil) {
    self.description = description
    self.status = status
  }
}
