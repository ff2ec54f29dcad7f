internal import CCurl
internal import Glibc
internal import HTTPClientAPI
internal import Primitives
internal import SecretMemory

extension EasyHandle {
  /// The system closes a connection when sent bytes are not confirmed for so long. So requests to a host that is gone
  /// fail early, even if their own limits are long.
  private static let unconfirmedLimit = TimeSpan.seconds(20)
  private static let methodsWithBody: StringSet = ["POST", "PUT", "PATCH"]

  /// Sets everything that the request says. Redirects and limits of time are not libcurl's concern, but for the time to
  /// connect, which it divides among a host's addresses.
  func apply(
    _ request: OutboundRequest, to url: TargetURL, _ environment: ClientEnvironment, isStream: Bool
  ) throws(HTTPClientError) {
    if request.access.isTenant { try limitAddresses(to: request.access) }
    try set(CURLOPT_NOSIGNAL, true)
    // Without it, the end of a transfer would wait for the lookup of its host.
    try set(CURLOPT_QUICK_EXIT, true)
    try set(CURLOPT_PROTOCOLS_STR, "http,https")
    try set(CURLOPT_REDIR_PROTOCOLS_STR, "http,https")
    try set(CURLOPT_FOLLOWLOCATION, false)
    // Servers decide what ".." and "//" in a path mean.
    try set(CURLOPT_PATH_AS_IS, true)
    // A restarted pod has the same name and another address. Kept connections need no lookup, so this costs little.
    try set(CURLOPT_DNS_CACHE_TIMEOUT, 1)
    try set(CURLOPT_CONNECTTIMEOUT_MS, Int(max(1, request.limits.connect.nanoseconds / 1_000_000)))
    try set(CURLOPT_FORBID_REUSE, request.closesConnection)
    try set(CURLOPT_TCP_KEEPALIVE, true)
    try set(CURLOPT_TCP_KEEPIDLE, 30)
    try set(CURLOPT_TCP_KEEPINTVL, 10)
    try limitUnconfirmedBytes(Self.unconfirmedLimit)
    try set(CURLOPT_SUPPRESS_CONNECT_HEADERS, true)

    let hasOtherName = url.isSecure && !request.tls.serverName.isEmpty
    try set(CURLOPT_URL, hasOtherName ? url.with(host: request.tls.serverName).text : url.text)
    if hasOtherName { try connect(to: url.host, port: url.port) }
    try set(headerLines: HeaderLines.make(request, host: hasOtherName ? url.authority : nil))
    try setMethod(request)
    if let socket = request.unixSocket { try set(CURLOPT_UNIX_SOCKET_PATH, socket) }

    // An empty text turns off libcurl's own reading of the environment, which knows fewer variables.
    let proxy = environment.proxy(for: request, url: url)
    try set(CURLOPT_PROXY, proxy ?? "")
    try set(CURLOPT_NOPROXY, "")
    if url.isSecure {
      try set(CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_2TLS))
      // Streams last, so they share a connection from the start. Other requests rather open one than wait for it.
      try set(CURLOPT_PIPEWAIT, isStream)
      try apply(request.tls, environment)
    } else {
      try set(CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_1_1))
    }
    if proxy?.hasPrefix("https:") == true, let file = environment.certificateFile {
      try set(CURLOPT_PROXY_CAINFO, file)
      try set(CURLOPT_PROXY_CAPATH, nil)
    }
  }

  private func setMethod(_ request: OutboundRequest) throws(HTTPClientError) {
    guard !request.method.isEmpty, request.method.utf8.allSatisfy({ $0 > 0x40 && $0 < 0x5B || $0 == 0x2D }) else {
      throw HTTPClientError(.invalidRequest, "net/http: invalid method")
    }
    if let body = request.body ?? (Self.methodsWithBody.contains(request.method) ? [] : nil) {
      try set(body: body)
    } else {
      try set(request.method == "HEAD" ? CURLOPT_NOBODY : CURLOPT_HTTPGET, true)
    }
    try set(CURLOPT_CUSTOMREQUEST, request.method)
  }

  // MARK: TLS

  private func apply(_ tls: OutboundTLS, _ environment: ClientEnvironment) throws(HTTPClientError) {
    try set(CURLOPT_SSLVERSION, Int(CURL_SSLVERSION_TLSv1_2))
    // For the names in a certificate that is refused because it is for another server.
    try set(CURLOPT_CERTINFO, true)
    if tls.skipsVerification || tls.pinnedKey != nil {
      try set(CURLOPT_SSL_VERIFYPEER, false)
      try set(CURLOPT_SSL_VERIFYHOST, 0)
      if let digest = tls.pinnedKey {
        try set(CURLOPT_PINNEDPUBLICKEY, "sha256//" + Base64.encode(digest))
        // Some versions of libcurl would parse the system's certificates for each connection.
        try set(CURLOPT_CAINFO, nil)
        try set(CURLOPT_CAPATH, nil)
      }
    } else {
      try trust(TrustedAuthorities.pem(tls), environment)
    }
    guard let identity = try ClientIdentity.pem(tls) else { return }
    try identity.withBytes { (bytes) throws(HTTPClientError) in try set(CURLOPT_SSLCERT_BLOB, copying: bytes) }
    // An encrypted key is an error. Without a password, OpenSSL would ask for one at the terminal.
    try set(CURLOPT_KEYPASSWD, "")
    // A resumed session would also be one of the client that started it.
    try set(CURLOPT_SSL_SESSIONID_CACHE, false)
  }

  private func trust(_ authorities: String, _ environment: ClientEnvironment) throws(HTTPClientError) {
    if !authorities.isEmpty {
      try set(CURLOPT_CAINFO, nil)
      try set(CURLOPT_CAPATH, nil)
      try set(CURLOPT_CAINFO_BLOB, pem: authorities)
      return
    }
    if let file = environment.certificateFile { try set(CURLOPT_CAINFO, file) }
    if let folder = environment.certificateFolder {
      if environment.certificateFile == nil { try set(CURLOPT_CAINFO, nil) }
      try set(CURLOPT_CAPATH, folder)
    } else if let file = coffer_curl_text(pointer, CURLINFO_CAINFO), access(file, R_OK) == 0 {
      // libcurl keeps the parsed certificates only if there is no folder. Parsing takes some 20 ms.
      try set(CURLOPT_CAPATH, nil)
      try set(CURLOPT_CA_CACHE_TIMEOUT, 600)
    }
  }
}
