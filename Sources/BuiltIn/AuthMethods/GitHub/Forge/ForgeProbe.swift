internal import EngineAPI
internal import Primitives

extension GitHubMethod: ProbedEngine {
  func probe(_ system: String, now: Timestamp) throws -> ProbeResult {
    guard let configuration = try storedConfiguration.get() else { return .unused }
    // The mount has no token of its own. A forge that works refuses to name the user of a request without one.
    do throws(ForgeError) { _ = try forge(configuration).user(nil) } catch {
      if !error.isRefusal { return .fails(error.description) }
    }
    return .works
  }
}
