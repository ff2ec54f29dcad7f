internal import Glibc
internal import HTTPClientAPI
internal import Primitives
internal import SocketStream

/// Looks up the hosts for which libcurl ran out of time. The system waits five seconds for each silent name server,
/// which is more than many requests may take to connect. These lookups have a limit of their own, and their results are
/// kept for a while.
final class SlowLookups: Sendable {
  private struct Host {
    /// Nil while the lookup runs.
    var outcome: Result<[String], HTTPClientError>?
    /// Monotonic nanoseconds.
    var keptUntil: UInt64 = 0
    var isSlow = true
  }

  private static let limit = TimeSpan.seconds(30)
  private static let pollInterval = TimeSpan.milliseconds(500)
  private static let keptNanoseconds: UInt64 = 60_000_000_000
  /// A lookup that takes less is left to libcurl again.
  private static let quickNanoseconds: UInt64 = 200_000_000
  /// Clients can choose some hosts, and each lookup needs a thread.
  private static let maximumHosts = 64

  private let hosts = ConditionLocked<StringMap<Host>>([:])

  func isSlow(_ host: String) -> Bool { hosts.withLock { $0[host]?.isSlow ?? false } }

  /// The addresses did not work, so the next request looks them up again.
  func forgetAddresses(of host: String) { hosts.withLock { $0[host]?.keptUntil = 0 } }

  /// IPv6 addresses have brackets.
  func addresses(of host: String, isObsolete: (() -> Bool)?) throws(HTTPClientError) -> [String] {
    begin(host)
    for _ in 0..<Self.limit.nanoseconds / Self.pollInterval.nanoseconds {
      let outcome = hosts.wait(atMost: Self.pollInterval) { hosts -> Result<[String], HTTPClientError>? in
        guard let known = hosts[host] else { return .failure(Self.timeout(host)) }
        return known.outcome
      }
      if let outcome { return try outcome.get() }
      if isObsolete?() == true { throw HTTPClientError(.interrupted, "the response is no longer needed") }
    }
    throw Self.timeout(host)
  }

  private func begin(_ host: String) {
    let began = WallClock.monotonicNanoseconds()
    let isNeeded = hosts.withLock { hosts in
      if let known = hosts[host] {
        if known.outcome == nil || began < known.keptUntil { return false }
      } else if hosts.count >= Self.maximumHosts {
        hosts = hosts.filter { $0.value.outcome == nil || began < $0.value.keptUntil }
        if hosts.count >= Self.maximumHosts { return false }
      }
      hosts[host] = Host()
      return true
    }
    guard isNeeded else { return }
    let thread = BackgroundThread { [hosts] in
      let outcome = Self.lookUp(host)
      let now = WallClock.monotonicNanoseconds()
      let isSlow = now &- began > Self.quickNanoseconds
      let isKept = isSlow && (try? outcome.get()) != nil
      hosts.update {
        $0[host] = Host(outcome: outcome, keptUntil: isKept ? now &+ Self.keptNanoseconds : 0, isSlow: isSlow)
      }
    }
    if let thread { thread.detach() } else { hosts.update { $0[host] = nil } }
  }

  private static func timeout(_ host: String) -> HTTPClientError {
    HTTPClientError(.timeout, "dial tcp: lookup \(host): i/o timeout", mayHaveArrived: false)
  }

  private static func lookUp(_ host: String) -> Result<[String], HTTPClientError> {
    var found: [String] = []
    do throws(SocketError) {
      for address in try NameLookup.addresses(of: host) {
        if let text = address.host { found.append(address.family == AF_INET6 ? "[\(text)]" : text) }
      }
    } catch {
      if error.kind == .timeout { return .failure(timeout(host)) }
    }
    if found.isEmpty { return .failure(HTTPClientError(.unreachable, "dial tcp: lookup \(host): no such host")) }
    return .success(found)
  }
}
