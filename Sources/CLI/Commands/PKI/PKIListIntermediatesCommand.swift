internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct PKIListIntermediatesCommand: Command {
  let words = ["pki", "list-intermediates"]
  let synopsis = "Find the authorities that an issuer has signed"
  let usage = "ISSUER [MOUNT|ISSUER ...]"
  let details = """
    Compares ISSUER with the issuers of the given mounts, or of all PKI engines.

        $ coffer pki list-intermediates pki/issuer/root team
    """
  let arity = Arity.atLeast(0)
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    if call.arguments.isEmpty { throw .local("Not enough arguments (expected the path of an issuer)") }
    let output = try call.output()
    let client = try call.client().withUntrustedPaths
    let issuer = try AuthorityData(call, client, path: call.path(0))
    var paths: [String] = []
    let places =
      call.arguments.count > 1 ? call.arguments.indices.dropFirst().map { call.path($0) } : try mounts(call, client)
    for place in places { paths += place.contains("/issuer/") ? [place] : try issuers(of: place, call, client) }
    var rows: [(path: String, isMatch: Bool)] = []
    for path in paths {
      let candidate = try AuthorityData(call, client, path: path)
      let match = AuthorityMatch(issuer: issuer, issued: candidate, at: call.environment.clock.now())
      rows.append((path, match.isComplete))
    }
    if !output.isTable {
      return output.structured(.object(JSONObject(rows.map { ($0.path, .bool($0.isMatch)) })))
    }
    let table = Table.text(header: ["intermediate", "match?"], rows: rows.map { [$0.path, String($0.isMatch)] })
    call.print("\n" + table + "\n")
  }

  private func mounts(_ call: Invocation, _ client: APIClient) throws(CommandFailure) -> [String] {
    let secret = try call.attempt("Unable to list the mounts") { () throws(APIError) in try client.read("sys/mounts") }
    return (secret?.data?.members ?? []).filter { $0.value["type"]?.stringValue == "pki" }.map {
      $0.name.trimming("/")
    }
  }

  private func issuers(
    of mount: String, _ call: Invocation, _ client: APIClient
  ) throws(CommandFailure) -> [String] {
    let list = try call.attempt("Unable to list the issuers of \(mount)") { () throws(APIError) in
      try client.list(mount + "/issuers")
    }
    return (list?.data?["keys"]?.arrayValue ?? []).compactMap(\.stringValue).map { "\(mount)/issuer/\($0)" }
  }
}
