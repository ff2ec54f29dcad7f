internal import EngineAPI
internal import Primitives

/// Shares a resource of the node, so that a tenant whose systems hang cannot stop the others. A top-level namespace and
/// its descendants get at most half of it, and all tenants together three quarters. The root is not counted.
final class TenantSlots: Sendable {
  private struct Usage {
    var total: Int = 0
    var byTenant: StringMap<Int> = [:]
  }

  private let perTenant: Int
  private let forAllTenants: Int
  private let usage: Locked<Usage> = Locked(Usage())

  init(capacity: Int) {
    perTenant = max(1, capacity / 2)
    forAllTenants = max(1, capacity * 3 / 4)
  }

  /// - Parameter refusal: runs instead of `body` if the tenant has no slot left.
  func occupy<Value>(
    for namespace: NamespacePath, _ body: () throws -> Value, otherwise refusal: () throws -> Value
  ) rethrows -> Value {
    guard !namespace.isRoot, let tenant = namespace.names.first else { return try body() }
    guard take(for: tenant) else { return try refusal() }
    defer { release(for: tenant) }
    return try body()
  }

  private func take(for tenant: String) -> Bool {
    usage.withLock { usage in
      let used = usage.byTenant[tenant] ?? 0
      guard used < perTenant, usage.total < forAllTenants else { return false }
      usage.byTenant[tenant] = used + 1
      usage.total += 1
      return true
    }
  }

  private func release(for tenant: String) {
    usage.withLock { usage in
      let left = (usage.byTenant[tenant] ?? 1) - 1
      usage.byTenant[tenant] = left > 0 ? left : nil
      usage.total -= 1
    }
  }
}

extension ActiveState {
  /// Runs a part of a request that can wait for another system.
  /// - Throws: 503 if the tenant has used up its share of such requests.
  package func withOutboundSlot<Value>(in namespace: Namespace, _ body: () throws -> Value) throws -> Value {
    try outboundSlots.occupy(for: namespace.path, body, otherwise: { throw EngineError.tooManyWaiting })
  }
}
