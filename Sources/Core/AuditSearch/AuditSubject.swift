internal import JSONText
internal import Primitives

/// A group, entity, policy or login role whose history is wanted.
package struct AuditSubject: Equatable {
  private enum Kind: String { case group, entity, policy, role }

  package static let forms: String = "group:NAME, entity:NAME, policy:NAME or role:MOUNT/NAME"

  private let kind: Kind
  /// In lower case. An ID serves as well.
  let name: ByteKey

  /// Nil unless the text has one of the `forms`.
  package init?(_ text: String) {
    guard case (let prefix, let name?) = text.cut(at: ":"), let kind = Kind(rawValue: String(prefix)), !name.isEmpty
    else { return nil }
    self.init(kind, String(name))
  }

  private init(_ kind: Kind, _ name: String) {
    self.kind = kind
    self.name = ByteKey(name.lowercased())
  }

  func hasSent(_ entry: AuditEntry) -> Bool { self == AuditSubject(.entity, entry.entityID) }

  /// Those that the entry's path or its `changes` name.
  static func all(in entry: AuditEntry) -> [AuditSubject] {
    let changes = entry.changes
    func named(_ kind: JSONValue?, _ names: JSONValue?...) -> [AuditSubject] {
      guard let kind = Kind(rawValue: kind?.stringValue ?? "") else { return [] }
      return names.compactMap { $0?.stringValue }.map { AuditSubject(kind, $0) }
    }
    func items(_ list: String) -> [JSONValue] {
      ["_added", "_removed"].flatMap { changes?[list + $0]?.arrayValue ?? [] }
    }
    var subjects = named(changes?["object"], changes?["name"], changes?["id"], changes?["renamed_from"])
    subjects += items("members").flatMap { named($0["kind"], $0["name"], $0["id"]) }
    subjects += items("policies").flatMap { named("policy", $0) }
    return subjects + [ofPath(of: entry)].compactMap(\.self)
  }

  private static func ofPath(of entry: AuditEntry) -> AuditSubject? {
    let folders: [(String, Kind)] = [
      ("identity/group/id/", .group), ("identity/group/name/", .group), ("identity/entity/id/", .entity),
      ("identity/entity/name/", .entity), ("sys/policies/acl/", .policy), ("sys/policy/", .policy),
    ]
    for (folder, kind) in folders {
      if let name = entry.relativePath.after(prefix: folder) { return AuditSubject(kind, String(name)) }
    }
    guard let path = entry.relativePath.after(prefix: "auth/"), let inMount = entry.pathInMount else { return nil }
    let segments = inMount.split(separator: "/")
    guard segments.count > 1, ["role", "roles", "certs"].contains(String(segments[0])) else { return nil }
    let mount = String(decoding: path.utf8.dropLast(inMount.utf8.count), as: UTF8.self)
    return AuditSubject(.role, mount + String(segments[1]))
  }
}
