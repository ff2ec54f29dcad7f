internal import JSONText
internal import KubernetesClient
internal import Primitives

/// Which stores a resource that this operator serves may use.
package struct StoreSelection: Sendable {
  /// Whether an External Secrets Operator runs, too.
  private let onlyNamed: @Sendable () -> Bool
  let identity: OwnIdentity
  package var ownServer: OwnServer?

  package init(identity: OwnIdentity = OwnIdentity(), onlyNamed: @escaping @Sendable () -> Bool = { false }) {
    self.identity = identity
    self.onlyNamed = onlyNamed
  }

  /// - Parameter namesCoffer: whether a store of the PushSecret names Coffer. The External Secrets Operator then still
  ///   pushes to those that name no controller.
  func serves(_ store: KubernetesObject, namesCoffer: Bool) -> Bool {
    let controller = ControllerClass(ofStore: store)
    return controller == .coffer || (controller == .unnamed && !(namesCoffer && onlyNamed()))
  }
}
