internal import AutoAuth
internal import Client
internal import HTTPServer
internal import JSONText
internal import Primitives
internal import WorkloadAccess

/// A request that ends leases or tokens.
enum RevokingRequest {
  case lease(String)
  /// `isOfTenant` if the path or the token shows that the server cannot have ignored the namespace.
  case leases(prefix: String, namespace: String, isOfTenant: Bool)
  case token(String)
  case accessor(String)

  init?(_ request: HTTPRequest, token: String, namespace: String) {
    guard request.method == "PUT" || request.method == "POST" else { return nil }
    let body = (try? JSONParser.parse(request.body)) ?? .null
    func value(_ name: String) -> String { body[name]?.stringValue ?? "" }
    // No namespace has one of these names, so the route begins at the first of them.
    let names = request.path.split(separator: "/", omittingEmptySubsequences: false)
    guard request.path.hasPrefix("/v1/"), let start = names.firstIndex(where: { $0 == "sys" || $0 == "auth" }) else {
      return nil
    }
    let path = "/v1/" + names[start...].joined(separator: "/")
    let namespace = NamespaceSpelling.prefix(namespace) + names[..<start].dropFirst(2).map { $0 + "/" }.joined()
    switch path {
    case "/v1/sys/leases/revoke", "/v1/sys/revoke": self = .lease(value("lease_id"))
    case "/v1/auth/token/revoke-self": self = .token(token)
    case "/v1/auth/token/revoke", "/v1/auth/token/revoke-orphan": self = .token(value("token"))
    case "/v1/auth/token/revoke-accessor": self = .accessor(value("accessor"))
    default:
      for prefix in ["/v1/sys/leases/revoke-prefix/", "/v1/sys/leases/revoke-force/", "/v1/sys/leases/revoke/"]
      where path.hasPrefix(prefix) {
        let isOfTenant = start > 2 || token.split(separator: ".").count == 3
        self = .leases(prefix: String(path.dropFirst(prefix.utf8.count)), namespace: namespace, isOfTenant: isOfTenant)
        return
      }
      return nil
    }
  }

  /// Lease IDs begin with their mount, and those of tenants end in `.ID`. Others can come from a server that ignores
  /// the header.
  private static func mayBe(_ entry: LeaseCache.Entry, in namespace: String, isOfTenant: Bool) -> Bool {
    let names = entry.lease.split(separator: "/")
    guard let mount = names.first, names.last?.contains(".") == true else { return !isOfTenant }
    let path = NamespaceSpelling.prefix(entry.namespace) + (entry.path.after(prefix: "/v1/") ?? "")
    return path.hasPrefix(namespace + mount + "/")
  }

  func covers(_ entry: LeaseCache.Entry) -> Bool {
    switch self {
    case .lease(let lease): !lease.isEmpty && entry.lease == lease
    case .leases(let prefix, let namespace, let isOfTenant):
      !entry.lease.isEmpty && entry.lease.hasPrefix(prefix)
        && (entry.lease == prefix || Self.mayBe(entry, in: namespace, isOfTenant: isOfTenant))
    case .token(let token): !token.isEmpty && (entry.token == token || entry.parent == token)
    case .accessor(let accessor): !accessor.isEmpty && entry.accessor == accessor
    }
  }
}

/// When the lease of a kept response is renewed, and when the response is dropped.
struct RenewalState: Sendable {
  private var schedule: RenewalSchedule
  private(set) var plan: RenewalSchedule.Plan
  private var ttl: TimeSpan

  init(ttl: TimeSpan, isRenewable: Bool, random: RandomSource, at now: Timestamp) {
    schedule = RenewalSchedule(random: random)
    self.ttl = ttl
    plan = schedule.plan(ttl: ttl, isRenewable: isRenewable, isNew: true, at: now)
  }

  mutating func renewed(ttl: TimeSpan, isRenewable: Bool, at now: Timestamp) {
    self.ttl = ttl
    plan = schedule.plan(ttl: ttl, isRenewable: isRenewable, isNew: false, at: now)
  }

  /// Nil if there is no time for another attempt.
  func retried(at now: Timestamp) -> RenewalState? {
    var copy = self
    guard let next = RenewalRetry.next(expiry: schedule.expiry ?? now, ttl: ttl, at: now) else { return nil }
    copy.plan = .renew(at: next)
    return copy
  }
}
