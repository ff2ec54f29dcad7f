package import HTTPClientAPI
package import Primitives

/// Sends the program's requests to other systems with libcurl, which is loaded for the first one.
///
/// A request whose connection was kept from an earlier one, and turns out to be closed, is sent once more.
package final class CurlHTTPClient: HTTPClient {
  private let environment: ClientEnvironment
  private let loop = Locked<TransferLoop?>(nil)

  private let upload: UploadedFile?

  /// - Parameters:
  ///   - variables: the process's, for proxies and the certificate store.
  ///   - upload: the body of all requests, which must come one after the other.
  package init(variables: StringMap<String>, upload: UploadedFile? = nil) {
    environment = ClientEnvironment(variables)
    self.upload = upload
  }

  deinit { loop.withLock { $0 }?.stop() }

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
        let passed = TimeSpan(nanoseconds: Int64(clamping: WallClock.monotonicNanoseconds() &- start))
        next.limits.total = TimeSpan(nanoseconds: total.nanoseconds &- passed.nanoseconds)
      }
      request = next
    }
  }

  private func perform(
    _ request: OutboundRequest, receive: ((ArraySlice<UInt8>) -> Bool)?
  ) throws(HTTPClientError) -> OutboundResponse {
    HeldLocks.mustBeNone()
    try CurlLibrary.load()
    let url = try TargetURL(request.url)
    let handle = try EasyHandle()
    try handle.apply(request, to: url, environment, isStream: receive != nil)
    try upload?.attach(to: handle)
    let transfer = Transfer(request, to: url, handle, isStream: receive != nil)
    let loop = try runningLoop()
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

  private func runningLoop() throws(HTTPClientError) -> TransferLoop {
    try loop.withLock { (loop) throws(HTTPClientError) in
      if let loop { return loop }
      guard let new = TransferLoop() else {
        throw HTTPClientError(.unreachable, "the system has no resources for outbound requests")
      }
      loop = new
      return new
    }
  }
}
