import ExternalSecrets
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import Testing

@Suite struct StoreSelectionTests {
  /// Whether the reconciler does anything for a store with this controller.
  private func serves(_ controller: JSONValue?, isOtherRunning: Bool) -> Bool {
    var store = KubernetesObject(.secretStore, ObjectName(namespace: "shop", name: "vault"))
    var spec: JSONObject = [
      "provider": ["vault": ["server": "https://vault", "auth": ["tokenSecretRef": ["name": "a"]]]]
    ]
    spec["controller"] = controller
    store["spec"] = .object(spec)
    var hasActed = false
    let attempt = Attempt(now: Timestamp(seconds: 0), cache: { _ in nil }, search: { _, _ in [] })
    let reconciler = StoreReconciler(isCluster: false, StoreSelection { isOtherRunning })
    _ = attempt.run { attempt throws(Interruption) in
      try reconciler.reconcile(store, attempt)
    } perform: { _ in
      hasActed = true
      return .object(nil)
    }
    return hasActed
  }

  @Test func exactlyOneOperatorServesAStore() {
    #expect(serves(nil, isOtherRunning: false))
    #expect(!serves(nil, isOtherRunning: true))
    #expect(serves("coffer", isOtherRunning: true))
    #expect(!serves("team-b", isOtherRunning: false))
  }
}
