internal import EngineAPI
internal import Primitives
internal import SealAPI

extension Node {
  /// Finds mistakes in the configuration of the seals that time cannot correct. Call this before the node accepts
  /// requests.
  ///
  /// On a node without data, each seal is tried, so that mistakes appear before there is anything to protect. A seal
  /// that is only unreachable is no mistake.
  /// - Throws: `EngineError` if the stored root key cannot be unwrapped with this configuration, `SealError` if no seal
  ///   is usable.
  package func checkSealsAtStart() throws {
    let seals = composition.seals
    if let stored = try sealConfiguration()?.value {
      if seals.differ(from: stored) { try checkMigration(from: stored) }
      return
    }
    var refusals: [SealError] = []
    for named in seals.automatic {
      do throws(SealError) { try named.seal.check() } catch {
        log.error("a seal cannot be used", [("seal", named.name), ("error", "\(error)")])
        if case .refused = error { refusals.append(error) }
      }
    }
    if let first = refusals.first, refusals.count == seals.automatic.count { throw first }
  }
}
