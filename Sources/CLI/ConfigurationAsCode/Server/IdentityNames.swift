internal import Client
internal import JSONText
internal import Primitives

/// Finds the names and ids of identity objects. The server's API refers to them by ids, and files by names.
struct IdentityNames {
  private let client: APIClient

  init(_ client: APIClient) { self.client = client }

  /// - Parameter kind: `group` or `entity`.
  func byID(_ kind: String) throws(APIError) -> StringMap<String> {
    let info = try client.listed("identity/\(kind)/id")?.data?["key_info"]?.objectValue?.members ?? []
    return StringMap(info.map { ($0.name, $0.value["name"]?.stringValue ?? $0.name) }) { $1 }
  }

  /// - Parameter kind: `group` or `entity`.
  func id(_ kind: String, _ name: String) throws(APIError) -> String {
    guard let id = try client.stored("identity/\(kind)/name/\(name)")?.data?["id"]?.stringValue else {
      throw .malformed("there is no \(kind) named \"\(name)\"")
    }
    return id
  }
}
