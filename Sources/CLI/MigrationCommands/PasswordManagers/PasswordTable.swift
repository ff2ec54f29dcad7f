internal import JSONText
internal import Primitives

/// Reads the CSV files that Bitwarden and 1Password export. The first line names the columns.
enum PasswordTable {
  static func read(_ text: String) throws(UnreadableImport) -> PasswordExport {
    let rows = try CSVReader.rows(text)
    guard let header = rows.first else { throw UnreadableImport("the file is empty") }
    let columns = header.values.map { Column($0) }
    guard columns.contains(.name), columns.contains(.field("password")) else {
      throw UnreadableImport("line \(header.line) must name the columns, among them name or title, and password")
    }
    var export = PasswordExport()
    for row in rows.dropFirst() { export.items.append(try item(row, columns)) }
    export.notes.append(
      "CSV files contain only logins and notes, and no attachments. The other export formats contain all items")
    return export
  }

  enum Column: Equatable {
    case name, folder, collections, customFields, address, ignored
    /// The rest become fields with the names that other exports have, too.
    case field(String)

    /// Names of both programs, which also differ between versions.
    init(_ title: String) {
      switch title.trimmingWhitespace().lowercased() {
      case "name", "title": self = .name
      case "folder", "vault": self = .folder
      case "collections": self = .collections
      case "fields": self = .customFields
      case "login_uri", "url", "urls", "website": self = .address
      case "login_username", "username": self = .field("username")
      case "login_password", "password": self = .field("password")
      case "login_totp", "otpauth", "one-time password": self = .field("totp")
      case "notes": self = .field("notes")
      case "tags": self = .field("tags")
      case "type", "favorite", "favorite status", "archived", "archived status", "archiveddate", "reprompt":
        self = .ignored
      default: self = .field(title)
      }
    }
  }

  private static func item(_ row: CSVReader.Row, _ columns: [Column]) throws(UnreadableImport) -> PasswordExport.Item {
    var fields = ItemFields()
    var name = ""
    var folders: [String] = []
    for (index, value) in row.values.enumerated() where !value.isEmpty {
      guard index < columns.count else {
        throw UnreadableImport("line \(row.line) has more values than the first line has columns")
      }
      switch columns[index] {
      case .name: name = value
      case .folder: folders = [value]
      case .collections: folders = value.split(separator: ",").map(String.init)
      case .customFields: for (name, value) in customFields(value) { fields.add(name, value) }
      case .address: for address in addresses(value) { fields.add("url", address) }
      case .field(let name): fields.add(name, value)
      case .ignored: continue
      }
    }
    fields.omitted += folders.dropFirst().map { "its place in \($0)" }
    return PasswordExport.Item(
      folders: (folders.first ?? "").split(separator: "/").map(String.init), name: name, fields: fields.object,
      omitted: fields.omitted)
  }

  /// Lines with `name: value`. Other lines continue a value.
  private static func customFields(_ text: String) -> [(name: String, value: String)] {
    var fields: [(name: String, value: String)] = []
    for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
      if let end = line.firstRange(of: ": ") {
        fields.append((String(line[..<end.lowerBound]), String(line[end.upperBound...])))
      } else if fields.isEmpty {
        fields.append(("", String(line)))
      } else {
        fields[fields.count - 1].value += "\n\(line)"
      }
    }
    return fields
  }

  /// Several addresses are separated by commas, which addresses can contain, too.
  private static func addresses(_ text: String) -> [String] {
    var addresses: [String] = []
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      if part.contains("://") || addresses.isEmpty {
        addresses.append(String(part))
      } else {
        addresses[addresses.count - 1] += ",\(part)"
      }
    }
    return addresses
  }
}
