internal import Archive
internal import CommandFramework
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import YAML

/// The content of a file, whatever its format is.
enum ImportedFile {
  case values(JSONObject)
  case passwords(PasswordExport)

  static let types = "env, json, yaml, csv, bitwarden or 1pux"
  private static let maximumBytes = 512 << 20

  private var isEmpty: Bool {
    switch self {
    case .values(let values): values.isEmpty
    case .passwords(let export): export.items.isEmpty
    }
  }

  /// Reads a file, and decrypts it if necessary.
  /// - Parameters:
  ///   - file: a path, or `-` for standard input.
  ///   - type: one of `types`. If it is empty, name and content decide.
  static func read(_ file: String, type: String, _ call: Invocation) throws(CommandFailure) -> ImportedFile {
    let content = try parse(try contents(of: file, call), file, type, call)
    if content.isEmpty { throw .local("\(file) contains no values") }
    return content
  }

  private static func parse(
    _ bytes: [UInt8], _ file: String, _ type: String, _ call: Invocation
  ) throws(CommandFailure) -> ImportedFile {
    do {
      if ZipArchive.isArchive(bytes) { return .passwords(try archive(try ZipArchive(bytes))) }
      let format = type.isEmpty ? Self.type(of: file) : type
      let text = try InputText.read(bytes)
      switch format {
      case "csv": return .passwords(try PasswordTable.read(text))
      case "1pux": throw UnreadableImport("it is not a 1PUX archive")
      case "env", "json", "yaml", "bitwarden": break
      default: throw CommandFailure.local("The format of \(file) is unknown: choose one using -type=\(types)")
      }
      guard let values = try Self.values(text, format) else {
        throw CommandFailure.local("\(file) must contain an object")
      }
      if format == "bitwarden" || type.isEmpty && format == "json" && BitwardenExport.isExport(values) {
        return .passwords(try bitwarden(values, file, call))
      }
      guard SOPSFile.isEncrypted(values) else { return .values(values) }
      return .values(try SOPSFile.decrypt(Array(text.utf8), type: format, call.environment))
    } catch let failure as CommandFailure { throw failure } catch {
      throw .local("\(file) cannot be read: \(error)")
    }
  }

  private static func contents(of file: String, _ call: Invocation) throws(CommandFailure) -> [UInt8] {
    if file == "-" { return call.environment.readInput() }
    var bytes: [UInt8] = []
    let result = call.environment.files.stream(file) { chunk in
      bytes += chunk
      return bytes.count <= maximumBytes
    }
    if case .failure(let error) = result { throw .local("\(error)") }
    if bytes.count > maximumBytes { throw .local("\(file) is larger than \(maximumBytes >> 20) MiB") }
    return bytes
  }

  private static func type(of file: String) -> String {
    let name = String(file.split(separator: "/").last ?? "")
    let end = name.lowercased()
    if end.hasSuffix(".json") { return "json" }
    if end.hasSuffix(".yaml") || end.hasSuffix(".yml") { return "yaml" }
    if end.hasSuffix(".csv") { return "csv" }
    if end.hasSuffix(".1pux") { return "1pux" }
    return end.hasSuffix(".env") || end.hasPrefix(".env") ? "env" : ""
  }

  private static func values(_ text: String, _ format: String) throws -> JSONObject? {
    switch format {
    case "env": try EnvironmentFile.parse(text)
    case "yaml": try YAMLReader.read(Array(text.utf8)).objectValue
    default: try JSONParser.parse(Array(text.utf8), limits: .unlimited).objectValue
    }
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
