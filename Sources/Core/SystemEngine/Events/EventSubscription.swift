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
    "watch", "Instead of events, sends reports about the named paths and the token's leases, at least this often.")
  static let json = Field.bool("json", "Ignored. All events are JSON.")
  static let namespaces = Field.strings(
    "namespaces", "Also the events of these namespaces below the current one. \"*\" matches any characters.")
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
        By WebSocket, each event is a message. Without WebSocket, each event is a line, and an empty line shows that the \
        subscription is active. A token gets the events of all paths that it may read and list, and of paths that the \
        request names and the token may read.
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
