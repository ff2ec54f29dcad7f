internal import Primitives

/// Why bytes cannot be read as a protobuf message.
package enum ProtobufError: Error, Sendable, Equatable, CustomStringConvertible {
  case malformed
  /// The fields would take far more memory than their bytes.
  case tooManyFields

  package var description: String {
    switch self {
    case .malformed: "the data is damaged: a record cannot be read"
    case .tooManyFields: "the data is damaged: a record has too many fields"
    }
  }
}
