package import HTTPClientAPI
package import Primitives

/// Sends the program's requests to other systems with libcurl, which is loaded for the first one.
///
/// An idempotent request whose connection was kept from an earlier one, and turns out to be closed, is sent once more.
///
/// The time for a slow lookup does not count against the limits of a request, unless these are one overall timeout,
/// which leaves no less time for connecting than for the whole request.
package final class CurlHTTPClient: HTTPClient {
  private let environment: ClientEnvironment
  private let slowLookups = SlowLookups()
  /// Each keeps its own connections, because an address is checked only when it is connected.
  private let loops: Locked<[OutboundAccess: TransferLoop]> = Locked([:])
  private let upload: UploadedFile?
  private let clock: MonotonicClock

  /// - Parameters:
  ///   - variables: the process's, for proxies and the certificate store.
  ///   - upload: the body of all requests, which must come one after the other.
  ///   - clock: measures the limits of requests.
  package init(variables: StringMap<String>, upload: UploadedFile? = nil, clock: MonotonicClock = .system) {
    environment = ClientEnvironment(variables)
    self.upload = upload
    self.clock = clock
  }

  deinit { for loop in loops.withLock({ $0 }).values { loop.stop() } }

  package func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    try follow(request) { (request) throws(HTTPClientError) in
      try perform(request, .never) { (transfer, loop) throws(HTTPClientError) in try finish(transfer, on: loop) }
    }
  }

  package func open(
    _ request: OutboundRequest, streamField: String
  ) throws(HTTPClientError) -> (response: OutboundResponse, rest: (any IncomingBody)?) {
    try perform(request, .ifField(streamField)) { (transfer, loop) throws(HTTPClientError) in
      if transfer.waitUntilOpen() { return (transfer.head, TransferBody(transfer, on: loop)) }
      return (try finish(transfer, on: loop), nil)
    }
  }

  // `withoutActuallyEscaping` puts the length of this file's path into the program. Builds must not depend on it.
  #sourceLocation(file:"fixed",line:1)
  package func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse {
    try withoutActuallyEscaping(receive) { receive throws(HTTPClientError) in
      try follow(request) { (request) throws(HTTPClientError) in
        try perform(request, .ifSuccessful) { (transfer, loop) throws(HTTPClientError) in
          try finish(transfer, on: loop, receive: receive)
        }
      }
    }
  }
  #sourceLocation()

  /// Performs the request and those that redirects lead to, within the time for the first one.
  private func follow(
    _ request: OutboundRequest, _ perform: (OutboundRequest) throws(HTTPClientError) -> OutboundResponse
  ) throws(HTTPClientError) -> OutboundResponse {
    let start = clock.now()
    let total = request.limits.total
    var request = request
    while true {
      let response = try perform(request)
      guard var next = Redirect.next(after: response, to: request) else { return response }
      if let total {
        next.limits.total = TimeSpan(nanoseconds: total.nanoseconds &- Int64(clamping: clock.now() &- start))
      }
      request = next
    }
  }

  /// Starts a transfer, and returns what `wait` makes of it.
  private func perform<R>(
    _ request: OutboundRequest, _ streaming: IncomingResponse.Streaming,
    wait: (Transfer, TransferLoop) throws(HTTPClientError) -> R
  ) throws(HTTPClientError) -> R {
    LockedSection.mustBeOutside()
    try CurlLibrary.load()
    let url = try TargetURL(request.url)
    let named = hostWithOwnLookupTime(request, url)
    var isSlow = named.map { slowLookups.isSlow($0.host) } ?? false
    while true {
      let handle = try EasyHandle()
      try handle.apply(request, to: url, environment, isStream: streaming == .ifSuccessful)
      try upload?.attach(to: handle)
      if isSlow, let named {
        try handle.resolve(named, to: slowLookups.addresses(of: named.host, isObsolete: request.isObsolete))
      }
      let transfer = Transfer(request, to: url, handle, streaming: streaming, clock: clock)
      let loop = try runningLoop(for: request.access)
      loop.post(.start(transfer))
      do throws(HTTPClientError) { return try wait(transfer, loop) } catch {
        guard let named else { throw error }
        if isSlow { slowLookups.forgetAddresses(of: named.host) }
        // Nothing was sent yet, so the request can be repeated.
        guard !isSlow, error.kind == .timeout, transfer.wasDelayedByLookup else { throw error }
        isSlow = true
      }
    }
  }

  /// The server or proxy that the request connects to, if it has a name whose lookup may exceed the request's limits.
  private func hostWithOwnLookupTime(_ request: OutboundRequest, _ url: TargetURL) -> TargetURL? {
    guard request.unixSocket == nil, request.limits.total.map({ request.limits.connect < $0 }) ?? true,
      let target = environment.proxy(for: request, url: url).map({ try? TargetURL($0) }) ?? url
    else { return nil }
    let isAddress = target.host.hasPrefix("[") || target.host.utf8.allSatisfy { (0x2E...0x39).contains($0) }
    return isAddress ? nil : target
  }

  private func finish(
    _ transfer: Transfer, on loop: TransferLoop, receive: ((ArraySlice<UInt8>) -> Bool)? = nil
  ) throws(HTTPClientError) -> OutboundResponse {
    while true {
      switch transfer.next() {
      case .end(let result): return try result.get()
      case .piece(let bytes, let mustResume):
        if receive?(bytes[...]) == false {
          loop.post(.abandon(transfer))
          return transfer.head
        }
        if mustResume { loop.post(.resume(transfer)) }
      }
    }
  }

  private func runningLoop(for access: OutboundAccess) throws(HTTPClientError) -> TransferLoop {
    try loops.withLock { (loops) throws(HTTPClientError) in
      if let loop = loops[access] { return loop }
      guard let new = TransferLoop(clock: clock) else {
        throw HTTPClientError(.unreachable, "the system has no resources for outbound requests")
      }
      loops[access] = new
      return new
    }
  }
}
