internal import Primitives

/// Why a plugin's program cannot be started. The description is for operators, and names the remedy.
package struct PluginStartError: Error, Sendable, Equatable, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }
}
