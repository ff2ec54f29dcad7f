internal import Archive
internal import JSONText
internal import Primitives

/// Reads the archives that 1Password exports (1PUX).
enum OnePasswordExport {
  private static let dataFile = "export.data"
  private static let maximumBytes = 256 << 20

  static func isExport(_ archive: ZipArchive) -> Bool { archive.entries.contains { $0.name == dataFile } }

  static func read(_ archive: ZipArchive) throws(UnreadableImport) -> PasswordExport {
    guard let data = archive.entries.first(where: { $0.name == dataFile }) else {
      throw UnreadableImport("the archive has no \(dataFile)")
    }
    let file: JSONValue
    do {
      file = try JSONParser.parse(try archive.content(of: data, limit: maximumBytes), limits: .unlimited)
    } catch { throw UnreadableImport("\(dataFile): \(error)") }
    guard let accounts = file["accounts"]?.arrayValue else { throw UnreadableImport("\(dataFile) has no accounts") }
    // files/DOCUMENT-ID__NAME, with two or three underscores
    var attachments = ArchivedAttachments(archive) { path in
      guard path.hasPrefix("files/"), let end = path.firstRange(of: "__") else { return nil }
      return (String(path[..<end.lowerBound].dropFirst(6)), String(path[end.upperBound...].drop { $0 == "_" }))
    }
    var export = PasswordExport()
    for account in accounts { try ExportShape.check(account, of: "an account", lists: ["vaults"]) }
    for vault in accounts.flatMap({ $0["vaults"]?.arrayValue ?? [] }) {
      try ExportShape.check(vault, of: "a vault", lists: ["items"])
      let name = vault["attrs"]?["name"]?.stringValue ?? ""
      for value in vault["items"]?.arrayValue ?? [] {
        // Older versions wrap the item in an object.
        guard let item = (value["item"] ?? value).objectValue else {
          throw UnreadableImport("an item in the vault \(name) is not an object")
        }
        export.items.append(try read(item, vault: name, &attachments))
      }
    }
    export.notes = attachments.unused.map { "\($0) belongs to no item, and was left out" }
    return export
  }

  private static func read(
    _ item: JSONObject, vault: String, _ attachments: inout ArchivedAttachments
  ) throws(UnreadableImport) -> PasswordExport.Item {
    let place = "an item in the vault \(vault)"
    try ExportShape.check(.object(item), of: place, objects: ["details", "overview"])
    try ExportShape.check(item["details"], of: place, lists: ["loginFields", "sections"])
    var fields = ItemFields()
    let details = item["details"]?.objectValue ?? [:]
    let overview = item["overview"]?.objectValue ?? [:]
    for field in details["loginFields"]?.arrayValue ?? [] {
      let title = ["designation", "name", "id"].lazy.compactMap { field[$0]?.stringValue }.first { !$0.isEmpty }
      let isDesignated = field["designation"]?.stringValue?.isEmpty == false
      fields.add(title ?? "", field["value"], rank: isDesignated ? .own : .other)
    }
    fields.add("password", details["password"], rank: .own)
    for section in details["sections"]?.arrayValue ?? [] {
      try ExportShape.check(section, of: place, lists: ["fields"])
      for field in section["fields"]?.arrayValue ?? [] {
        try ExportShape.check(field, of: place, objects: ["value"])
        try add(field, section: section["title"]?.stringValue ?? "", to: &fields, &attachments)
      }
    }
    let addresses = (overview["urls"]?.arrayValue ?? []).compactMap { $0["url"]?.stringValue }
    for address in addresses.isEmpty ? [overview["url"]?.stringValue ?? ""] : addresses {
      fields.add("url", address, rank: .own)
    }
    fields.add(
      "tags", (overview["tags"]?.arrayValue ?? []).compactMap(\.stringValue).joined(separator: ", "), rank: .own)
    fields.add("notes", details["notesPlain"], rank: .own)
    for member in details.members where !handled.contains(member.name) { fields.add(member.name, member.value) }
    if let document = details["documentAttributes"] { try attach(document, to: &fields, &attachments) }
    fields.omit(details["passwordHistory"]?.arrayValue?.count, "old password")
    return fields.item(overview["title"]?.stringValue ?? "", folders: [vault], state: state(of: item))
  }

  private static func state(of item: JSONObject) -> PasswordExport.State {
    // Older versions have only `trashed`.
    if item["trashed"] == true { return .deleted }
    switch item["state"]?.stringValue {
    case "archived": return .archived
    case "deleted", "trashed": return .deleted
    default: return .live
    }
  }

  /// The value of a field is an object with one member, whose name is the type.
  private static func add(
    _ field: JSONValue, section: String, to fields: inout ItemFields, _ attachments: inout ArchivedAttachments
  ) throws(UnreadableImport) {
    let title = field["title"]?.stringValue ?? ""
    for member in field["value"]?.objectValue?.members ?? [] {
      switch member.name {
      case "totp": fields.add("totp", member.value, section: section, rank: .own)
      case "file": try attach(member.value, to: &fields, &attachments)
      case "date":
        let day = member.value.int64Value.map { JSONValue.string(String(Timestamp(seconds: $0).rfc3339.prefix(10))) }
        fields.add(title, day ?? member.value, section: section)
      case "email": fields.add(title, member.value["email_address"] ?? member.value, section: section)
      case "sshKey":
        fields.add(title, member.value["privateKey"], section: section)
        for (name, key) in [("public key", "publicKey"), ("fingerprint", "fingerprint"), ("key type", "keyType")] {
          fields.add(name, member.value["metadata"]?[key], section: section)
        }
      default: fields.add(title, member.value, section: section)
      }
    }
  }

  private static func attach(
    _ document: JSONValue, to fields: inout ItemFields, _ attachments: inout ArchivedAttachments
  ) throws(UnreadableImport) {
    guard let id = document["documentId"]?.stringValue else { return }
    let name = document["fileName"]?.stringValue ?? id
    let isThere = try attachments.move(id, as: name, to: &fields)
    if !isThere { fields.omitted.append("the attachment \(name), which the file does not contain") }
  }

  /// Members of `details` that the code above reads.
  private static let handled: StringSet = [
    "loginFields", "password", "sections", "notesPlain", "documentAttributes", "passwordHistory",
  ]
}
