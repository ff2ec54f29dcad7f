internal import Client
internal import JSONText
internal import Primitives
internal import Reconciliation

/// Plans and performs the KV writes that bring the values of frozen Kubernetes Secrets back to the server. Fields that
/// only the server has are kept.
struct SecretImport {
  struct Write {
    let path: String
    let isVersioned: Bool
    /// The KV version that was read, for check-and-set. It is 0 if the secret does not exist.
    let version: Int64
    let before: JSONObject
    /// When the server's version of the secret was written. Empty if the server does not report that.
    var time: String = ""
    /// All fields that the Kubernetes Secrets to import have for this KV path, including those that are equal on the
    /// server.
    var frozen: JSONObject = [:]

    var changes: [JSONObject.Member] { frozen.members.filter { !SecretImport.isSame(before[$0.name], $0.value) } }
  }

  private let client: APIClient
  private(set) var writes: [Write] = []

  init(_ client: APIClient) { self.client = client }

  /// Adds all fields of one Kubernetes Secret to the planned writes, or none of them if it throws.
  /// - Returns: the KV paths that the Secret's fields belong to.
  /// - Throws: `StoredFields.Refusal`, and errors of the server.
  mutating func add(_ parts: [StoredFields]) throws -> [String] {
    var next = writes
    var paths: [String] = []
    for part in parts {
      let found = try place(of: part)
      if !next.contains(where: { $0.path == found.path }) { next.append(found) }
      guard let index = next.firstIndex(where: { $0.path == found.path }) else { continue }
      for field in part.fields.members {
        if let other = next[index].frozen[field.name], !Self.isSame(other, field.value) {
          throw StoredFields.Refusal(
            "another Secret has another value for \(field.name) of \(found.path): name one of them")
        }
        // A Kubernetes Secret keeps JSON types only in its `_raw` key. So a field that is already planned for import,
        // perhaps as a number, is never replaced by the same value as a string.
        if next[index].frozen[field.name] == nil || field.value.stringValue == nil {
          next[index].frozen[field.name] = field.value
        }
      }
      if !found.isVersioned, next[index].changes.contains(where: { found.before[$0.name] != nil }) {
        throw StoredFields.Refusal("\(found.path) has no versions, so the server's values would be lost")
      }
      paths.append(found.path)
    }
    writes = next
    return paths
  }

  /// Writes the changed fields to one KV secret, and reads it back to verify them.
  func perform(_ write: Write) throws {
    var fields = write.before
    for change in write.changes { fields[change.name] = change.value }
    if fields == write.before { return }
    if !write.isVersioned, try read(write.path, isVersioned: false)?.before ?? [:] != write.before {
      throw StoredFields.Refusal("somebody has changed it meanwhile")
    }
    _ = try client.put(
      write.path, write.isVersioned ? ["options": ["cas": .int(write.version)], "data": .object(fields)] : fields)
    let stored = try read(write.path, isVersioned: write.isVersioned)?.before ?? [:]
    guard write.frozen.members.allSatisfy({ Self.isSame(stored[$0.name], $0.value) }) else {
      throw StoredFields.Refusal("the write was accepted, but the server returns other values")
    }
  }

  private func place(of part: StoredFields) throws -> Write {
    for (number, path) in part.paths.enumerated() {
      do throws(APIError) { if let found = try read(path, isVersioned: part.isVersioned) { return found } } catch {
        if number == 0 { throw error }
      }
    }
    return Write(path: part.paths.first ?? "", isVersioned: part.isVersioned, version: 0, before: [:])
  }

  private func read(_ path: String, isVersioned: Bool) throws(APIError) -> Write? {
    guard let data = try client.read(path)?.data else { return nil }
    return Write(
      path: path, isVersioned: isVersioned, version: isVersioned ? data["metadata"]?["version"]?.int64Value ?? 0 : 0,
      before: isVersioned ? data["data"]?.objectValue ?? [:] : data,
      time: isVersioned ? data["metadata"]?["created_time"]?.stringValue ?? "" : "")
  }

  /// Compares two field values as text, because a Kubernetes Secret stores numbers and objects as text.
  private static func isSame(_ one: JSONValue?, _ other: JSONValue) -> Bool {
    func text(_ value: JSONValue) -> String { value.stringValue ?? JSONText(sorting: value).string }
    return one.map { text($0) == text(other) } ?? false
  }
}
