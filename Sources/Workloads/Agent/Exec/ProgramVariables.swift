internal import EnvironmentText
internal import JSONText
internal import Primitives

/// The sources of the environment variables for a program that `coffer exec` runs. Later entries override earlier ones.
package struct ProgramVariables: Sendable {
  private enum Entry {
    case secret(SecretQuery)
    case value(name: String, [FileVariables.Part])
  }

  private var entries: [Entry] = []

  package init(_ fields: [VariableSource] = []) { for field in fields { add(field: field) } }

  package mutating func add(field source: VariableSource) {
    entries.append(.value(name: source.name, [.field(source, place: "")]))
  }

  package mutating func add(secret path: String) throws(ExecError) {
    guard let query = SecretQuery(.read, path), !path.contains("#") else {
      throw ExecError("-from needs the path of a secret, such as secret/shop. For one field, use -env")
    }
    entries.append(.secret(query))
  }

  package mutating func add(_ files: FileVariables) {
    entries += files.entries.map { .value(name: $0.name, $0.parts) }
  }

  /// Reads the secrets, and computes the program's environment variables.
  /// - Returns: the variables by name, and a list of those values that come from secrets.
  func resolve(_ read: (SecretQuery) throws(ExecError) -> JSONObject) throws(ExecError)
    -> (values: StringMap<String>, secrets: [String])
  {
    var values: StringMap<String> = [:]
    var secrets: [String] = []
    func text(_ parts: [FileVariables.Part]) throws(ExecError) -> String {
      var value = ""
      for part in parts {
        switch part {
        case .text(let text), .inherited(let text): value += text
        case .field(let source, let place):
          do throws(ExecError) { secrets.append(try source.value(in: read(source.query))) } catch {
            throw ExecError(place + error.description)
          }
          value += secrets.last ?? ""
        case .either(let first, let fallback):
          let preferred = try text(first)
          value += preferred.isEmpty ? try text(fallback) : preferred
        }
      }
      return value
    }
    for entry in entries {
      switch entry {
      case .value(let name, let parts): values[name] = try text(parts)
      case .secret(let query):
        for (name, value) in try variables(of: query, read(query)) {
          values[name] = value
          secrets.append(value)
        }
      }
    }
    return (values, secrets.withoutDuplicates())
  }

  private func variables(of query: SecretQuery, _ data: JSONObject) throws(ExecError) -> [(name: String, value: String)]
  {
    var fields = SecretVariables.fields(in: data)
    if fields.isEmpty { throw ExecError("\(query.path) has no fields") }
    for case .value(_, let parts) in entries {
      guard parts.count == 1, case .field(let source, _) = parts[0], source.query == query else { continue }
      // The user has given this field its own environment variable, so leave it out of the variables for the whole
      // secret if the field's name cannot be used as a variable name.
      if (try? SecretVariables([source.field: ""])) == nil { fields[source.field] = nil }
    }
    do { return try SecretVariables(fields).all } catch {
      throw ExecError("\(query.path): \(error). To pass it, name it: -env=NAME=\(query.path)#FIELD")
    }
  }
}
