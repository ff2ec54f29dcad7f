internal import Archive
internal import JSONText
internal import Primitives

/// Reads exports of Bitwarden: JSON, or a zip archive that also has the attachments.
enum BitwardenExport {
  private static let maximumBytes = 256 << 20

  /// Whether a JSON file is such an export. Encrypted ones count, too.
  static func isExport(_ file: JSONObject) -> Bool {
    let isMarked = file["encrypted"]?.boolValue != nil || file["encKeyValidation_DO_NOT_EDIT"] != nil
    guard let items = file["items"]?.arrayValue else { return isMarked && file["data"]?.stringValue != nil }
    // Older versions and converters do not write `encrypted`.
    let hasPlaces = file["folders"]?.arrayValue != nil || file["collections"]?.arrayValue != nil
    return isMarked || hasPlaces && items.isEmpty
      || items.contains { item in
        ["login", "secureNote", "card", "identity", "sshKey"].contains { item[$0]?.objectValue != nil }
          && (hasPlaces || item["type"]?.int64Value != nil || item["login"]?["password"] != nil)
      }
  }

  static func isExport(_ archive: ZipArchive) -> Bool { archive.entries.contains { $0.name == "data.json" } }

  static func read(_ archive: ZipArchive) throws(UnreadableImport) -> PasswordExport {
    guard let data = archive.entries.first(where: { $0.name == "data.json" }) else {
      throw UnreadableImport("the archive has no data.json")
    }
    let file: JSONValue
    do {
      file = try JSONParser.parse(try archive.content(of: data, limit: maximumBytes), limits: .unlimited)
    } catch { throw UnreadableImport("data.json: \(error)") }
    // attachments/ITEM-ID/NAME
    var attachments = ArchivedAttachments(archive) { path in
      let parts = path.split(separator: "/", maxSplits: 2)
      return parts.count == 3 && parts[0] == "attachments" ? (String(parts[1]), String(parts[2])) : nil
    }
    var export = try items(of: file.objectValue ?? [:], &attachments)
    export.notes += attachments.unused.map { "\($0) belongs to no item, and was left out" }
    return export
  }

  static func read(_ file: JSONObject) throws(UnreadableImport) -> PasswordExport {
    var attachments = ArchivedAttachments()
    var export = try items(of: file, &attachments)
    export.notes.append("JSON exports of Bitwarden contain no attachments. Export a .zip file to import them")
    return export
  }

  private static func items(
    of file: JSONObject, _ attachments: inout ArchivedAttachments
  ) throws(UnreadableImport) -> PasswordExport {
    let names = (file["items"]?.arrayValue ?? []).lazy.compactMap { $0["name"]?.stringValue }
    if file["encrypted"]?.boolValue == true || names.contains(where: Ciphertext.isFromBitwarden) {
      throw UnreadableImport(
        "only the Bitwarden account that exported this file can decrypt it. Export it again, as .json or as "
          + ".json (Encrypted) with a password")
    }
    guard let items = file["items"]?.arrayValue else { throw UnreadableImport("the file has no items") }
    let folders = Self.names(file["folders"])
    let collections = Self.names(file["collections"])
    var export = PasswordExport()
    for (index, value) in items.enumerated() {
      guard let item = value.objectValue else { throw UnreadableImport("item \(index + 1) is not an object") }
      try ExportShape.check(
        value, of: "item \(index + 1)", texts: ["name"], objects: ["login"], lists: ["fields"])
      try ExportShape.check(value["login"], of: "item \(index + 1)", lists: ["uris"])
      export.items.append(try read(item, folders, collections, &attachments))
    }
    return export
  }

  /// Names of folders and collections by ID.
  private static func names(_ list: JSONValue?) -> StringMap<String> {
    var names: StringMap<String> = [:]
    for entry in list?.arrayValue ?? [] {
      if let id = entry["id"]?.stringValue { names[id] = entry["name"]?.stringValue }
    }
    return names
  }

  private static func read(
    _ item: JSONObject, _ folders: StringMap<String>, _ collections: StringMap<String>,
    _ attachments: inout ArchivedAttachments
  ) throws(UnreadableImport) -> PasswordExport.Item {
    var fields = ItemFields()
    if let login = item["login"]?.objectValue { add(login, to: &fields) }
    for member in item.members where !Self.handled.contains(member.name) {
      // The fields of cards, identities, SSH keys and later types are in an object with the name of the type.
      if let object = member.value.objectValue {
        for inner in object.members { fields.add(inner.name, inner.value) }
      } else {
        fields.add(member.name, member.value)
      }
    }
    for field in item["fields"]?.arrayValue ?? [] { fields.add(field["name"]?.stringValue ?? "", field["value"]) }
    fields.add("notes", item["notes"], rank: .own)
    fields.omit(item["passwordHistory"]?.arrayValue?.count, "old password")
    let id = item["id"]?.stringValue ?? ""
    let hasFiles = try attachments.move(id, to: &fields)
    if !hasFiles {
      for file in item["attachments"]?.arrayValue ?? [] {
        fields.omitted.append("the attachment \(file["fileName"]?.stringValue ?? "")")
      }
    }
    var places = (item["collectionIds"]?.arrayValue ?? []).compactMap { $0.stringValue.flatMap { collections[$0] } }
    if let folder = item["folderId"]?.stringValue.flatMap({ folders[$0] }) { places.insert(folder, at: 0) }
    fields.omitted += places.dropFirst().map { "its place in \($0)" }
    func has(_ date: String) -> Bool { item[date]?.stringValue?.isEmpty == false }
    return fields.item(
      item["name"]?.stringValue ?? "", folders: (places.first ?? "").split(separator: "/").map(String.init),
      state: has("deletedDate") ? .deleted : has("archivedDate") ? .archived : .live)
  }

  private static func add(_ login: JSONObject, to fields: inout ItemFields) {
    fields.add("username", login["username"], rank: .own)
    fields.add("password", login["password"], rank: .own)
    fields.add("totp", login["totp"], rank: .own)
    for address in login["uris"]?.arrayValue ?? [] { fields.add("url", address["uri"], rank: .own) }
    fields.omit(login["fido2Credentials"]?.arrayValue?.count, "passkey")
    for member in login.members where !handledInLogins.contains(member.name) {
      fields.add(member.name, member.value)
    }
  }

  private static let handledInLogins: StringSet = [
    "username", "password", "totp", "uris", "fido2Credentials", "passwordRevisionDate",
  ]

  /// Members that the code above reads, and those that only describe the item in Bitwarden.
  private static let handled: StringSet = [
    "login", "fields", "notes", "name", "passwordHistory", "attachments", "folderId", "collectionIds", "id",
    "organizationId", "object", "type", "secureNote", "favorite", "reprompt", "creationDate", "revisionDate",
    "deletedDate", "archivedDate", "key", "edit", "viewPassword", "permissions", "organizationUseTotp",
  ]
}
