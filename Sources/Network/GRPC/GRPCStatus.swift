internal import Primitives

/// The status with which a server ends a call that has failed.
package struct GRPCStatus: Error, Sendable, Equatable {
  package struct Code: RawRepresentable, Sendable, Equatable {
    package let rawValue: Int
    package init(rawValue: Int) { self.rawValue = rawValue }

    package static let unknown: Code = .init(rawValue: 2)
    package static let invalidArgument: Code = .init(rawValue: 3)
    package static let notFound: Code = .init(rawValue: 5)
    package static let resourceExhausted: Code = .init(rawValue: 8)
    package static let unimplemented: Code = .init(rawValue: 12)
    package static let `internal`: Code = .init(rawValue: 13)
    package static let unavailable: Code = .init(rawValue: 14)
  }

  package let code: Code
  package let message: String

  package init(_ code: Code, _ message: String) {
    self.code = code
    self.message = message
  }
}
