internal import EngineAPI
internal import FieldCopies
internal import JSONText
internal import Kernel
internal import Primitives

/// The endpoint that finds leaked values in other secrets. No value leaves the server, so the caller does not become a
/// reader of each secret, and opens no approval.
enum ValueSearchRoute {
  private static let values: Field<[String]> = .strings("values", "Up to 100 values to look for.", required: true)
  private static let maxValues: Int = 100
  private static let timeLimit: TimeSpan = .seconds(45)

  /// It needs `sudo`, because many searches could reveal a value, and the audit log would name no secret.
  static let route: Route<SystemEngine> = Route(
    "internal/find-values", traits: [.sudo, .everyNamespace, .keepsConfiguration], fields: [values.description],
    summary: "List the fields of KV secrets whose newest version has one of these values",
    help: "It covers the secrets that the caller may read without an approval, and counts the others as `unread`.",
    [.update: { try search($1) }])

  private static func search(_ call: Call) throws -> Reply {
    let searched = (try call[values] ?? []).filter { !$0.isEmpty }.map(SearchedValue.init)
    guard (1...maxValues).contains(searched.count) else { throw EngineError.invalid("name 1 to \(maxValues) values") }
    let namespace = try call.namespace
    let session = try call.session
    let deadline = Deadline(after: timeLimit)
    var places: [JSONValue] = []
    var unread = 0
    for mount in namespace.mounts.all(.secret) where mount.type.name == "kv" {
      let root = mount.entry.requestPath
      let (listArea, readArea): (String, String) = mount.isVersionedKV ? ("metadata/", "data/") : ("", "")
      var folders = [""]
      while let folder = folders.popLast() {
        for name in try namespace.ask(.list, root + listArea + folder, for: call)?.texts("keys") ?? [] {
          if deadline.hasPassed { return .data(["places": .array(places), "unread": .int(unread), "complete": false]) }
          let path = root + readArea + folder + name
          if name.hasSuffix("/") {
            folders.append(folder + name)
          } else if try session.wouldAllow(.read, path: path) {
            let secret = try namespace.ask(.read, path, for: call)
            let fields = (mount.isVersionedKV ? secret?["data"]?.objectValue : secret)?.members ?? []
            places += fields.filter { field in searched.contains { $0.isIn(field.value) } }
              .map { ["secret": .string(root + folder + name), "field": .string($0.name)] }
          } else {
            unread += 1
          }
        }
      }
    }
    return .data(["places": .array(places), "unread": .int(unread), "complete": true])
  }
}
