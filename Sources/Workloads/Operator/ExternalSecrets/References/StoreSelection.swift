internal import KubernetesClient
internal import Primitives

/// Which stores this operator serves. The others, and all that refers to them, belong to another operator.
package struct StoreSelection: Sendable {
  /// The value of `spec.controller` that always means this operator.
  private static let name = "coffer"

  /// Whether an External Secrets Operator runs, too. It serves all stores that name no controller. The result can
  /// change: all objects then need another attempt.
  private let onlyNamed: @Sendable () -> Bool
  let identity: OwnIdentity

  package init(identity: OwnIdentity = OwnIdentity(), onlyNamed: @escaping @Sendable () -> Bool = { false }) {
    self.identity = identity
    self.onlyNamed = onlyNamed
  }

  /// Whether the class is that of another operator in any case.
  static func isForeign(controller: String) -> Bool { !["", "default", name].contains(controller) }

  func serves(_ store: KubernetesObject) -> Bool {
    store.spec.object("provider")?.vaultProvider != nil && serves(controller: store.spec.text("controller") ?? "")
  }

  func serves(controller: String) -> Bool {
    // "default" is the class of an External Secrets Operator without settings.
    controller == Self.name || (!onlyNamed() && (controller.isEmpty || controller == "default"))
  }
}
