internal import Client
internal import CommandFramework
internal import Glibc
internal import HTTPClientAPI
internal import Primitives
internal import ServerLogging

struct EventsForwardCommand: Command {
  let words = ["events", "forward"]
  let usage = "TYPE..."
  let synopsis = "Post events to a URL"
  let details = """
    Posts the events of these types to a URL, until SIGTERM or SIGINT. In TYPE, "*" matches any
    characters. Events never contain the values of secrets. If some may be missing, the receiver gets
    an event of the type forward/gap, and also at the start.

        $ coffer events forward -url=@slack.url -template='{"text": {{ toJson .message }}}' \\
            rotation/overdue pki/issuer-expiring snapshot/failed emergency/login
        $ coffer events forward -url='$NTFY_URL' -content-type=text/plain -template='{{ .message }}' 'kv*'

    Values can be given as @FILE, or as $NAME for an environment variable. The token gets the events of
    all paths that it may read and list.

    Events are sent one at a time and in order, without following redirects. Without a response, or with
    the status 408, 429 or 5xx, the command retries after 1, 2, 4 and up to 60 seconds, or as
    Retry-After says. After SIGTERM, it keeps sending for up to ten seconds. It exits with 2 if events
    remain, or if its first subscription is refused.

    The body is a JSON object with these fields, and never has lease IDs. A -template sees the same
    fields, and has the functions of a VaultStaticSecret's templates.

    - id: the same for all attempts. Deduplicate by it: if the receiver's response is lost, the event
    arrives twice.
    - type, time: for example snapshot/failed, and the time in RFC 3339.
    - path: the event's data_path.
    - namespace: such as a/b/, for an event in a namespace.
    - message: a sentence for people. For an approval, it includes the link.
    - metadata: the event's fields. Read optional ones with index .metadata "owner".

    -signing-key signs requests in the format of Standard Webhooks. The header webhook-signature is v1,
    and the base64 HMAC-SHA256 of ID.TIMESTAMP.BODY, from webhook-id and webhook-timestamp. Receivers
    should reject old timestamps.

    Nothing is stored on disk, so the receiver gets the event forward/gap whenever some may be missing:

    - The command has started, and knows nothing about the time before.
    - The subscription was interrupted, for example by a failover. After a minute, this is also reported
    while it lasts.
    - An event was dropped: the receiver refused it, the template failed, -retry-for ran out, or 10,000
    events were waiting.

    Its metadata has from, until, reason, and in lost the number of dropped events. It is retried until
    the receiver accepts it. The audit log has the requests of that period.
    """
  let arity = Arity.atLeast(1)
  private let url = Flag<String>("url", "The URL of the receiver, or @FILE or $NAME with it. Required.")
  private let template = Flag<String>(
    "template",
    "Go template for the body, or @FILE. It sees .id, .type, .time, .namespace, .path, .message and .metadata. "
      + "By default, these are sent as JSON."
  )
  private let contentType = Flag<String>("content-type", default: NoticeFormat.json, "The type of the body.")
  private let headers = Flag<KeyValueFlag>(
    "url-header", "Header for the receiver. Its value can be @FILE or $NAME. Repeatable.")
  private let authority = Flag<String>("url-ca-cert", "PEM file with the CA certificates of the receiver.")
  private let key = Flag<String>(
    "signing-key",
    """
    Sign as Standard Webhooks does, with the key in @FILE or $NAME. The key has at least 16 bytes, or is whsec_ \
    and base64.
    """
  ).protecting
  private let retryTimeout = Flag<TimeSpan>("retry-for", default: .hours(1), "How long an event is tried again.")
  private let filter = Flag<String>("filter", "Post only events that match this expression.").protecting
  private let paths = Flag<[String]>("path", "Post only events of this path. Repeatable.").protecting
  private let linkAddress: Flag<String> = Flag(
    "link-address", "Address of the server in links for people. Default: the one that this command uses.")
  var flags: [any AnyFlag] {
    [
      url, template, contentType, headers, authority, key, retryTimeout, filter, paths, linkAddress,
      EventsSubscribeCommand.namespaces,
    ] + RoleLogin.flags
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    let environment = call.environment
    let webhook = try webhook(call)
    if call.arguments.contains("") { throw .local("TYPE must not be empty") }
    if call[retryTimeout] < .zero { throw .local("-retry-for must not be negative") }
    var query = [("json", "true")] + call[paths].map { ("path", $0) }
    query += call[EventsSubscribeCommand.namespaces].map { ("namespaces", $0) }
    if !call[filter].isEmpty { query.append(("filter", call[filter])) }
    let pattern = call.arguments.count == 1 ? call.argument(0) : "*"
    let request = APIRequest("GET", "sys/events/subscribe/" + pattern, query: query)
    let login = try RoleLogin(call)
    if login.client.showsInstead != nil {
      _ = try call.attempt { () throws(APIError) in try login.client.raw(request) }
    }

    let log = LogSink(level: .info, output: LogSink.descriptor(2)).logger("forward")
    let delivery = Delivery(
      Outbox(retryTimeout: call[retryTimeout], random: environment.random), to: webhook, http: environment.http,
      clock: environment.clock, log: log)
    try Self.start(delivery)
    let token = try RenewedToken(environment, login: login, log: log)
    let server = login.client.configuration.address
    let address = call[linkAddress].isEmpty ? server.origin + server.basePath : call[linkAddress].trimming("/")
    try EventReader(
      request: request, linkAddress: address, types: call.arguments, delivery: delivery, environment: environment,
      log: log
    )
    .run(token)
  }

  /// Call it before other threads exist, so that they leave the signals to the one that waits for them.
  private static func start(_ delivery: Delivery) throws(CommandFailure) {
    let signals = Signals()
    let stop = BackgroundThread {
      while signals.next() != .stop {}
      _exit(delivery.drain(atMost: .seconds(10)) ? 0 : 2)
    }
    for thread in [stop, BackgroundThread({ delivery.run() })] {
      guard let thread else { throw .local("No thread is available") }
      thread.detach()
    }
  }

  private func webhook(_ call: Invocation) throws(CommandFailure) -> Webhook {
    let address = try Self.text(call[url], of: url, call)
    guard ["http://", "https://"].contains(where: { address.hasPrefix($0) && address != $0 }),
      address.utf8.allSatisfy({ $0 > 0x20 && $0 != 0x7F })
    else { throw .local("-url needs a URL that begins with https:// or http://") }
    var request = OutboundRequest("POST", address)
    if !call[authority].isEmpty {
      request.tls.authorities = try Self.text("@" + call[authority], of: authority, call)
    }
    for (name, reference) in call[headers].entries {
      let value = try Self.text(reference, of: headers, call)
      let isOwn = name.lowercased() == "content-type" || name.lowercased().hasPrefix("webhook-")
      guard HeaderField.isName(name), HeaderField.isValue(value), !HeaderField.isFraming(name), !isOwn else {
        throw .local("-url-header cannot set \(name) to this value")
      }
      request.headers.append((name, value))
    }
    guard HeaderField.isValue(call[contentType]) else { throw .local("-content-type is not a valid header") }
    if call.isSet(key), !call[key].hasPrefix("@"), !call[key].hasPrefix("$") {
      throw .local("-signing-key needs @FILE or $NAME, because other users can see the command line")
    }
    return Webhook(
      request: request,
      format: try NoticeFormat(
        template: call.isSet(template) ? try Self.text(call[template], of: template, call) : nil,
        contentType: call[contentType]),
      key: call.isSet(key) ? try Webhook.key(try Self.text(call[key], of: key, call)) : nil)
  }

  /// The content of `@FILE` or `$NAME`, or else the value itself.
  private static func text<Value>(
    _ value: String, of flag: Flag<Value>, _ call: Invocation
  ) throws(CommandFailure) -> String {
    let name = String(value.dropFirst())
    var text = value
    if value.hasPrefix("$") { text = call.environment.variables[name]?.trimmingWhitespace() ?? "" }
    if value.hasPrefix("@") {
      do {
        text = String(decoding: try call.environment.files.read(name).get(), as: UTF8.self).trimmingWhitespace()
      } catch { throw .local("-\(flag.name): \(error)") }
    }
    if text.isEmpty { throw .local(value.isEmpty ? "-\(flag.name) needs a value" : "-\(flag.name): \(value) is empty") }
    return text
  }
}
