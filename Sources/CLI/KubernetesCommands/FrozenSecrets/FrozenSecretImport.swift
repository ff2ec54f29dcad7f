internal import Client
internal import JSONText
internal import Primitives
internal import Reconciliation

/// Plans and performs the KV writes that bring the values of frozen Kubernetes Secrets back to the server. Fields that
/// only the server has are kept.
struct FrozenSecretImport {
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

    var changes: [JSONObject.Member] { frozen.members.filter { !FrozenSecretImport.isSame(before[$0.name], $0.value) } }
  }

  private let client: APIClient
  private(set) var writes: [Write] = []

  init(_ client: APIClient) { self.client = client }

  /// Adds all fields of one Kubernetes Secret to the planned writes, or none of them if it throws.
  /// - Parameter resource: the UID of the Secret's resource.
  /// - Returns: the KV paths that the Secret's fields belong to.
  /// - Throws: `StoredFields.Refusal`, and errors of the server.
  mutating func add(_ parts: [StoredFields], of resource: String) throws -> [String] {
    // Tenants can edit resource and Secret. Only the server knows what the resource's login may read there.
    let readable = try client.read("sys/held-secrets/" + resource)?.data?["kv_secrets"]
    var next = writes
    var paths: [String] = []
    for part in parts {
      let found = try place(of: part, among: readable)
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

  enum Outcome {
    case unchanged, written
    case refused(any Error)
    /// The write may have taken effect.
    case unconfirmed(any Error)
  }

  /// Writes the changed fields to one KV secret, and reads it back to verify them.
  func perform(_ write: Write) -> Outcome {
    var fields = write.before
    for change in write.changes { fields[change.name] = change.value }
    if fields == write.before { return .unchanged }
    do throws(APIError) {
      if !write.isVersioned, try read(write.path, isVersioned: false)?.before ?? [:] != write.before {
        return .refused(StoredFields.Refusal("somebody has changed it meanwhile"))
      }
    } catch { return .refused(error) }
    do throws(APIError) {
      _ = try client.put(
        write.path, write.isVersioned ? ["options": ["cas": .int(write.version)], "data": .object(fields)] : fields)
    } catch { return error.isFromServer && error.status ?? 500 < 500 ? .refused(error) : .unconfirmed(error) }
    do throws(APIError) {
      let stored = try read(write.path, isVersioned: write.isVersioned)?.before ?? [:]
      if write.frozen.members.allSatisfy({ Self.isSame(stored[$0.name], $0.value) }) { return .written }
      return .unconfirmed(StoredFields.Refusal("the write was accepted, but the server returns other values"))
    } catch { return .unconfirmed(error) }
  }

  private func place(of part: StoredFields, among readable: JSONValue?) throws -> Write {
    let paths = part.paths.filter { readable?[$0]?["version"]?.int64Value == (part.isVersioned ? 2 : 1) }
    guard let first = paths.first else {
      throw StoredFields.Refusal(
        "\(part.paths.first ?? "") is no KV secret of this server that both you and the resource's login may read, or "
          + "the operator has not said so in the last minute")
    }
    for (number, path) in paths.enumerated() {
      do throws(APIError) { if let found = try read(path, isVersioned: part.isVersioned) { return found } } catch {
        if number == 0 { throw error }
      }
    }
    return Write(path: first, isVersioned: part.isVersioned, version: 0, before: [:])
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
