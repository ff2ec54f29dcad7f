internal import Primitives
package import StorageAPI

extension StoreError {
  /// The message for operators.
  package var text: String {
    switch self {
    case .full: "the disk is full"
    case .unavailable(let text), .damaged(let text), .outcomeUnknown(let text): text
    case .conflict: "another request changed the same keys"
    case .tooLarge: "a key or value is too large"
    }
  }
}
