internal import EnvironmentText
internal import JSONText
internal import Primitives

/// The sources of the environment variables for a program that `coffer exec` runs. Later entries override earlier ones.
package struct ProgramVariables: Sendable {
  private enum Entry {
    case secret(SecretQuery)
    /// One field of a secret. `place` is the prefix of its error messages, such as the file and line that name it.
    case field(VariableSource, place: String)
    case text(name: String, value: String)
  }

  private static let referencePrefix: String = "vault:"

  private var entries: [Entry] = []

  package init(_ fields: [VariableSource] = []) { for field in fields { add(field: field) } }

  package mutating func add(field source: VariableSource) { entries.append(.field(source, place: "")) }

  package mutating func add(secret path: String) throws(ExecError) {
    guard let query = SecretQuery(.read, path), !path.contains("#") else {
      throw ExecError("-from needs the path of a secret, such as secret/shop. For one field, use -env")
    }
    entries.append(.secret(query))
  }

  /// Adds the variables of an environment file. A value of the form `vault:PATH#FIELD` refers to a secret.
  /// - Returns: warnings about values that other programs would parse differently.
  package mutating func add(file path: String, text: String) throws(ExecError) -> [String] {
    let file: EnvironmentFile
    do { file = try EnvironmentFile(text) } catch { throw ExecError("\(path), \(error)") }
    for member in file.values.members {
      let name = member.name
      let value = member.value.stringValue ?? ""
      let place = "\(path), line \(file.lines[name] ?? 0): "
      if value.utf8.contains(0) { throw ExecError(place + "the value contains a zero byte") }
      if let reference = value.after(prefix: Self.referencePrefix), !Self.isOtherText(reference) {
        guard let source = try? VariableSource("\(name)=\(reference)") else {
          throw ExecError(place + "a reference is vault:PATH#FIELD, such as vault:secret/shop#key")
        }
        entries.append(.field(source, place: place))
      } else if Self.embedsReference(value) {
        throw ExecError(place + "a reference must be the whole value. Store the whole value as a field")
      } else {
        entries.append(.text(name: name, value: value))
      }
    }
    return file.notes.filter { $0.kind != .expanded }.map { "\(path): \($0)" }
  }

  /// Whether the text after `vault:` is not a secret reference, but the port of a host named `vault` (`vault:8200`) or
  /// a transit ciphertext (`vault:v1:…`).
  private static func isOtherText(_ rest: Substring) -> Bool {
    !rest.contains("#") && rest.utf8.drop { $0 == UInt8(ascii: "v") }.first?.isASCIIDigit == true
  }

  private static func embedsReference(_ value: String) -> Bool {
    value.split(separator: referencePrefix, omittingEmptySubsequences: false).dropFirst().contains {
      $0.contains("#") && $0.utf8.first?.isASCIIDigit == false
    }
  }

  /// Reads the secrets, and computes the program's environment variables.
  /// - Returns: the variables by name, and a list of those values that come from secrets.
  func resolve(_ read: (SecretQuery) throws(ExecError) -> JSONObject) throws(ExecError)
    -> (values: StringMap<String>, secrets: [String])
  {
    var values: StringMap<String> = [:]
    var secrets: [String] = []
    for entry in entries {
      var found: [(name: String, value: String)] = []
      switch entry {
      case .text(let name, let value): values[name] = value
      case .secret(let query): found = try variables(of: query, read(query))
      case .field(let source, let place):
        do throws(ExecError) { found = [(source.name, try source.value(in: read(source.query)))] } catch {
          throw ExecError(place + error.description)
        }
      }
      for (name, value) in found { values[name] = value }
      secrets += found.map(\.value)
    }
    return (values, secrets)
  }

  private func variables(of query: SecretQuery, _ data: JSONObject) throws(ExecError) -> [(name: String, value: String)]
  {
    var fields = SecretVariables.fields(in: data)
    if fields.isEmpty { throw ExecError("\(query.path) has no fields") }
    for case .field(let source, _) in entries where source.query == query {
      // The user has given this field its own environment variable, so leave it out of the variables for the whole
      // secret if the field's name cannot be used as a variable name.
      if (try? SecretVariables([source.field: ""])) == nil { fields[source.field] = nil }
    }
    do { return try SecretVariables(fields).all } catch {
      throw ExecError("\(query.path): \(error). To pass it, name it: -env=NAME=\(query.path)#FIELD")
    }
  }
}
