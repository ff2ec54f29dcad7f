internal import EngineAPI
import HTTPClientAPI
import Primitives
import SecretMemory
import StorageAPI

/// The services of the node from which a `MountContext` is created.
struct EngineDependencies: Sendable {
  let namespaceID: NamespaceID
  let namespacePath: NamespacePath
  let store: any LogicalStore
  let clock: WallClock
  let random: RandomSource
  let systemDefaultTTL: TimeSpan
  let systemMaxTTL: TimeSpan
  let log: @Sendable (_ mount: String, _ message: StaticString, _ details: StringMap<String>) -> Void
  let password: @Sendable (_ policy: String) throws -> SecretBytes
  let work: MountWork
  let checks: MountWork
  let access: OutboundAccess
  let http: any HTTPClient
  let report: @Sendable (ChangeEvent, MountEntry) -> Void
  let hasOtherNodes: @Sendable () -> Bool
  var lastRestore: @Sendable () -> LastRestore? = { nil }
  var withholdsWork: @Sendable () -> Bool = { false }
  var isPaused: @Sendable () -> Bool = { false }
  var delaysTimedWork: @Sendable () -> Bool = { false }
  var verifiesCredentials: Bool = false
  var isOffline: Bool = false
  var pluginCalls: PluginCalls = PluginCalls()
  /// Called after a mount was added, changed, moved or removed.
  var mountsChanged: @Sendable () -> Void = {}
}
