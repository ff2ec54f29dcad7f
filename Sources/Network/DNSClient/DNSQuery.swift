internal import CAres
internal import Glibc
internal import Primitives

/// One question to name servers. It has a channel of c-ares for itself, and so a random port and no cache.
final class DNSQuery {
  private let type: ares_dns_rec_type_t
  private var channel: OpaquePointer?
  private var sockets: [pollfd] = []
  private var result: Result<[DNSRecord], DNSFailure>?

  init(_ type: ares_dns_rec_type_t) { self.type = type }

  /// Blocks the thread until a server has responded, or all attempts have failed.
  func ask(_ name: String, of resolver: DNSResolver) throws(DNSFailure) -> [DNSRecord] {
    defer { ares_destroy(channel) }
    try open(for: resolver)
    ares_query_dnsrec(
      channel, name, ARES_CLASS_IN, type,
      { query, status, _, response in DNSQuery.from(query)?.finish(status, response) },
      Unmanaged.passUnretained(self).toOpaque(), nil)
    while true {
      if let result { return try result.get() }
      var time = timeval()
      guard ares_timeout(channel, nil, &time) != nil else { throw .unreachable }
      var polled = sockets
      poll(&polled, nfds_t(polled.count), Int32(clamping: time.tv_sec * 1000 + time.tv_usec / 1000 + 1))
      let ready = polled.first { $0.revents != 0 }
      func descriptor(if events: Int32) -> Int32 {
        ready.flatMap { Int32($0.revents) & events == 0 ? nil : $0.fd } ?? -1
      }
      // This also handles the timeouts.
      ares_process_fd(channel, descriptor(if: POLLIN | POLLERR | POLLHUP), descriptor(if: POLLOUT))
    }
  }

  /// Sets each option that the machine's files or variables could otherwise change.
  private func open(for resolver: DNSResolver) throws(DNSFailure) {
    var options = ares_options()
    options.flags = ARES_FLAG_NOSEARCH | ARES_FLAG_NOALIASES
    options.timeout = Int32(clamping: resolver.attemptLimit.nanoseconds / 1_000_000)
    options.maxtimeout = options.timeout
    options.tries = Int32(clamping: resolver.attempts)
    options.sock_state_cb = { query, socket, reads, writes in
      DNSQuery.from(query)?.watch(socket, for: (reads == 0 ? 0 : POLLIN) | (writes == 0 ? 0 : POLLOUT))
    }
    options.sock_state_cb_data = Unmanaged.passUnretained(self).toOpaque()
    let given =
      ARES_OPT_FLAGS | ARES_OPT_TIMEOUTMS | ARES_OPT_MAXTIMEOUTMS | ARES_OPT_TRIES | ARES_OPT_NOROTATE
      | ARES_OPT_SOCK_STATE_CB
    let servers = resolver.servers.map(\.description).joined(separator: ",")
    guard !servers.isEmpty, ares_init_options(&channel, &options, given) == ARES_SUCCESS.rawValue,
      ares_set_servers_ports_csv(channel, servers) == ARES_SUCCESS.rawValue
    else { throw .unreachable }
  }

  private static func from(_ pointer: UnsafeMutableRawPointer?) -> DNSQuery? {
    pointer.map { Unmanaged.fromOpaque($0).takeUnretainedValue() }
  }

  private func watch(_ socket: Int32, for events: Int32) {
    sockets.removeAll { $0.fd == socket }
    if events != 0 { sockets.append(pollfd(fd: socket, events: Int16(events), revents: 0)) }
  }

  private func finish(_ status: ares_status_t, _ response: OpaquePointer?) {
    result =
      switch status {
      case ARES_SUCCESS: .success(records(in: response))
      case ARES_ENODATA: .failure(.noRecords)
      case ARES_ENOTFOUND: .failure(.noSuchName)
      case ARES_EBADNAME: .failure(.invalidName)
      case ARES_ETIMEOUT: .failure(.timeout)
      case ARES_EBADRESP: .failure(.malformedResponse)
      case ARES_EFORMERR: .failure(.refused(1))
      case ARES_ESERVFAIL: .failure(.refused(2))
      case ARES_ENOTIMP: .failure(.refused(4))
      case ARES_EREFUSED: .failure(.refused(5))
      default: .failure(.unreachable)
      }
  }

  private func records(in response: OpaquePointer?) -> [DNSRecord] {
    (0..<ares_dns_record_rr_cnt(response, ARES_SECTION_ANSWER)).compactMap { index in
      ares_dns_record_rr_get_const(response, ARES_SECTION_ANSWER, index).flatMap { DNSRecord($0, of: type) }
    }
  }
}
