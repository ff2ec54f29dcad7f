internal import Archive
internal import CommandFramework
internal import EnvironmentText
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import YAML

/// The content of a file, whatever its format is.
enum ImportedFile {
  /// The notes say what another program could read differently.
  case values(JSONObject, notes: [String])
  case passwords(PasswordExport)

  static let types = "env, json, yaml, csv, bitwarden or 1pux"
  /// The archives of 1Password contain all attachments.
  private static let maxArchiveBytes = 512 << 20

  var notes: [String] {
    switch self {
    case .values(_, let notes): notes
    case .passwords(let export): export.notes
    }
  }

  private var isEmpty: Bool {
    switch self {
    case .values(let values, _): values.isEmpty
    case .passwords(let export): export.items.isEmpty
    }
  }

  /// Reads a file, and decrypts it if necessary.
  /// - Parameters:
  ///   - file: a path, or `-` for standard input.
  ///   - type: one of `types`. If it is empty, name and content decide.
  ///   - isAsIs: takes encrypted values, and the members of documents that other programs write, as they are.
  static func read(_ file: String, type: String, isAsIs: Bool, _ call: Invocation) throws(CommandFailure)
    -> ImportedFile
  {
    let content: ImportedFile
    do {
      content = try parse(try contents(of: file, type: type, call), file, type, isAsIs, call)
      if !isAsIs { try content.refuseCiphertext() }
    } catch let failure as CommandFailure { throw failure } catch {
      throw .local("\(file) cannot be read: \(error)")
    }
    if content.isEmpty { throw .local("\(file) contains no values") }
    return content
  }

  private static func parse(
    _ bytes: [UInt8], _ file: String, _ type: String, _ isAsIs: Bool, _ call: Invocation
  ) throws -> ImportedFile {
    if ZipArchive.isArchive(bytes) { return .passwords(try archive(try ZipArchive(bytes))) }
    if let what = Ciphertext.describe(file: bytes) { throw UnreadableImport("it is \(what). Import its plain text") }
    let format = type.isEmpty ? Self.type(of: file) : type
    let text = try InputText.read(bytes)
    switch format {
    case "csv": return .passwords(try PasswordTable.read(text))
    case "1pux": throw UnreadableImport("it is not a 1PUX archive")
    case "env": return try variables(text, call)
    case "json", "yaml", "bitwarden": break
    default: throw CommandFailure.local("The format of \(file) is unknown: choose one using -type=\(types)")
    }
    var (document, notes) = try document(text, isYAML: format == "yaml")
    if SOPSFile.isEncrypted(document.objectValue ?? [:]) {
      document = .object(try SOPSFile.values(text, type: format == "yaml" ? "yaml" : "json", call.environment))
      notes = []
    }
    guard let values = document.objectValue else { throw CommandFailure.local("\(file) must contain an object") }
    if format == "bitwarden" { return .passwords(try bitwarden(values, file, call)) }
    if isAsIs { return .values(values, notes: notes) }
    if BitwardenExport.isExport(values) {
      if type.isEmpty { return .passwords(try bitwarden(values, file, call)) }
      throw UnreadableImport("it is an export of Bitwarden. Use -type=bitwarden. \(asIsAdvice)")
    }
    if let what = ForeignDocument.describe(values) { throw UnreadableImport("it is \(what). \(asIsAdvice)") }
    return .values(values, notes: notes + values.members.flatMap { warnings(about: $0.value, at: $0.name) })
  }

  private static let asIsAdvice = "To store it as it is, use -as-is"

  private func refuseCiphertext() throws(UnreadableImport) {
    var found: String?
    switch self {
    case .values(let values, _): found = Ciphertext.find(in: .object(values))
    case .passwords(let export):
      // People keep encrypted messages in notes on purpose.
      for item in export.items where found == nil {
        found = Ciphertext.find(
          in: item.fields["password"] ?? .null, at: "the password of \(PlainText.quoted(item.name))")
      }
    }
    if let found { throw UnreadableImport("\(found). Import its plain text. \(Self.asIsAdvice)") }
  }

  private static func warnings(about value: JSONValue, at path: String) -> [String] {
    switch value {
    case .string(let text) where Ciphertext.isPlaceholder(text.utf8):
      ["\(path) looks like a placeholder, and was taken as it is written"]
    case .object(let object): object.members.flatMap { warnings(about: $0.value, at: "\(path).\($0.name)") }
    case .array(let values) where values.contains(where: { $0["password"] != nil || $0["login"] != nil }):
      ["\(path) is a list of logins, which all are in one field. A .csv file gives a secret for each"]
    default: []
    }
  }

  private static func variables(_ text: String, _ call: Invocation) throws -> ImportedFile {
    if SOPSFile.isEncrypted(variables: text) {
      let (values, notes) = try SOPSFile.variables(text, call.environment)
      return .values(values, notes: notes)
    }
    let file = try EnvironmentFile(text)
    return .values(file.values, notes: file.notes.map(\.description))
  }

  private static func contents(of file: String, type: String, _ call: Invocation) throws -> [UInt8] {
    guard (type.isEmpty ? Self.type(of: file) : type) == "1pux" else {
      let result = file == "-" ? call.environment.readInput() : call.environment.files.read(file)
      return try result.mapError { CommandFailure.local("\($0)") }.get()
    }
    var bytes: [UInt8] = []
    let result = call.environment.files.stream(file) { chunk in
      bytes += chunk
      return bytes.count <= maxArchiveBytes
    }
    if case .failure(let error) = result { throw CommandFailure.local("\(error)") }
    if bytes.count > maxArchiveBytes { throw CommandFailure.local("\(InputLimit.error(file, limit: maxArchiveBytes))") }
    return bytes
  }

  private static func type(of file: String) -> String {
    let name = String(file.split(separator: "/").last ?? "")
    let end = name.lowercased()
    if end.hasSuffix(".json") { return "json" }
    if end.hasSuffix(".yaml") || end.hasSuffix(".yml") { return "yaml" }
    if end.hasSuffix(".csv") || end.hasSuffix(".tsv") { return "csv" }
    if end.hasSuffix(".1pux") { return "1pux" }
    return end.hasSuffix(".env") || end.hasPrefix(".env") ? "env" : ""
  }

  private static func document(_ text: String, isYAML: Bool) throws -> (JSONValue, notes: [String]) {
    guard isYAML else { return (try JSONParser.parse(Array(text.utf8), limits: .unlimited), []) }
    let document = try YAMLReader.readLiterally(Array(text.utf8))
    let booleans = Set(document.booleanLines).sorted().map {
      "line \($0): a word such as yes or off became a boolean, as in kubectl. Quotes make it a text"
    }
    let numbers = Set(document.numberLines).sorted().map {
      "line \($0): a value stayed a text, so that it keeps its digits. Other programs read it as a number"
    }
    return (document.value, booleans + numbers)
  }

  private static func archive(_ archive: ZipArchive) throws(UnreadableImport) -> PasswordExport {
    if OnePasswordExport.isExport(archive) { return try OnePasswordExport.read(archive) }
    if BitwardenExport.isExport(archive) { return try BitwardenExport.read(archive) }
    throw UnreadableImport("the archive is not an export of Bitwarden or 1Password")
  }

  private static func bitwarden(
    _ values: JSONObject, _ file: String, _ call: Invocation
  ) throws -> PasswordExport {
    guard ProtectedBitwardenExport.isProtected(values) else { return try BitwardenExport.read(values) }
    let text = try ProtectedBitwardenExport.decrypt(values, password: try password(of: file, call))
    return try BitwardenExport.read(try JSONParser.parse(text, limits: .unlimited).objectValue ?? [:])
  }

  private static func password(of file: String, _ call: Invocation) throws(CommandFailure) -> SecretBytes {
    if file != "-", !call[ClientFlags.nonInteractive] {
      if call.environment.isInputTerminal {
        call.environment.writeErrorBytes(Array("Password of \(file) (will be hidden): ".utf8))
      }
      if let line = call.environment.readLine(true), !line.isEmpty { return SecretBytes(copying: line.utf8) }
    }
    throw .local("\(file) has a password: name the file as an argument, and enter the password when the command asks")
  }
}
