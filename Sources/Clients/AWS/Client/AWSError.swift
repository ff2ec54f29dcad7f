internal import Primitives

/// Why a request to AWS failed. Messages are for operators and contain no secrets.
package struct AWSError: Error, Sendable, Equatable, CustomStringConvertible {
  package enum Kind: Sendable, Equatable {
    /// Not reachable, overloaded, or with an error of its own: the same request can succeed later.
    case unavailable
    /// The service responded that it refuses the request.
    case refused
  }

  package let kind: Kind
  /// The service's name for the error, such as `AccessDeniedException`. Empty if it gave none.
  package let code: String
  package let description: String

  package init(_ kind: Kind, code: String = "", _ description: String) {
    self.kind = kind
    self.code = code
    self.description = description
  }
}
