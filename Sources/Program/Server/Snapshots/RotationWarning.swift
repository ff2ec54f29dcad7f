internal import Client
internal import JSONText
internal import Primitives

/// Tells which passwords a restore replaces by dead ones.
enum RotationWarning {
  private static let path: String = "sys/storage/raft/snapshot-rotations"

  /// - Parameter time: of the snapshot. Nil if it does not say.
  static func lines(since time: Timestamp?, _ client: APIClient) -> [String] {
    var client = client
    client.configuration.retries.limit = 0
    var request = APIRequest("GET", path, query: time.map { [(name: "since", value: $0.rfc3339)] } ?? [])
    request.isPreflight = true
    guard let data = (try? client.sendVerified(request))?.data else {
      return ["Cannot read \(path), so it is unknown whether passwords were rotated since the snapshot."]
    }
    func list(_ field: String, _ heading: String) -> [String] {
      let names = data[field]?.arrayValue?.compactMap(\.stringValue) ?? []
      return names.isEmpty ? [] : [heading] + names.map { "  " + $0 }
    }
    return [
      list(
        "own_logins",
        "The server has rotated these logins of its own since the snapshot, so the restore locks it out. "
          + "Set a new password in each system, and write it to:"),
      list(
        "accounts",
        "These accounts were rotated since the snapshot, so their restored passwords are dead:"),
      list("unknown", "It is unknown whether these were rotated since the snapshot:"),
    ].flatMap(\.self)
  }
}
