package import HTTPClientAPI
package import JSONText
package import Primitives
package import SecretMemory

/// The settings of a mount that `tune` changes.
package struct MountSettings: Sendable, Equatable {
  /// Effective values: the system's if the mount has none.
  package var defaultTTL: TimeSpan
  package var maxTTL: TimeSpan
  /// The default TTL as configured, even if it exceeds the maximum.
  package var uncappedDefaultTTL: TimeSpan
  package var options: StringMap<String>
  /// The response headers that an engine may set for its clients, in lower case. The kernel does not check them,
  /// because some engines need headers that no operator has to allow.
  package var allowedResponseHeaders: StringSet
  /// Selects the entry of a plugin in the catalog.
  package var pluginVersion: String = ""

  package init(
    defaultTTL: TimeSpan, maxTTL: TimeSpan, options: StringMap<String>, allowedResponseHeaders: StringSet = []
  ) {
    self.defaultTTL = min(defaultTTL, maxTTL)
    uncappedDefaultTTL = defaultTTL
    self.maxTTL = maxTTL
    self.options = options
    self.allowedResponseHeaders = allowedResponseHeaders
  }
}

/// The services and settings that the kernel passes to the engine of one mount.
package struct MountContext: Sendable {
  /// The current path, for example `secret/` or `auth/userpass/`. A mount can move.
  package let path: @Sendable () -> String
  /// URLs need it before `path`, unless their client sends the namespace as a header.
  package let namespacePath: NamespacePath
  package let accessor: String
  package let uuid: String
  package let type: String
  /// This mount's part of the storage, encrypted by the barrier.
  package let storage: StorageView
  package let clock: WallClock
  package let random: RandomSource
  package let settings: @Sendable () -> MountSettings
  package let log: @Sendable (_ message: StaticString, _ details: StringMap<String>) -> Void
  /// Schedules a call of `Engine.work` at that time. An earlier scheduled call stays.
  package let requestWork: @Sendable (_ at: Timestamp) -> Void
  /// Generates a password with the named password policy.
  /// - Throws: `EngineError` if the policy does not exist or cannot generate a password.
  package let password: @Sendable (_ policy: String) throws -> SecretBytes
  /// What the mount may use and call. Each client of another system requires it.
  package let access: OutboundAccess
  /// Reaches other systems, as far as `access` permits.
  package let http: any HTTPClient
  /// Where a `ProbedEngine` reports the results of its calls of other systems.
  package let probes: ProbeRequests
  /// Tells clients that subscribe to events about a change that background work has committed. Requests return theirs
  /// with their reply.
  package let report: @Sendable (ChangeEvent) -> Void
  /// True if another process may still be working on requests for the same data: a former leader that stands still, for
  /// example. Then, unfinished work is not abandoned work.
  package var hasOtherNodes: @Sendable () -> Bool = { false }
  /// True while the mount is being removed, so that unfinished work has no later chance.
  package var isLeaving: @Sendable () -> Bool = { false }
  /// The `internalData` of the leases below a folder of the mount. It reads each of them.
  package var leaseData: @Sendable (_ folder: String) throws -> [JSONObject] = { _ in [] }
  /// Nil if the data has never been restored. It also changes when the server is paused or resumed, because another
  /// server may have changed passwords then.
  package var lastRestore: @Sendable () -> LastRestore? = { nil }
  /// True while another server of this cluster may be the one that manages other systems. A check must change nothing
  /// there then.
  package var withholdsWork: @Sendable () -> Bool = { false }
  /// True once another server of this cluster is known to be that one.
  package var isPaused: @Sendable () -> Bool = { false }
  /// While this is true, `work` begins no clean-up and no scheduled rotation. It still finishes interrupted rotations.
  package var delaysTimedWork: @Sendable () -> Bool = { false }
  /// Whether the engine tries its stored credentials once a day, and its systems once an hour.
  package var verifiesCredentials: Bool = false
  /// True in the copy of a snapshot, which must reach no other system. `http` already refuses all requests then.
  package var isOffline: Bool = false
  /// For an engine with `databasePlugins`. Nil where no plugins run, such as below the root namespace.
  package var databases: (any ExternalDatabases)?
  package var pluginCalls: PluginCalls = PluginCalls()

  package init(
    path: @escaping @Sendable () -> String, accessor: String, uuid: String, type: String, storage: StorageView,
    clock: WallClock,
    random: RandomSource, settings: @escaping @Sendable () -> MountSettings,
    log: @escaping @Sendable (_ message: StaticString, _ details: StringMap<String>) -> Void,
    requestWork: @escaping @Sendable (_ at: Timestamp) -> Void = { _ in },
    requestCheck: @escaping @Sendable (_ at: Timestamp) -> Void = { _ in },
    password: @escaping @Sendable (_ policy: String) throws -> SecretBytes = {
      throw EngineError.invalid("there is no password policy \"\($0)\"")
    },
    http: any HTTPClient = UnavailableHTTPClient(), report: @escaping @Sendable (ChangeEvent) -> Void = { _ in },
    namespacePath: NamespacePath = .root, access: OutboundAccess = .tenant(AllowedNetworks([]))
  ) {
    self.path = path
    self.accessor = accessor
    self.uuid = uuid
    self.type = type
    self.storage = storage
    self.clock = clock
    self.random = random
    self.settings = settings
    self.log = log
    self.requestWork = requestWork
    self.password = password
    self.namespacePath = namespacePath
    self.access = access
    probes = ProbeRequests(clock: clock, requestCheck: requestCheck)
    self.http = ProbingHTTPClient(http: http.limited(to: access), probes: probes)
    self.report = report
  }
}
