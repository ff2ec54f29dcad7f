internal import Primitives

/// Names that the webhook and its installation have to agree about.
package enum FixedNames {
  /// For all objects of the installation, and for the lease of the leader.
  package static let installation = "coffer-injector"
  /// The Secret from which all replicas take their certificates.
  package static let certificates = "coffer-injector-certificates"

  package static let podPath = "/mutate"
  /// Workloads have a path of their own, because the webhook never refuses them.
  package static let workloadPath = "/workloads"
  package static let readinessPath = "/health/ready"
  package static let livenessPath = "/health/live"
}
