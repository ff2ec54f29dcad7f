internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// The orphans that have the entity of their creator, as the server lists them.
struct InheritedEntities {
  static let path = "auth/token/inherited-entities"

  private(set) var tokens: [JSONValue] = []
  /// False if the server has more tokens than were looked at.
  private(set) var isComplete = false

  /// - Parameter pages: the server looks at 5000 tokens for each. Nil if the server has no such route.
  init?(_ client: APIClient, pages: Int) throws(APIError) {
    var after = ""
    for _ in 0..<pages where !isComplete {
      guard let page = try client.read(Self.path, query: after.isEmpty ? [] : [("after", after)])?.data else {
        return nil
      }
      tokens += page["tokens"]?.arrayValue ?? []
      after = page["next"]?.stringValue ?? ""
      isComplete = after.isEmpty
    }
  }

  /// The accessors of the tokens that need no decision of a person.
  var certain: [String] { tokens.filter { $0["doubt"] == "" }.compactMap { $0["accessor"]?.stringValue } }
}

struct TokenDetachEntityCommand: Command {
  let words = ["token", "detach-entity"]
  let synopsis = "Remove the entity of their creator from orphan tokens"
  let usage = "[ACCESSOR...]"
  let details = """
    An orphan token with the entity of its creator has all policies of this entity (see
    docs/releases/0.2.0.md#orphan-tokens). This command lists such tokens and removes the entity from them
    and their descendants. They keep their own policies. This cannot be undone. Tokens of logins, and those
    that were created with an entity alias, stay as they are.

        $ coffer token detach-entity -dry-run
        $ coffer token detach-entity

    A token with a doubt is changed only if you name its accessor. Your token needs "read",
    "update" and "sudo" on auth/token/inherited-entities.
    """
  let arity = Arity.between(0, TokenDetachEntityCommand.accessorsPerRequest)
  let sharedFlags: SharedFlags = [.client, .format]
  private let dryRun = Flag<Bool>("dry-run", "Only list the tokens.")
  var flags: [any AnyFlag] { [dryRun] }

  private static let accessorsPerRequest = 100
  /// Far more than any server has. It ends the listing if a server never stops.
  private static let maxPages = 20_000

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    var tokens = [JSONValue]()
    var accessors = call.arguments
    if accessors.isEmpty || call[dryRun] {
      let found = try call.attempt("Error listing the tokens") { () throws(APIError) in
        try InheritedEntities(client, pages: Self.maxPages)
      }
      guard let found, found.isComplete else { throw .local("The server does not list these tokens: upgrade it first") }
      tokens = found.tokens.filter { accessors.isEmpty || accessors.contains($0["accessor"].cell) }
      accessors = call[dryRun] ? [] : found.certain
    }
    if output.isTable, !tokens.isEmpty {
      let rows = tokens.map { token in
        let policies = (token["identity_policies"]?.arrayValue ?? []).compactMap(\.stringValue).joined(separator: ",")
        let cells = ["accessor", "display_name", "path", "entity_id"].map { token[$0].cell }
        return (cells + [policies, token["doubt"].cell]).map { PlainText.oneLine($0) }
      }
      output.line(Table.text(header: ["Accessor", "Name", "Path", "Entity", "Entity's Policies", "Doubt"], rows: rows))
    }
    var changed: Int64 = 0
    for first in stride(from: 0, to: accessors.count, by: Self.accessorsPerRequest) {
      let some = Array(accessors[first...].prefix(Self.accessorsPerRequest))
      let response = try call.attempt("Error removing the entities") { () throws(APIError) in
        try client.post(InheritedEntities.path, ["accessors": .strings(some)])
      }
      changed &+= response?.data?["changed"]?.int64Value ?? 0
    }
    guard output.isTable else { return output.structured(["tokens": .array(tokens), "changed": .int(changed)]) }
    if tokens.isEmpty, call.arguments.isEmpty { return output.line("No orphan has the entity of its creator.") }
    output.line(call[dryRun] ? "Nothing was changed." : "Tokens that lost their entity, with descendants: \(changed)")
  }
}
