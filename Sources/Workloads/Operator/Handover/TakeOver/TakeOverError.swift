internal import KubernetesClient
internal import Primitives

/// Why a step of a handover was not possible.
package struct TakeOverError: Error, Sendable, Equatable, CustomStringConvertible {
  package let description: String

  init(_ description: String) { self.description = description }
}

/// Runs requests to the API server, and passes their error on.
func reading<Result>(_ body: () throws(KubernetesError) -> Result) throws(TakeOverError) -> Result {
  do throws(KubernetesError) { return try body() } catch { throw TakeOverError(error.description) }
}
