internal import Primitives

/// The two operators whose resources Coffer serves.
package enum ResourceFamily: String, Sendable, CaseIterable {
  /// The Vault Secrets Operator.
  case vso
  /// The External Secrets Operator.
  case eso

  /// The API group of the family's resources. The generators of `eso` have a group of their own.
  package var group: String {
    switch self {
    case .vso: "secrets.hashicorp.com"
    case .eso: "external-secrets.io"
    }
  }

  /// The original operator's name, as its pods have it in the label `app.kubernetes.io/name`.
  package var operatorName: String {
    switch self {
    case .vso: "vault-secrets-operator"
    case .eso: "external-secrets"
    }
  }

  /// The original operator's name in messages.
  package var title: String { self == .vso ? "the Vault Secrets Operator" : "the External Secrets Operator" }

  /// The family's CRDs, including those of kinds that Coffer does not serve.
  package var definitions: [ResourceDefinition] {
    switch self {
    case .vso: VaultSecretsDefinitions.all
    case .eso: ExternalSecretsDefinitions.all + GeneratorDefinitions.all
    }
  }
}
