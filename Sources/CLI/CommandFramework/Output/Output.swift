package import Client
package import JSONText
internal import Primitives
internal import YAML

/// Prints results in the requested format.
package struct Output {
  package let format: OutputFormat
  package let field: String
  package let isDetailed: Bool
  private let programName: String
  private let environment: CommandEnvironment

  init(format: OutputFormat, field: String, isDetailed: Bool, programName: String, environment: CommandEnvironment) {
    self.programName = programName
    self.format = format
    self.field = field
    self.isDetailed = isDetailed
    self.environment = environment
  }

  /// Whether the format is meant for people.
  package var isTable: Bool { format == .table || format == .pretty || format == .raw }

  package func line(_ text: String) { environment.writeOutput(Array((text + "\n").utf8)) }

  /// Prints a newline only on a terminal.
  package func bare(_ text: String) {
    environment.writeOutput(Array((environment.isOutputTerminal ? text + "\n" : text).utf8))
  }

  /// Prints a value as JSON or YAML.
  package func structured(_ value: JSONValue) {
    if format == .yaml {
      // The document already ends with a newline.
      environment.writeOutput(Array(value.yaml.utf8))
    } else {
      line(IndentedJSON.text(value))
    }
  }

  // MARK: Responses

  /// Prints the requested field, or the whole response.
  package func secret(_ secret: Secret) throws(CommandFailure) {
    if !field.isEmpty { return try value(of: field, in: secret) }
    if !isTable { return structured(secret.json) }
    warnings(of: secret)
    let rows = SecretTable.rows(secret)
    if !rows.isEmpty { line(Table.keyValue(rows)) }
  }

  package func value(of field: String, in secret: Secret) throws(CommandFailure) {
    warningsBesideField(of: secret)
    try print(field, SecretTable.value(of: field, in: secret))
  }

  package func value(of field: String, in object: JSONObject) throws(CommandFailure) {
    try print(field, object[field])
  }

  private func print(_ field: String, _ value: JSONValue?) throws(CommandFailure) {
    guard let value, !value.isNull else { throw .local("Field \"\(field)\" not present in secret") }
    switch format {
    case .table, .raw, .pretty: bare(value.plainText)
    case .json: bare(IndentedJSON.text(value.sortedByName))
    case .yaml: bare(value.yaml)
    }
  }

  /// Prints data without an envelope.
  package func data(_ object: JSONObject) {
    if !isTable { return structured(JSONValue.object(object).sortedByName) }
    let rows = object.sorted.members.map { ($0.name, PlainText.cell($0.name, $0.value)) }
    if !rows.isEmpty { line(Table.keyValue(rows)) }
  }

  /// Prints the keys of a list. With `-detailed`, adds the information about each key.
  package func keys(_ secret: Secret) {
    let keys = secret.data?["keys"]?.arrayValue ?? []
    if !isTable {
      if isDetailed, let data = secret.data { return structured(JSONValue.object(data).sortedByName) }
      return structured(.array(keys))
    }
    warnings(of: secret)
    let names = keys.compactMap(\.stringValue).sorted()
    guard isDetailed, let info = secret.data?["key_info"]?.objectValue, !info.isEmpty else {
      return line(Table.text(header: ["Keys"], rows: names.map { [$0] }))
    }
    var columns: StringSet = []
    for member in info.members { columns.formUnion(member.value.objectValue?.names ?? []) }
    let header = columns.sorted()
    let rows = names.map { name in
      [name] + header.map { column in info[name]?[column].map { PlainText.cell(column, $0) } ?? "" }
    }
    line(Table.text(header: ["Keys"] + header, rows: rows))
  }

  package func warnings(of secret: Secret) {
    let warnings = (secret.warnings ?? []).filter { !environment.shownWarnings.contains($0) }
    // The server suggests commands of `vault`, because its clients match the text.
    environment.writeWarnings(warnings.map { Table.printable($0).replacing("'vault kv ", with: "'\(programName) kv ") })
  }

  /// Vault hides the warnings with `-field`, although they name misspelt parameters.
  package func warningsBesideField(of secret: Secret) {
    if environment.mayAddToErrors(as: programName) { warnings(of: secret) }
  }

  /// Prints the warnings of an error response.
  package func explanation(_ secret: Secret) {
    if isTable || !field.isEmpty { warnings(of: secret) } else { structured(secret.json) }
  }
}
