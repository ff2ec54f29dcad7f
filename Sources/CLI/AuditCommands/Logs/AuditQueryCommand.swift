internal import AuditSearch
internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct AuditQueryCommand: Command {
  let words = ["audit", "query"]
  let synopsis = "Find entries in audit logs"
  let usage = "FILE ..."
  let details = """
    Prints the entries that match all given flags, in the order of the files. The file - is standard
    input. Memory use does not depend on the size of the logs.

        $ coffer audit query -path='secret/data/prod/**' -denied -since=24h /var/log/coffer/audit.log
        $ zcat audit.log.*.gz | coffer audit query -format=json -operation=delete -

    The history of a group, and the changes that name a person:

        $ coffer audit query -about=group:admins /var/log/coffer/audit.log
        $ coffer audit query -search=ann /var/log/coffer/audit.log

    Each node of a cluster has its own log. With -sort, the entries of several logs are in the order of
    time. It keeps the entries to print in memory, up to \(InputLimit.bytes >> 20) MiB:

        $ coffer audit query -sort -path='secret/data/prod/**' node1/audit.log node2/audit.log

    Paths begin with their namespace, so -path='team/**' finds the requests of team and its
    descendants. With -namespace, only the entries of that one match, and -path is relative to it.

    Audit logs contain hashed values. With -device, the server hashes the value or accessor that you
    search for:

        $ coffer audit query -device=file -value=- /var/log/coffer/audit.log < suspected-leak.txt

    The exit status is 0 if an entry matches, 1 for wrong usage or a skipped file, and 2 if no
    entry matches or the server returns an error.
    """
  let arity = Arity.atLeast(1)
  let argumentKinds: [ArgumentKind] = [.file, .file, .file, .file]
  let sharedFlags: SharedFlags = [.client, .format]
  private let path = Flag<String>(
    "path", "Request path. Wildcards: ? for one character, * for any characters in a segment, ** across segments.")
  private let entity = Flag<String>("entity", "ID of the entity that sent the request.")
  private let accessor = Flag<String>(
    "accessor", "Accessor of the token that was used or issued. Hashed if -device is set.")
  private let operation = Flag<String>(
    "operation", "Operation such as read, create, update, delete or list. Separate several with commas.")
  private let since = Flag<String>(
    "since", "Earliest time: RFC 3339, a Unix timestamp, or a duration before now such as 24h.")
  private let until = Flag<String>(
    "until", "Entries before this time: RFC 3339, a Unix timestamp, or a duration before now such as 1h.")
  private let denied = Flag<Bool>("denied", "Only requests that were denied.")
  private let remote = Flag<String>("remote-address", "Client address or CIDR block.")
  private let kind = Flag<String>("type", "Type of the entries: request or response.")
  private let id = Flag<String>("request-id", "ID of a request. Finds its request and response entries.")
  private let approval: Flag<String> = Flag<String>(
    "approval", "ID of an approval. Finds the request, the decisions, and everything that was done with it.")
  private let value = Flag<String>("value", "Value that the entry contains; - reads it from standard input.")
  private let device = Flag<String>(
    "device", "Path of the audit device that wrote the log. The server hashes -value and -accessor with its key.")
  private let limit = Flag<Int64>("limit", default: 0, "Maximum number of entries; 0 for no limit.")
  private let sort = Flag<Bool>("sort", "Print the entries in the order of time, not of the files.")
  private let search: Flag<String> = Flag<String>(
    "search", "Words that are each in the path, the caller's name, or the names that a write has changed.")
  private let about: Flag<[String]> = Flag<[String]>(
    "about", "Only requests that concern \(AuditSubject.forms). An ID also covers renames. Repeatable.")
  var flags: [any AnyFlag] {
    [
      about, accessor, approval, denied, device, entity, id, kind, limit, operation, path, remote, search, since, sort,
      until, value,
    ]
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    let query = try query(call)
    let printer = EntryPrinter(output: try call.output())
    let limit = call[limit] > 0 ? Int(clamping: call[limit]) : .max
    var found = 0
    var skipped = 0
    var earliest = EarliestLines(limit: limit)
    for file in call.arguments where found < limit {
      try call.environment.lines(of: file) { line in
        switch line {
        case .whole(let bytes), .unfinished(let bytes):
          guard let entry = AuditEntry(line: bytes) else {
            skipped += 1
            return true
          }
          if !query.matches(entry) { return true }
          if call[sort] {
            earliest.add(bytes, time: entry.time)
            return !earliest.isTooLarge
          }
          printer.print(entry, isFirst: found == 0)
          found += 1
          return found < limit
        case .tooLong:
          skipped += 1
          return true
        }
      }
      if earliest.isTooLarge {
        throw .local(
          "The matching entries are larger than \(InputLimit.bytes >> 20) MiB, which is the most that -sort keeps. "
            + "Narrow the search, such as with -since and -until, or set a lower -limit.")
      }
    }
    for entry in earliest.sorted().lazy.compactMap({ AuditEntry(line: $0[...]) }) {
      printer.print(entry, isFirst: found == 0)
      found += 1
    }
    printer.finish(count: found)
    if skipped > 0 { call.warn("Skipped \(skipped) lines that are not audit entries") }
    if found == 0 { throw CommandFailure(status: 2) }
  }

  private func query(_ call: Invocation) throws(CommandFailure) -> AuditQuery {
    let namespace = call[ClientFlags.namespace]
    // The environment can name one, and nobody should take the result for complete.
    if !namespace.isEmpty { call.warn("Searching only the namespace \(namespace)") }
    var query = AuditQuery(namespace: namespace)
    let patterns = Self.paths(call[path]).map { PathGlob($0) }
    query.includesPath = { path in patterns.isEmpty || patterns.contains { $0.matches(path) } }
    query.type = try Self.choice(call[kind], of: ["request", "response"], "entry type")
    for part in call[operation].split(separator: ",") {
      query.operations.append(try Self.choice(String(part), of: Self.operations, "operation"))
    }
    query.search(for: call[search])
    for text in call[about] {
      guard let subject = AuditSubject(text) else { throw .local("-about takes \(AuditSubject.forms)") }
      query.subjects.append(subject)
    }
    query.entityID = call[entity].trimmingWhitespace()
    query.requestID = call[id].trimmingWhitespace()
    query.approvalID = call[approval].trimmingWhitespace()
    query.isDenied = call[denied]
    query.since = try time(call, since)
    query.until = try time(call, until)
    if let text = call.given(remote)?.trimmingWhitespace() {
      guard let addresses = AddressBlock(text) else { throw .local("Invalid address: \(text)") }
      query.addresses = addresses
    }
    if let text = call.given(accessor) { query.accessors = try searchTexts([text.trimmingWhitespace()], call) }
    if let text = call.given(value) {
      if text == "-", call.arguments.contains("-") {
        throw .local("Standard input cannot contain both the value and the log")
      }
      if !call.isSet(device), call.environment.isErrorTerminal {
        call.warn("Without -device, -value finds no hashed values.")
      }
      query.values = try searchTexts(
        text == "-" ? Self.withAndWithoutLineEnds(call.input()) : [text], call)
    }
    let hashPath = "sys/audit-hash/\(Invocation.trimmed(call[device]))"
    query.skipsHashRequests = call.isSet(device) && !patterns.contains { $0.matches(hashPath) }
    return query
  }

  /// The names in audit logs of Coffer and Vault.
  private static let operations = [
    "create", "read", "update", "patch", "delete", "list", "scan", "help", "header", "renew", "revoke", "rollback",
    "alias-lookahead", "resolve-role",
  ]

  private static func choice(_ text: String, of choices: [String], _ name: String) throws(CommandFailure) -> String {
    let choice = text.trimmingWhitespace().lowercased()
    guard choice.isEmpty || choices.contains(choice) else {
      throw .local("Unknown \(name) \"\(choice)\": expected \(choices.joined(separator: ", "))")
    }
    return choice
  }

  /// Paths in the log do not begin with a slash or `v1/`, but paths in URLs do.
  private static func paths(_ pattern: String) -> [String] {
    let path = String(pattern.trimmingWhitespace().drop { $0 == "/" })
    if path.isEmpty { return [] }
    return path.hasPrefix("v1/") ? [path, String(path.dropFirst(3))] : [path]
  }

  /// The texts as they can be in the log: in plain text and, with -device, hashed.
  private func searchTexts(_ texts: [String], _ call: Invocation) throws(CommandFailure) -> [String] {
    if texts.allSatisfy(\.isEmpty) { throw .local("The search text is empty") }
    guard let device = call.given(device) else { return texts }
    let client = try call.client().inRootNamespace
    var searchTexts = texts
    for text in texts {
      let secret = try call.attempt("Error hashing the text") { () throws(APIError) in
        try client.put("sys/audit-hash/\(Invocation.trimmed(device))", ["input": .string(text)])
      }
      guard let hash = secret?.data?["hash"]?.stringValue else {
        throw .remote("Error hashing the text: the response contains no hash")
      }
      searchTexts.append(hash)
    }
    return searchTexts
  }

  private func time(_ call: Invocation, _ flag: Flag<String>) throws(CommandFailure) -> Timestamp? {
    guard let text = call.given(flag)?.trimmingWhitespace() else { return nil }
    if let time = Timestamp(rfc3339: text) { return time }
    // Numbers this large are Unix timestamps, not durations.
    if let seconds = Int64(text), seconds >= 1_000_000_000 { return Timestamp(seconds: seconds) }
    if let span = TimeSpan(api: text), span >= .zero { return call.environment.clock.now() - span }
    throw .local("Invalid time \"\(text)\": expected RFC 3339, a Unix timestamp, or a duration such as 24h")
  }

  /// The value without line ends at its end, and as it is if it has any: `key=@FILE` stores a value with its line end.
  private static func withAndWithoutLineEnds(_ bytes: [UInt8]) -> [String] {
    var bytes = Array(bytes.withoutByteOrderMark)
    let whole = bytes
    while bytes.last == UInt8(ascii: "\n") || bytes.last == UInt8(ascii: "\r") { bytes.removeLast() }
    return (bytes == whole ? [bytes] : [bytes, whole]).map { String(decoding: $0, as: UTF8.self) }
  }
}
