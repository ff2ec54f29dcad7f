internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct LeaseLookupCommand: Command {
  let words = ["lease", "lookup"]
  let synopsis = "Show a lease"
  let usage = "ID"
  let arity = Arity.custom(1...1, few: "Missing ID!", many: "Too many arguments (expected 1, got %)")
  let sharedFlags: SharedFlags = [.client, .format, .field]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let id = call.path()
    let client = try call.client()
    let secret = try call.attempt("error looking up lease id \(id)") { () throws(APIError) in
      try client.put("sys/leases/lookup", ["lease_id": .string(id)])
    }
    guard let secret else { throw .remote("error looking up lease id \(id): the response is empty") }
    try output.secret(secret)
  }
}

struct LeaseRenewCommand: Command {
  let words = ["lease", "renew"]
  let synopsis = "Renew a lease"
  let usage = "ID"
  let details = """
        $ coffer lease renew -increment=1h database/creds/readonly/2f6a614c…
    """
  let arity = Arity.custom(1...1, few: "Missing ID!", many: "Too many arguments (expected 1-2, got %)")
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let increment = Flag<TimeSpan>("increment", aliases: ["i"], "Requested TTL, counted from now.")
  var flags: [any AnyFlag] { [increment] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let id = call.path()
    let client = try call.client()
    let secret = try call.attempt("Error renewing \(id)") { () throws(APIError) in
      try client.put("sys/leases/renew", ["increment": .int(call[increment].seconds), "lease_id": .string(id)])
    }
    guard let secret else { throw .remote("Error renewing \(id): the response is empty") }
    try output.secret(secret)
  }
}

struct LeaseRevokeCommand: Command {
  let words = ["lease", "revoke"]
  let synopsis = "Revoke a lease, or all leases with a prefix"
  let usage = "ID | PREFIX"
  let details = """
    Revokes the credentials that a lease belongs to, such as a database account. -prefix revokes all
    leases whose ID begins with the argument. With -prefix and -force, a lease is deleted even if
    its credentials cannot be revoked.

        $ coffer lease revoke database/creds/readonly/2f6a614c…
        $ coffer lease revoke -prefix database/creds/readonly
    """
  let arity = Arity.exactly(1)
  private let force = Flag<Bool>("force", aliases: ["f"], "Delete leases that cannot be revoked. Needs -prefix.")
  private let prefix = Flag<Bool>("prefix", "Revoke all leases whose ID begins with the argument.")
  private let sync = Flag<Bool>("sync", "Wait until the leases are revoked.")
  var flags: [any AnyFlag] { [force, prefix, sync] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let id = call.path()
    if call[force] && !call[prefix] { throw .local("Specifying -force requires also specifying -prefix") }
    let queued = "All revocation operations queued successfully!"
    if call[force] {
      call.warn("Warning! Leases are deleted even if their credentials cannot be revoked.")
      call.warn("You must then remove those credentials manually.")
      try call.revoke(
        APIRequest("PUT", "sys/leases/revoke-force/\(id)"), failure: "Error force revoking leases with prefix \(id)",
        success: "Success! Force revoked any leases with prefix: \(id)")
    } else if call[prefix] {
      try call.revoke(
        APIRequest("PUT", "sys/leases/revoke-prefix/\(id)", body: ["sync": .bool(call[sync])]),
        failure: "Error revoking leases with prefix \(id)",
        success: call[sync] ? "Success! Revoked any leases with prefix: \(id)" : queued)
    } else {
      // A token that was given by mistake must not reach a log.
      let shown = id.hasPrefix("hvs.") ? "hvs.…" : id
      try call.revoke(
        APIRequest("PUT", "sys/leases/revoke", body: ["lease_id": .string(id), "sync": .bool(call[sync])]),
        failure: "Error revoking lease \(shown)", success: call[sync] ? "Success! Revoked lease: \(id)" : queued)
    }
  }
}

extension Invocation {
  /// Revoking twice is no failure, but it is no success either.
  func revoke(_ request: APIRequest, failure: String, success: String) throws(CommandFailure) {
    let client = try client()
    let result = try attempt(failure) { () throws(APIError) in try client.change(request) }
    print(result.isUnchanged ? "Nothing was revoked." : success)
  }
}
