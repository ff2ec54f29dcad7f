internal import CCurl
internal import Glibc
internal import HTTPClientAPI
internal import Primitives

/// Says why a transfer failed, in the words of Go's HTTP client, which users of Vault know and programs look for.
enum TransferFailure {
  /// Nil where the transfer succeeded.
  static func error(_ code: CURLcode, _ transfer: Transfer) -> HTTPClientError? {
    switch code {
    case CURLE_OK: return nil
    case _ where transfer.handle.opener?.hasRefusedAll == true:
      return HTTPClientError(.invalidRequest, "dial tcp \(transfer.url.authority): \(OutboundAccess.addressRefusal)")
    case _ where transfer.hasRefusedRepetition: return HTTPClientError(.interrupted, "EOF")
    case _ where transfer.isTooLarge:
      return HTTPClientError(.tooLarge, "response is larger than \(transfer.request.limits.responseBytes) bytes")
    case CURLE_OPERATION_TIMEDOUT: return timeout(transfer.hasResponse ? .total : .connect, transfer)
    case CURLE_URL_MALFORMAT,
      CURLE_UNSUPPORTED_PROTOCOL where !transfer.handle.hasConnected:
      return HTTPClientError(.invalidRequest, "the URL is not valid")
    case CURLE_COULDNT_RESOLVE_HOST:
      return HTTPClientError(.unreachable, "dial tcp: lookup \(transfer.url.host): no such host")
    case CURLE_COULDNT_RESOLVE_PROXY:
      return HTTPClientError(.unreachable, "proxyconnect tcp: dial tcp: lookup of the proxy: no such host")
    case CURLE_COULDNT_CONNECT:
      return HTTPClientError(
        .unreachable, "\(dial(transfer)): connect: \(SystemError.goText(transfer.handle.systemError))")
    case CURLE_SSL_PINNEDPUBKEYNOTMATCH:
      return HTTPClientError(.tls, "tls: failed to verify certificate: the server has another key than the pinned one")
    case CURLE_PROXY: return HTTPClientError(.unreachable, "proxy: the proxy refuses the connection")
    case CURLE_SSL_CONNECT_ERROR, CURLE_PEER_FAILED_VERIFICATION, CURLE_SSL_CERTPROBLEM, CURLE_SSL_CACERT_BADFILE:
      return TLSFailure.error(code, transfer)
    default: return interrupted(code, transfer)
    }
  }

  static func timeout(_ expired: TransferDeadlines.Expired, _ transfer: Transfer) -> HTTPClientError {
    let text =
      switch expired {
      case .idle: "no data for \(transfer.request.limits.idle?.goDescription ?? "")"
      case .connect: "\(dial(transfer)): i/o timeout"
      case .total where !transfer.deadlines.isConnected: "\(dial(transfer)): i/o timeout"
      case .total where !transfer.hasResponse:
        "context deadline exceeded (Client.Timeout exceeded while awaiting headers)"
      case .total: "context deadline exceeded (Client.Timeout or context cancellation while reading body)"
      }
    return HTTPClientError(.timeout, text)
  }

  private static func dial(_ transfer: Transfer) -> String {
    if let path = transfer.request.unixSocket { return "dial unix \(path)" }
    let address = coffer_curl_text(transfer.handle.pointer, CURLINFO_PRIMARY_IP).map { String(cString: $0) } ?? ""
    let port = coffer_curl_number(transfer.handle.pointer, CURLINFO_PRIMARY_PORT)
    if address.isEmpty || port <= 0 { return "dial tcp \(transfer.url.host):\(transfer.url.port)" }
    return address.contains(":") ? "dial tcp [\(address)]:\(port)" : "dial tcp \(address):\(port)"
  }

  // MARK: Connections that end too early

  private static func interrupted(_ code: CURLcode, _ transfer: Transfer) -> HTTPClientError {
    let text = transfer.handle.failureText
    if let status = text.suffix(after: "CONNECT tunnel failed, response ") {
      return HTTPClientError(.unreachable, "proxy: answered \(status)")
    }
    let reason = TLSFailure.opensslReason(text)
    // With TLS 1.3, a server refuses the client's certificate after the handshake.
    if reason.contains("alert") { return HTTPClientError(.tls, "remote error: tls: \(reason)") }
    let error = transfer.handle.systemError
    let description =
      switch code {
      case CURLE_GOT_NOTHING: "EOF"
      case CURLE_PARTIAL_FILE: "unexpected EOF"
      case CURLE_RECV_ERROR: error == 0 ? "unexpected EOF" : "read: \(SystemError.goText(error))"
      case CURLE_SEND_ERROR: error == 0 ? "write: EOF" : "write: \(SystemError.goText(error))"
      case CURLE_WEIRD_SERVER_REPLY, CURLE_UNSUPPORTED_PROTOCOL: "malformed HTTP response"
      default: String(cString: coffer_curl_reason(code))
      }
    return HTTPClientError(.interrupted, description)
  }
}

extension EasyHandle {
  fileprivate var hasConnected: Bool { coffer_curl_number(pointer, CURLINFO_NUM_CONNECTS) > 0 }
  fileprivate var systemError: Int32 { Int32(clamping: coffer_curl_number(pointer, CURLINFO_OS_ERRNO)) }
}

extension String {
  func suffix(after mark: String) -> String? { cut(at: mark).after.map { String($0) } }
}
