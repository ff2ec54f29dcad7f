internal import Primitives

/// Why a resource needs another credential. Events name it by its raw value.
package enum SyncReason: String, Sendable {
  case initialSync = "InitialSync"
  case resourceUpdated = "ResourceUpdated"
  /// A SecretTransformation that the resource names was edited.
  case transformationChanged = "TransformationChanged"
  case forceSync = "ForceSync"
  /// Somebody has edited or deleted the Secret.
  case drift = "SecretDataDrift"
  /// Only the time has come.
  case due = "InRenewalWindow"
  case secretChanged = "SecretChanged"
  /// The credential ends with a login that the operator does not have.
  case otherLogin = "VaultClientConfigChanged"
  case tokenRotated = "VaultTokenRotated"
  case leaseEnded = "LeaseEnded"
  case certificateRevoked = "CertificateRevoked"
  case certificateNotYetValid = "CertificateNotYetValid"
  case issuerDeleted = "IssuerDeleted"
}
