internal import Primitives

/// Chooses the events of a subscription.
package protocol EventSelector: Sendable {
  /// A first check of whether an event may belong to the subscription. It must be fast, because the request that caused
  /// the event waits for it.
  func mayMatch(_ event: Event) -> Bool
  /// Makes the final decision on whether the subscriber gets an event that passed the quick check `mayMatch`.
  func accepts(_ event: Event) -> Bool
  /// Whether the subscription includes events of the given type and namespace. The server uses this to find out whether
  /// any client would learn of a problem that such events report.
  func includes(type: String, in namespace: String) -> Bool
}
