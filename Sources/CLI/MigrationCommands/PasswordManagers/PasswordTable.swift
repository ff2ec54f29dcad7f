internal import JSONText
internal import Primitives

/// Reads the CSV files that Bitwarden and 1Password export. The first line names the columns.
enum PasswordTable {
  static func read(_ text: String) throws(UnreadableImport) -> PasswordExport {
    var text = text
    // Excel's way to name the separator. The line stays, for the numbers of the others.
    if text.utf8.starts(with: "sep=".utf8) { text = String(Substring(text.utf8.drop { $0 != 10 && $0 != 13 })) }
    let separator = CSVReader.separators.first { separator in
      (try? CSVReader.rows(text, separator: separator, limit: 1))?.first.flatMap(columns) != nil
    }
    let rows = try CSVReader.rows(text, separator: separator ?? UInt8(ascii: ","), limit: separator == nil ? 1 : .max)
    guard let header = rows.first else { throw UnreadableImport("the file is empty") }
    guard let columns = columns(header) else {
      throw UnreadableImport(
        "line \(header.line) must name the columns, among them name or title, and password. Commas, semicolons, tabs "
          + "or | can separate them")
    }
    var export = PasswordExport()
    for row in rows.dropFirst() {
      try check(row, header, columns)
      export.items.append(try item(row, columns))
    }
    export.notes.append(
      "CSV files contain only logins and notes, and no attachments. The other export formats contain all items")
    return export
  }

  /// Nil if the row is not a header.
  private static func columns(_ header: CSVReader.Row) -> [Column]? {
    var columns: [Column] = []
    var hasName = false
    var hasFolder = false
    for title in header.values {
      var column = Column(title)
      // A second column for the name or the folder must not replace the first one.
      if column == .name { if hasName { column = .field(title, .other) } else { hasName = true } }
      if column == .folder { if hasFolder { column = .field(title, .other) } else { hasFolder = true } }
      columns.append(column)
    }
    return hasName && passwordIndex(in: columns) != nil ? columns : nil
  }

  private static func passwordIndex(in columns: [Column]) -> Int? {
    columns.firstIndex(of: .field("password", .own)) ?? columns.firstIndex(of: .field("password", .alias))
  }

  /// Refuses a row whose password may not be the one that was exported.
  private static func check(_ row: CSVReader.Row, _ header: CSVReader.Row, _ columns: [Column]) throws(UnreadableImport)
  {
    if row.values == header.values { throw UnreadableImport("line \(row.line) names the columns again") }
    // Some programs leave out empty notes at the end of a row.
    guard let at = passwordIndex(in: columns), at < row.values.count else {
      throw UnreadableImport("line \(row.line) ends before the column of the password")
    }
    let password = row.values[at]
    if header.values[at].hasPrefix(" ") && password.hasPrefix(" ")
      || header.values[at].hasSuffix(" ") && password.hasSuffix(" ")
    {
      throw UnreadableImport(
        "line \(row.line): spaces may or may not belong to the password. Remove those around the separators")
    }
    if isFromSpreadsheet(password) {
      throw UnreadableImport(
        "line \(row.line): a spreadsheet has replaced the password by a formula, an error or a rounded number. Import "
          + "the file as it was exported")
    }
  }

  /// `#NAME?`, `="007"` or `1.23457E+11`.
  private static func isFromSpreadsheet(_ text: String) -> Bool {
    if ["#NAME?", "#VALUE!", "#REF!", "#DIV/0!", "#ERROR!", "#N/A"].contains(text) { return true }
    if text.hasPrefix("=\"") && text.hasSuffix("\"") { return true }
    let parts = text.split(separator: "E+")
    return parts.count == 2 && parts[1].utf8.count == 2 && parts.joined().utf8.allSatisfy("0123456789.,".utf8.contains)
  }

  enum Column: Equatable {
    case name, folder, collections, customFields, archiveMark, archiveDate, ignored
    case address(ItemFields.Rank)
    /// The rest become fields with the names that other exports have, too.
    case field(String, ItemFields.Rank)

    /// Names of both programs, which also differ between versions. 1Password 7 can have both spellings, and
    /// `login_password` is then only a field of a web form.
    init(_ title: String) {
      switch title.trimmingWhitespace().lowercased() {
      case "name", "title": self = .name
      case "folder", "vault": self = .folder
      case "collections": self = .collections
      case "fields": self = .customFields
      case "url", "urls", "website": self = .address(.own)
      case "login_uri": self = .address(.alias)
      case "username": self = .field("username", .own)
      case "login_username": self = .field("username", .alias)
      case "password": self = .field("password", .own)
      case "login_password": self = .field("password", .alias)
      case "otpauth", "one-time password": self = .field("totp", .own)
      case "login_totp": self = .field("totp", .alias)
      case "notes": self = .field("notes", .own)
      case "tags": self = .field("tags", .own)
      case "archived", "archived status": self = .archiveMark
      case "archiveddate": self = .archiveDate
      case "type", "favorite", "favorite status", "reprompt": self = .ignored
      default: self = .field(title, .other)
      }
    }
  }

  private static func item(_ row: CSVReader.Row, _ columns: [Column]) throws(UnreadableImport) -> PasswordExport.Item {
    var fields = ItemFields()
    var name = ""
    var folders: [String] = []
    var state = PasswordExport.State.live
    for (index, value) in row.values.enumerated() where !value.isEmpty {
      guard index < columns.count else {
        throw UnreadableImport("line \(row.line) has more values than the first line has columns")
      }
      switch columns[index] {
      case .name: name = value
      case .folder: folders = [value]
      case .collections: folders = value.split(separator: ",").map(String.init)
      case .customFields: for (name, value) in customFields(value) { fields.add(name, value) }
      case .address(let rank): for address in addresses(value) { fields.add("url", address, rank: rank) }
      case .field(let name, let rank): fields.add(name, value, rank: rank)
      case .archiveMark: if archiveMarks.contains(value.trimmingWhitespace().lowercased()) { state = .archived }
      case .archiveDate: if !value.trimmingWhitespace().isEmpty { state = .archived }
      case .ignored: continue
      }
    }
    fields.omitted += folders.dropFirst().map { "its place in \($0)" }
    return fields.item(name, folders: (folders.first ?? "").split(separator: "/").map(String.init), state: state)
  }

  /// A spreadsheet saves `true` in its own language.
  private static let archiveMarks: StringSet = [
    "true", "1", "yes", "archived", "wahr", "vrai", "verdadero", "verdadeiro", "vero", "waar",
  ]

  /// Lines with `name: value`. Other lines continue a value.
  private static func customFields(_ text: String) -> [(name: String, value: String)] {
    var fields: [(name: String, value: String)] = []
    for line in text.split(omittingEmptySubsequences: false, whereSeparator: { $0 == "\n" || $0 == "\r\n" }) {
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
