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

  /// - Parameters:
  ///   - variables: the process's, for proxies and the certificate store.
  ///   - upload: the body of all requests, which must come one after the other.
  package init(variables: StringMap<String>, upload: UploadedFile? = nil) {
    environment = ClientEnvironment(variables)
    self.upload = upload
  }

  deinit { for loop in loops.withLock({ $0 }).values { loop.stop() } }

  package func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    try follow(request) { (request) throws(HTTPClientError) in try perform(request, receive: nil) }
  }

  // `withoutActuallyEscaping` puts the length of this file's path into the program. Builds must not depend on it.
  #sourceLocation(file:"fixed",line:1)
  package func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse {
    try withoutActuallyEscaping(receive) { receive throws(HTTPClientError) in
      try follow(request) { (request) throws(HTTPClientError) in try perform(request, receive: receive) }
    }
  }
  #sourceLocation()

  /// Performs the request and those that redirects lead to, within the time for the first one.
  private func follow(
    _ request: OutboundRequest, _ perform: (OutboundRequest) throws(HTTPClientError) -> OutboundResponse
  ) throws(HTTPClientError) -> OutboundResponse {
    let start = WallClock.monotonicNanoseconds()
    let total = request.limits.total
    var request = request
    while true {
      let response = try perform(request)
      guard var next = Redirect.next(after: response, to: request) else { return response }
      if let total {
        let passed = WallClock.elapsed(since: start)
        next.limits.total = TimeSpan(nanoseconds: total.nanoseconds &- passed.nanoseconds)
      }
      request = next
    }
  }

  private func perform(
    _ request: OutboundRequest, receive: ((ArraySlice<UInt8>) -> Bool)?
  ) throws(HTTPClientError) -> OutboundResponse {
    LockedSection.mustBeOutside()
    try CurlLibrary.load()
    let url = try TargetURL(request.url)
    let named = hostWithOwnLookupTime(request, url)
    var isSlow = named.map { slowLookups.isSlow($0.host) } ?? false
    while true {
      let handle = try EasyHandle()
      try handle.apply(request, to: url, environment, isStream: receive != nil)
      try upload?.attach(to: handle)
      if isSlow, let named {
        try handle.resolve(named, to: slowLookups.addresses(of: named.host, isObsolete: request.isObsolete))
      }
      let transfer = Transfer(request, to: url, handle, isStream: receive != nil)
      do throws(HTTPClientError) { return try run(transfer, receive: receive) } catch {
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

  private func run(
    _ transfer: Transfer, receive: ((ArraySlice<UInt8>) -> Bool)?
  ) throws(HTTPClientError) -> OutboundResponse {
    let loop = try runningLoop(for: transfer.request.access)
    loop.post(.start(transfer))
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
      guard let new = TransferLoop() else {
        throw HTTPClientError(.unreachable, "the system has no resources for outbound requests")
      }
      loops[access] = new
      return new
    }
  }
}
