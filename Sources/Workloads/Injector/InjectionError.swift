internal import Primitives

/// Why a pod is refused, or a setting is invalid. `kubectl` and the events of the workload show the text.
package struct InjectionError: Error, Sendable, Equatable, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }

  static func invalid(_ name: String, _ text: String, _ expected: String) -> InjectionError {
    InjectionError("\(name): \"\(text)\" is not \(expected)")
  }
}
