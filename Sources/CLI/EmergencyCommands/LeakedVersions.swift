internal import Client
internal import CommandFramework
internal import Commands
internal import JSONText
internal import Primitives

/// The versions of a secret that hold the leaked value. A patch or another write copies the value of a field, so it is
/// often in older versions, too.
struct LeakedVersions {
  /// The versions to destroy, oldest first.
  private(set) var numbers: [Int64] = []
  /// The newest version at the time of the comparison.
  let newest: Int64
  /// When the value was first written.
  private(set) var since: Timestamp
  /// Versions whose value nobody can read, so they may have contained the leaked one.
  private(set) var unknown: [String] = []
  /// The requests that compared the versions. They are reads in the audit log, too.
  private(set) var requestIDs: StringSet = []
  /// Nil without a field.
  private(set) var value: JSONValue?
  let metadata: JSONValue?

  /// - Parameters:
  ///   - field: the leaked field. Empty for all versions.
  ///   - isLeaked: tells its leaked values. By default, that is the one of the newest version.
  init(
    _ call: Invocation, _ client: APIClient, _ target: KVPath, field: String, isLeaked: ((JSONValue) -> Bool)? = nil
  ) throws(CommandFailure) {
    let path = target.api("metadata")
    let metadata = try call.attempt("Error reading \(path)") { () throws(APIError) in try client.read(path) }?.data
    var versions: [(number: Int64, created: Timestamp, isDestroyed: Bool)] = []
    for member in metadata?["versions"]?.objectValue?.members ?? [] {
      guard let number = Int64(member.name),
        let created = member.value["created_time"]?.stringValue.flatMap({ Timestamp(rfc3339: $0) })
      else { continue }
      versions.append((number, created, member.value["destroyed"] == true))
    }
    versions.sort { $0.number < $1.number }
    guard let first = versions.first, let newest = versions.last else {
      throw .remote("No value found at \(target.api("data"))")
    }
    self.newest = newest.number
    self.metadata = metadata.map { .object($0) }
    if field.isEmpty {
      numbers = versions.filter { !$0.isDestroyed }.map(\.number)
      // The engine removes the oldest versions, but their readers still know them.
      let created = metadata?["created_time"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
      since = min(first.created, created ?? first.created)
      return
    }
    since = newest.created
    if isLeaked == nil {
      let all = "Without -field, the command covers all versions"
      guard let data = try data(call, client, target, newest.number) else {
        throw .remote("Version \(newest.number) is deleted, so nobody can compare its field \(field). \(all)")
      }
      guard let leaked = data[field]?.sortedByName else {
        throw .remote("Version \(newest.number) has no field \(field). \(all)")
      }
      value = leaked
    }
    if first.number > 1 { unknown.append("all before \(first.number)") }
    for version in versions.dropLast(isLeaked == nil ? 1 : 0) {
      guard !version.isDestroyed, let data = try self.data(call, client, target, version.number) else {
        unknown.append(String(version.number))
        continue
      }
      guard let found = data[field]?.sortedByName, isLeaked?(found) ?? (found == value) else { continue }
      numbers.append(version.number)
      since = min(since, version.created)
    }
    if isLeaked == nil { numbers.append(newest.number) }
  }

  func destroy(at target: KVPath, _ call: Invocation, _ client: APIClient) throws(CommandFailure) {
    let response = try call.attempt("Error destroying \(text)") { () throws(APIError) in
      try client.put(target.api("destroy"), ["versions": .array(numbers.map { .int($0) })])
    }
    for warning in response?.warnings ?? [] { call.warn(warning) }
  }

  /// Nil if the version is deleted.
  private mutating func data(
    _ call: Invocation, _ client: APIClient, _ target: KVPath, _ version: Int64
  ) throws(CommandFailure) -> JSONObject? {
    let path = target.api("data")
    let secret = try call.attempt("Error reading version \(version) of \(path)") { () throws(APIError) in
      try client.read(path, query: [("version", String(version))])
    }
    if let id = secret?.requestID, !id.isEmpty { requestIDs.insert(id) }
    return secret?.data?["data"]?.objectValue
  }

  /// Such as `version 3` or `versions 1, 3`.
  var text: String {
    if numbers.isEmpty { return "no version that still exists" }
    return (numbers.count == 1 ? "version " : "versions ") + numbers.map(String.init).joined(separator: ", ")
  }
}
