package import KubernetesClient
internal import Primitives

/// A kind of custom resource that the operator serves.
///
/// `all` is the only list of these kinds. The operator's watches and rights, its rules about who writes a Secret, and
/// the commands select from it by traits, so that none of them can miss a new kind.
package struct ResourceKind: Sendable {
  package struct Traits: OptionSet, Sendable {
    package let rawValue: Int

    package init(rawValue: Int) { self.rawValue = rawValue }

    /// The operator watches objects of this kind, and has the right to change them.
    package static let watched: Traits = Traits(rawValue: 1 << 0)
    /// Objects of this kind have the condition `Ready`, which `coffer kubernetes status` shows.
    package static let reportsReady: Traits = Traits(rawValue: 1 << 1)
    /// Objects of this kind write a Secret, so `SecretClaims` keeps two of them from writing the same one.
    package static let writesSecret: Traits = Traits(rawValue: 1 << 2)
    /// The Secret can have the last copy of a value, so the operator freezes it if the server has lost data.
    package static let freezesSecret: Traits = Traits(rawValue: 1 << 3)
    /// Objects of this kind can have a finalizer that `coffer kubernetes remove-finalizers` removes.
    package static let hasFinalizer: Traits = Traits(rawValue: 1 << 4)
    /// A store of the External Secrets Operator, which `coffer kubernetes take-over` assigns to Coffer.
    package static let store: Traits = Traits(rawValue: 1 << 5)
    /// A generator, which the operator only reads when another object refers to it.
    package static let generator: Traits = Traits(rawValue: 1 << 6)
    /// The operator creates objects of this kind in each namespace that a cluster-wide object selects.
    package static let fannedOut: Traits = Traits(rawValue: 1 << 7)
    /// `coffer kubernetes check` validates the `spec` against the schema.
    package static let schemaChecked: Traits = Traits(rawValue: 1 << 8)
    /// `coffer kubernetes check` cannot tell what objects of this kind need, and reports them as skipped.
    package static let unchecked: Traits = Traits(rawValue: 1 << 9)

    /// Objects of this kind can have a finalizer of the original operator, which Coffer releases but never adds.
    package static let inheritsFinalizer: Traits = Traits(rawValue: 1 << 10)

    fileprivate static let reconciled: Traits = [.watched, .reportsReady]
  }

  package let type: ResourceType
  package let family: ResourceFamily
  package let traits: Traits

  /// In the order in which commands list them.
  package static let all: [ResourceKind] = [
    ResourceKind(.vaultConnection, .vso, [.reconciled, .hasFinalizer]),
    ResourceKind(.vaultAuth, .vso, [.reconciled, .hasFinalizer]),
    ResourceKind(.vaultAuthGlobal, .vso, [.watched, .hasFinalizer]),
    ResourceKind(.secretTransformation, .vso, [.reconciled, .hasFinalizer, .schemaChecked]),
    ResourceKind(
      .vaultStaticSecret, .vso, [.reconciled, .hasFinalizer, .schemaChecked, .writesSecret, .freezesSecret]),
    ResourceKind(
      .vaultDynamicSecret, .vso, [.reconciled, .hasFinalizer, .schemaChecked, .writesSecret, .freezesSecret]),
    ResourceKind(.vaultPKISecret, .vso, [.reconciled, .hasFinalizer, .schemaChecked, .writesSecret]),

    ResourceKind(.secretStore, .eso, [.reconciled, .store, .inheritsFinalizer]),
    ResourceKind(.clusterSecretStore, .eso, [.reconciled, .store, .inheritsFinalizer]),
    ResourceKind(.externalSecret, .eso, [.reconciled, .hasFinalizer, .fannedOut, .writesSecret, .freezesSecret]),
    ResourceKind(.clusterExternalSecret, .eso, [.reconciled, .unchecked, .inheritsFinalizer]),
    ResourceKind(.pushSecret, .eso, [.reconciled, .hasFinalizer, .fannedOut, .unchecked]),
    ResourceKind(.clusterPushSecret, .eso, [.reconciled, .unchecked]),
    ResourceKind(.passwordGenerator, .eso, .generator),
    ResourceKind(.uuidGenerator, .eso, .generator),
    ResourceKind(.dynamicSecretGenerator, .eso, .generator),
    ResourceKind(.clusterGenerator, .eso, .generator),
  ]

  private init(_ type: ResourceType, _ family: ResourceFamily, _ traits: Traits) {
    self.type = type
    self.family = family
    self.traits = traits
  }

  /// The types of the kinds that have all of these traits.
  /// - Parameter family: nil for both families.
  package static func types(_ traits: Traits = [], of family: ResourceFamily? = nil) -> [ResourceType] {
    all.filter { $0.traits.isSuperset(of: traits) && $0.family == family ?? $0.family }.map(\.type)
  }
}
