internal import Primitives

/// Why a run has not done its work. The texts are stored on the server, so they never contain a credential.
package enum RotationError: Error, Equatable, CustomStringConvertible {
  /// Another run has the journal's lock.
  case busy
  /// The vendor has given no usable new value.
  case noValue(String)
  /// A check or a change has failed, or a rule forbids the next step.
  case failed(String)
  /// The secret or its journal cannot be read or written.
  case store(String)

  /// Precedes the list of stale objects.
  static let unfinished: String = "The rotation is not finished."

  package var description: String {
    switch self {
    case .busy: "Another run is rotating this secret, so this one has changed nothing"
    case .noValue(let text), .failed(let text), .store(let text): text
    }
  }
}
