internal import EngineAPI
internal import Events
internal import Kernel
internal import Primitives
internal import Tokens

private enum Fields {
  static let type = Field.string("type", "The event types. \"*\" matches any characters.", required: true)
  static let path = Field.strings(
    "path",
    "Only events of this path. \"*\" at the end matches any characters. Repeatable. For exact paths, \"read\" is enough."
  )
  static let filter = Field.string("filter", "Only events that match this expression.")
  static let timeout = Field.duration("timeout", "Ends the stream after this time.")
  static let watch: Field<TimeSpan> = .duration(
    "watch",
    """
    Instead of events, sends reports about the named paths and the token's leases, at least this often. From 1s \
    to 1m. The type is then ignored, each path is exact, and filter and namespaces are refused.
    """)
  static let json = Field.bool("json", "Ignored. All events are JSON.")
  static let namespaces = Field.strings(
    "namespaces",
    """
    Also the events of these namespaces below the current one. "*" matches any characters. Up to 100 patterns: \
    `shop` for that child, `shop/*` for all below it, or `*` for all.
    """)
}

extension SystemEngine {
  static let eventRoutes: [Route<SystemEngine>] = [
    Route(
      "events/subscribe/{type...}", traits: [.noPolicy, .pureReads],
      fields: [
        Fields.type.description, Fields.path.description, Fields.filter.description, Fields.timeout.description,
        Fields.json.description, Fields.namespaces.description, Fields.watch.description,
      ],
      summary: "Get events about changes as they happen",
      help: """
        By WebSocket, each event is a message. Without WebSocket, each event is a line, and an empty line shows \
        that the subscription is active. A token gets the events of all paths that it may read and list, and of \
        paths that the request names and the token may read. Wait for the first empty line before you read a \
        secret, and you miss no change. Another one, or a ping, follows every 20 seconds. A token can have 32 \
        streams. Events are not stored, so read the secrets again after you reconnect.

        The server closes a stream if the client reads too slowly, if the token becomes invalid or loses access to \
        a named path, if the server seals or stops, or if a standby loses the leader. The reason is in the last \
        line, `{"errors":["…"]}`, or in the close frame.

        A report of a watch has these fields:

        - `changed`: named paths whose data, mount or readability has changed since the last report.
        - `ended_leases`: the token's own leases that were revoked or have expired, whatever their path.
        - `covered`: the paths of which every change is reported: readable secrets of KV engines. A version's \
        `deletion_time` passes without a report.
        - `owns_leases`: false for a batch token without a parent. When a lease of any such token expires or is \
        revoked, its path appears in `changed`.

        The last two fields come with the first report, and when they may have changed. A path that the token may \
        not read is left out, and does not close the stream. Paths that need no token, such as those of \
        certificates, count as readable.
        """,
      permits: { try !$0.origin.denies(.read, $0.mountPoint + $0.path) }, [.read: { try subscribe($1) }])
  ]

  private static func subscribe(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    guard let token = session.token else { throw EngineError.denied }
    // A stream would not count as a use, however long it is.
    if token.numberOfUses != 0 { throw EngineError.denied("tokens with a limited number of uses cannot subscribe") }
    let paths = try call[Fields.path] ?? []
    let filter = try call[Fields.filter] ?? ""
    let namespace = try call.namespace
    let descendants = try call[Fields.namespaces] ?? []
    let selection: EventSelection
    do throws(EventSelection.Invalid) {
      selection = try EventSelection(
        type: call.capture("type"), paths: paths, filter: filter, namespace: namespace.path.description,
        descendants: descendants)
    } catch { throw EngineError.invalid(error.reason) }
    let end = try call[Fields.timeout].flatMap { $0 > .zero ? call.now + $0 : nil }
    let path = call.mountPoint + call.path
    guard let interval = try call[Fields.watch] else {
      return Reply(
        .messages(try EventStream(selection, path: path, in: namespace, until: end, token: token, state: state)))
    }
    guard WatchStream.intervals.contains(interval) else { throw EngineError.invalid("watch must be from 1s to 1m") }
    guard filter.isEmpty, descendants.isEmpty else {
      throw EngineError.invalid("watch takes neither filter nor namespaces")
    }
    return Reply(
      .messages(
        try WatchStream(
          paths: paths, every: interval, path: path, in: namespace, until: end, token: token, state: state)))
  }
}
