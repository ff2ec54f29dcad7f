internal import AccessPolicy
internal import ApplicationNotes
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

/// The values that applications declare, and that their secrets lack.
enum MissingValuesRoute {
  static let route: Route<SystemEngine> = Route(
    "config/missing-values", traits: .everyNamespace, summary: "The declared values that are missing",
    help: """
      Each row of `values` has the `policy` of an application, the `secret`, and the `key` that its newest version \
      lacks. It covers what `config apply` has noted in those policies. With `generated`, the value was generated and is \
      gone. Otherwise a person has to enter it. `complete` is false if something could not be examined.
      """,
    [.read: { try read($1) }])

  private static func read(_ call: Call) throws -> Reply {
    let policies = try call.namespace.policies
    let deadline = Deadline(after: HolderDirectory.timeLimit)
    var rows: [JSONValue] = []
    var isComplete = true
    for name in try policies.names() {
      do {
        guard !deadline.hasPassed, try !call.origin.denies(.read, "sys/policies/acl/" + name) else {
          throw EngineError.denied
        }
        let notes = ApplicationNotes(inPolicy: try policies.policy(name)?.text ?? "")
        for value in notes.generated + notes.entered where try !exists(value, call) {
          rows.append([
            "policy": .string(name), "secret": .string(value.secret), "key": .string(value.key),
            "generated": .bool(notes.generated.contains(value)),
          ])
        }
      } catch { isComplete = false }
    }
    return .data(["values": .array(rows), "complete": .bool(isComplete)])
  }

  /// A note can name any path, and a read in another engine could issue a credential.
  private static func exists(_ value: ApplicationNotes.Value, _ call: Call) throws -> Bool {
    let namespace = try call.namespace
    guard let (mount, rest) = namespace.mounts.resolve(value.secret) else { return false }
    // Only `config apply` looks for a transit key.
    guard mount.entry.type == "kv" else { return mount.entry.type == "transit" }
    let path = "\(mount.entry.requestPath)subkeys/\(rest)"
    if try call.origin.denies(.read, path) { throw EngineError.denied }
    return try namespace.ask(.read, path, for: call)?["subkeys"]?.objectValue?.names.contains(value.key) == true
  }
}
