internal import Primitives

/// Why an object cannot be synced. The text names what is at fault, and never contains values of secrets.
package struct SyncFailure: Error, Sendable, Equatable, CustomStringConvertible {
  /// What failed, as in the message of the condition, which tools match. The event has the whole text.
  package enum Step: String, Sendable, Equatable {
    case reading = "could not get secret data from provider"
    case writing = "could not update secret"
    case deleting = "could not delete secret"
    /// The Secret belongs to another ExternalSecret.
    case owning = "target is owned by another ExternalSecret"
    /// The Secret belongs to an object of another kind.
    case adopting = "failed to take ownership of target secret"
  }

  package let step: Step
  package let description: String

  package init(_ step: Step, _ description: String) {
    self.step = step
    self.description = description
  }

  package init(_ description: String) { self.init(.reading, description) }
}
