package import AuditAPI
package import HTTPClientAPI
internal import Primitives

/// Sends each entry to an HTTP or HTTPS server with a POST request.
package final class HTTPAuditDevice: AuditDevice {
  /// Options: `uri`, `headers` (a JSON object with arrays of strings), `timeout` (for each request, default `5s`), and
  /// for HTTPS `tls_ca_cert`, `tls_client_cert`, `tls_client_key` (PEM files) and `tls_server_name`.
  package static func type(http: any HTTPClient) -> AuditDeviceType {
    AuditDeviceType(name: "http", target: HTTPDeviceOptions.uri) { context throws(AuditDeviceError) in
      try HTTPAuditDevice(context, http: http)
    }
  }

  private let options: HTTPDeviceOptions
  private let http: any HTTPClient
  private let isClosed = Locked(false)
  package let isPrompt = false

  package init(_ context: AuditDeviceContext, http: any HTTPClient) throws(AuditDeviceError) {
    options = try HTTPDeviceOptions(context)
    self.http = http
  }

  package func write(_ entries: [UInt8]) throws(AuditDeviceError) {
    if isClosed.withLock({ $0 }) { throw AuditDeviceError("the device is closed") }
    var rest = entries[...]
    while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
      try post(Array(rest[...end]))
      rest = rest[(end + 1)...]
    }
  }

  /// Certificates are read again for each entry.
  package func reopen() throws(AuditDeviceError) {}

  package func close() { isClosed.withLock { $0 = true } }

  /// Servers close idle connections. The client sends an entry again if such a server did not process it.
  private func post(_ entry: [UInt8]) throws(AuditDeviceError) {
    var request = options.request
    request.body = entry
    let response: OutboundResponse
    do throws(HTTPClientError) {
      response = try http.send(request)
    } catch {
      throw AuditDeviceError("unable to post: \(error)")
    }
    if !(200..<300).contains(response.status) {
      throw AuditDeviceError("unable to post: the server answers \(response.status)")
    }
  }
}
