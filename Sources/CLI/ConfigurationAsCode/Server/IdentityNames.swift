internal import Client
internal import JSONText
internal import Primitives

/// Finds the names and ids of identity objects. The server's API refers to them by ids, and files by names.
struct IdentityNames {
  /// Before a name, once for each level that its namespace is higher.
  static let parent: String = "../"

  private let client: APIClient

  init(_ client: APIClient) { self.client = client }

  /// - Parameter kind: `group` or `entity`.
  func byID(_ kind: String) throws(APIError) -> StringMap<String> {
    let info = try client.listed("identity/\(kind)/id")?.data?["key_info"]?.objectValue?.members ?? []
    let names = info.map { member in
      let name = member.value["name"]?.stringValue ?? member.name
      // In files, such a name means somebody else.
      return (member.name, name.hasPrefix(Self.parent) ? member.name : name)
    }
    return StringMap(names) { $1 }
  }

  /// The name of a member from a namespace above. Nil if the token finds none.
  func nameInAncestor(_ kind: String, id: String) throws(APIError) -> String? {
    guard let parent = client.inParentNamespace else { return nil }
    var name: String?
    do throws(APIError) { name = try parent.stored("identity/\(kind)/id/\(id)")?.data?["name"]?.stringValue } catch {
      guard error.status == 403, error.isFromServer else { throw error }
    }
    if name?.hasPrefix(Self.parent) == true { return nil }
    if name == nil { name = try IdentityNames(parent).nameInAncestor(kind, id: id) }
    return name.map { Self.parent + $0 }
  }

  /// - Parameter kind: `group` or `entity`.
  func id(_ kind: String, _ name: String) throws(APIError) -> String {
    if let rest = name.after(prefix: Self.parent) {
      guard let parent = client.inParentNamespace else {
        throw .malformed("\"\(name)\" leads above the root namespace")
      }
      return try IdentityNames(parent).id(kind, String(rest))
    }
    guard let id = try client.stored("identity/\(kind)/name/\(name)")?.data?["id"]?.stringValue else {
      throw .malformed("there is no \(kind) named \"\(name)\"")
    }
    return id
  }
}
