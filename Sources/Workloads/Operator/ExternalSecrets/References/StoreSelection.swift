internal import JSONText
internal import KubernetesClient
internal import Primitives

/// Which stores a resource that this operator serves may use.
package struct StoreSelection: Sendable {
  /// Whether an External Secrets Operator runs, too. It serves all stores that name no controller.
  private let onlyNamed: @Sendable () -> Bool
  let identity: OwnIdentity
  package var ownServer: OwnServer?

  package init(identity: OwnIdentity = OwnIdentity(), onlyNamed: @escaping @Sendable () -> Bool = { false }) {
    self.identity = identity
    self.onlyNamed = onlyNamed
  }

  func serves(_ store: KubernetesObject) -> Bool {
    let controller = ControllerClass(ofStore: store)
    return controller == .coffer || (controller == .unnamed && !onlyNamed())
  }
}
