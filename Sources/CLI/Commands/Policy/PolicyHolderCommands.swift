internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct PolicyEffectiveCommand: Command {
  let words: [String] = ["policy", "effective"]
  let synopsis: String = "List all policies of an entity with their sources"
  let usage: String = "ENTITY"
  let details: String = """
    Shows the policies from the entity itself, its groups, the users and roles of its aliases, and
    its live tokens. ENTITY is an ID or a name. Needs sudo. The exit status is 2 if the answer is
    incomplete.

        $ coffer policy effective alice
    """
  let arity: Arity = .exactly(1)
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let entity = call.argument(0).trimmingWhitespace()
    let response: JSONObject? = try call.attempt("Error reading the policies of \(entity)") { () throws(APIError) in
      if let data = try client.read("sys/policies/effective/\(entity)")?.data { return data }
      guard let id = try Self.entityID(named: entity, client) else { return nil }
      return try client.read("sys/policies/effective/\(id)")?.data
    }
    guard let response else { throw .remote("No entity with the ID or name: \(entity)") }
    try HolderText.print(response, as: HolderText.effective, to: output)
  }

  private static func entityID(named name: String, _ client: APIClient) throws(APIError) -> String? {
    if let id = try client.read("identity/entity/name/\(name)")?.data?["id"]?.stringValue { return id }
    let list = try client.read("identity/entity/id", query: [("list", "true"), ("detailed", "true")])
    return list?.data?["key_info"]?.objectValue?.members.first { $0.value["person"]?.stringValue == name }?.name
  }
}

struct PolicyHoldersCommand: Command {
  let words: [String] = ["policy", "holders"]
  let synopsis: String = "List who holds a policy"
  let usage: String = "NAME"
  let details: String = """
    Shows the entities, groups, roles, users, mappings and live tokens that have the policy. Needs
    sudo. The exit status is 2 if the answer is incomplete.

        $ coffer policy holders team
    """
  let arity: Arity = .exactly(1)
  let argumentKinds: [ArgumentKind] = [.policy]
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let secret = try call.attempt("Error listing the holders") { () throws(APIError) in
      try client.secret(APIRequest("GET", "sys/policies/holders/\(call.argument(0))"))
    }
    try HolderText.print(secret?.data ?? [:], as: HolderText.holders, to: output)
  }
}

struct PolicyWhoCanCommand: Command {
  let words: [String] = ["policy", "who-can"]
  let synopsis: String = "List who can read or change a path"
  let usage: String = "PATH"
  let details: String = """
    Evaluates all policies of each entity, group, role, user and live token together, as for a
    request. PATH is one API path, without wildcards. A question mark follows what depends on a
    future login. Needs sudo. The exit status is 2 if the answer is incomplete.
    The secrets that share a value with it through "copy" follow.

        $ coffer policy who-can secret/data/team/db
    """
  let arity: Arity = .exactly(1)
  let argumentKinds: [ArgumentKind] = [.path]
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    func ask(_ path: String) throws(CommandFailure) -> JSONObject {
      try call.attempt("Error listing who has access") { () throws(APIError) in
        try client.secret(APIRequest("GET", "sys/policies/who-can", query: [("path", path)]))
      }?.data ?? [:]
    }
    var response = try ask(call.path(0))
    // The paths of a response are relative to the secret's namespace.
    let own = response["path"]?.stringValue ?? ""
    let namespace = call.path(0).hasSuffix(own) ? String(call.path(0).dropLast(own.count)) : ""
    var copies = response["copies"]?.arrayValue?.compactMap(\.objectValue) ?? []
    for index in copies.indices {
      let other = try ask(namespace + (copies[index]["path"]?.stringValue ?? ""))
      for name in ["holders", "actions"] { copies[index][name] = other[name] }
      if other["complete"] != true {
        response["complete"] = false
        response["gaps"] = other["gaps"]
      }
    }
    if !copies.isEmpty { response["copies"] = .array(copies.map { .object($0) }) }
    try HolderText.print(response, as: HolderText.access, to: output)
  }
}
