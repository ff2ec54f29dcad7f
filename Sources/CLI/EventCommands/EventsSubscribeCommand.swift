internal import Client
internal import CommandFramework
internal import Primitives

struct EventsSubscribeCommand: Command {
  let words = ["events", "subscribe"]
  let usage = "TYPE"
  let synopsis = "Print changes as they happen"
  let details = """
    Prints an event for each change, as a JSON object on a line of its own, until you interrupt it.
    In TYPE, "*" matches any characters.

        $ coffer events subscribe 'kv-v2/data-*'
        $ coffer events subscribe -path=secret/data/shop 'kv*'

    The token gets the events of all paths that it may read and list. For paths that -path names,
    the capability "read" is enough.
    """
  let arity = Arity.exactly(1)
  private let filter = Flag<String>(
    "filter", "Print only events that match this expression, such as 'operation != data-delete'.")
  private let paths = Flag<[String]>("path", "Print only events of this path. Repeatable.")
  private let timeout = Flag<TimeSpan>("timeout", default: .zero, "End after this time.")
  static let namespaces: Flag<[String]> = Flag(
    "namespaces", "Also the events of this namespace below the current one. \"*\" matches any characters. Repeatable.")
  var flags: [any AnyFlag] { [filter, paths, timeout, Self.namespaces] }

  func run(_ call: Invocation) throws(CommandFailure) {
    var query = [("json", "true")] + call[paths].map { ("path", $0) }
    query += call[Self.namespaces].map { ("namespaces", $0) }
    if !call[filter].isEmpty { query.append(("filter", call[filter])) }
    if call[timeout] > .zero { query.append(("timeout", call[timeout].goDescription)) }
    var request = APIRequest("GET", "sys/events/subscribe/" + call.path(), query: query)
    // The other thread may use the environment, because this one only waits until the stream begins.
    nonisolated(unsafe) let writeError = call.environment.writeErrorBytes
    request.warnOfSilentStart = { writeError(Array("Warning: \($0)\n".utf8)) }
    var client = try call.client()
    client.configuration.longestSilence = EventReader.longestSilence
    var lines = EventLines()
    _ = try call.attempt("Error subscribing to events") { () throws(APIError) in
      try client.raw(request) { piece in
        for line in lines.add(piece) { call.environment.writeOutput(line + [UInt8(ascii: "\n")]) }
        return lines.failure == nil
      }
    }
    if let failure = lines.failure { throw .remote("The server ended the subscription: \(failure)") }
  }
}
