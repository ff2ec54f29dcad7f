import HTTPClientAPI
import JSONText
import Primitives

/// The open watches of a `ModelServer`: the streams on which it tells clients of changed secrets and ended leases.
final class ModelWatches {
  private final class Watch {
    let token: String
    let paths: [String]
    let interval: TimeSpan
    /// Whether the client gives the watch up.
    let isOver: () -> Bool
    let gate = Lockstep.Gate(false)
    var unread: [UInt8] = [UInt8(ascii: "\n")]
    var lastReport: Timestamp?
    var isCut = false
    /// Whether the watch's connection is lost without either side getting an error.
    var isSilent = false
    var silentSeconds = 0

    init(_ request: OutboundRequest, token: String) {
      let query = request.url.split(separator: "?").last?.split(separator: "&") ?? []
      func values(_ name: String) -> [String] {
        query.compactMap { String($0).after(prefix: name + "=") }.compactMap {
          PercentEncoding.decode(Array($0.utf8), plusIsSpace: false)
        }
      }
      self.token = token
      paths = values("path")
      interval = values("watch").first.flatMap { TimeSpan(go: $0) } ?? .hours(1)
      isOver = { request.isObsolete?() == true || request.isStalled?() == true }
    }

    func report(changed: [String] = [], leases: [String] = []) {
      if isSilent { return }
      let report: JSONObject = [
        "changed": .strings(changed), "ended_leases": .strings(leases), "owns_leases": true,
        "covered": .strings(paths.filter { $0.hasPrefix("secret/data/") }),
      ]
      unread += JSONText(["watch": .object(report)] as JSONObject).bytes + [UInt8(ascii: "\n")]
    }
  }

  /// What a proxy does to new streams, while it passes all other requests.
  enum Obstacle { case buffers, refuses }

  var obstacle: Obstacle?
  /// Whether the simulated server supports watches. False models a server without change events.
  let isEnabled: Bool
  let threads = Lockstep()
  private var open: [Watch] = []

  init(isEnabled: Bool) { self.isEnabled = isEnabled }

  func changed(_ path: String) { for watch in open where watch.paths.contains(path) { watch.report(changed: [path]) } }
  func ended(_ lease: String, of token: String) {
    for watch in open where watch.token == token { watch.report(leases: [lease]) }
  }
  func silence() { for watch in open { watch.isSilent = true } }

  func cut(token: String? = nil) {
    for watch in open where (token ?? watch.token) == watch.token && !watch.isSilent { watch.isCut = true }
  }

  func confirm(now: Timestamp) {
    for watch in open where watch.isSilent {
      watch.silentSeconds += 1
      // The client's limit for a connection without data.
      if watch.silentSeconds > 65 { watch.isCut = true }
    }
    for watch in open where watch.lastReport.map({ now - $0 >= watch.interval }) ?? true {
      watch.lastReport = now
      watch.report()
    }
  }

  /// Ends the threads of all streams. The caller must first make their clients unable to open new streams.
  func close() {
    for watch in open { watch.isCut = true }
    _ = deliver()
  }

  /// Runs each stream that has unread data or has ended, and returns whether there was such a stream.
  func deliver() -> Bool {
    let due = open.filter { !$0.unread.isEmpty || $0.isCut || $0.isOver() }
    for watch in due { threads.resume(watch.gate) }
    return !due.isEmpty
  }

  /// Serves one watch request until the watch ends. Must be called on the stream's own thread.
  func serve(_ request: OutboundRequest, token: String, receive: (ArraySlice<UInt8>) -> Bool) {
    let watch = Watch(request, token: token)
    if obstacle == .buffers { (watch.isSilent, watch.unread) = (true, []) }
    watch.report()
    open.append(watch)
    defer { open.removeAll { $0 === watch } }
    while !watch.isCut, !watch.isOver() {
      let bytes = watch.unread
      watch.unread = []
      if bytes.isEmpty { threads.park(at: watch.gate) } else if !receive(bytes[...]) { return }
    }
  }
}

/// The HTTP client through which one simulated operator or agent process reaches a `ModelServer`.
final class ModelConnection: HTTPClient, @unchecked Sendable {
  // `Sendable` is unchecked because `Lockstep` lets only one thread run at a time.
  private let server: ModelServer
  var isAlive = true

  init(_ server: ModelServer) { self.server = server }

  func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    guard isAlive else { throw HTTPClientError(.unreachable, "the process is gone") }
    let path = String(request.url.dropFirst("http://server:8200/v1/".count).prefix { $0 != "?" })
    let (status, body) = server.respond(request.method, path, token: token(request), request.json)
    server.note("\(path) \(token(request)) \(status)")
    return OutboundResponse(status: status, headers: [], body: JSONText(body).bytes)
  }

  func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse {
    guard isAlive, server.watches.isEnabled, !server.isSealed,
      server.storage.tokens[token(request)].map({ $0.end > server.now }) == true
    else { return try send(request) }
    if server.watches.obstacle == .refuses { return OutboundResponse(status: 502, headers: [], body: []) }
    server.note("a stream begins with \(token(request))")
    server.watches.serve(request, token: token(request), receive: receive)
    server.note("a stream ends with \(token(request))")
    return OutboundResponse(status: 200, headers: [], body: [])
  }

  private func token(_ request: OutboundRequest) -> String { request.header("X-Vault-Token") ?? "" }
}
