internal import EngineAPI
internal import GRPC
internal import PluginAPI
internal import Primitives
internal import Protobuf
internal import StorageAPI

/// The plugin of one mount: how it is started, and what it has said about itself then.
final class PluginMount: Sendable {
  private struct Facts {
    var entry: PluginEntry?
    var paths: SpecialPaths?
    /// Set while `Initialize` has to be repeated.
    var initializationFailure: PluginFailure?
  }

  /// The special paths are stored, so that authorising a request neither waits for a start nor causes one.
  private static let pathsKey: String = "special-paths"

  let mountClass: MountClass
  let context: MountContext
  let log: PluginLog
  let journal: RequestJournal
  private let services: PluginServices
  private let host: ProgramHost
  private let facts: Locked<Facts> = Locked(Facts())

  init(mountClass: MountClass, context: MountContext, services: PluginServices, host: ProgramHost) {
    self.mountClass = mountClass
    self.context = context
    self.services = services
    self.host = host
    log = host.log(of: context)
    journal = RequestJournal(context, log: log)
  }

  /// The entry with which the plugin was started last. Nil if a start has failed since.
  var startedEntry: PluginEntry? { facts.withLock { $0.entry } }
  var initializationFailure: PluginFailure? { facts.withLock { $0.initializationFailure } }

  /// Those of the last start, on this node or another one.
  var paths: SpecialPaths {
    facts.withLock { $0.paths } ?? (try? context.storage.get(Self.pathsKey)).map { SpecialPaths(stored: $0.bytes) }
      ?? SpecialPaths()
  }

  /// Finds what would prevent the next start.
  func check() throws(PluginFailure) { try host.check(entry()) }

  private func entry() throws(PluginFailure) -> PluginEntry {
    do throws(EngineError) { return try services.entry() } catch { throw PluginFailure(error.description) }
  }

  func start(_ watcher: PluginConnection.Watcher) throws(PluginFailure) -> PluginConnection {
    facts.withLock { $0.entry = nil }
    let entry = try entry()
    let callbacks = HostCallbacks(
      storage: context.storage.view(services.dataFolder), journal: journal,
      system: SystemView(serverVersion: host.serverVersion, mount: (context, services)))
    let connection = try PluginConnection(entry, host, watcher: watcher) { method, request throws(GRPCStatus) in
      try callbacks.respond(to: method, request)
    }
    let limit = context.pluginCalls.limit
    try connection.setUp(uuid: services.uuid, options: context.settings().options, atMost: limit)
    try connection.checkType()
    let paths = try PluginConnection.step("it does not name its special paths") {
      try SpecialPaths(ProtobufMessage(connection.call("/pb.Backend/SpecialPaths")))
    }
    try PluginConnection.step("the server cannot store its special paths") {
      if paths != self.paths { try context.storage.put(Self.pathsKey, paths.stored) }
    }
    let ticket = context.pluginCalls.beginCall()
    // A plugin that cannot initialise still runs, or nobody could correct its configuration.
    initialize { try connection.call($0, atMost: limit) }
    ticket?.end()
    guard connection.isOpen else { throw initializationFailure ?? PluginFailure("it ended while it started") }
    facts.withLock { facts in
      facts.entry = entry
      facts.paths = paths
    }
    return connection
  }

  /// - Parameter call: calls a method that takes an empty request.
  func initialize(by call: (_ method: String) throws -> [UInt8]) {
    let reason = "its initialisation fails"
    var failure: PluginFailure?
    do throws(PluginFailure) {
      let error = try PluginConnection.step(reason) { try ProtobufMessage(call("/pb.Backend/Initialize")).message(1) }
      failure = error.map { PluginFailure(reason, detail: $0.text(2)) }
    } catch { failure = error }
    facts.withLock { [failure] in $0.initializationFailure = failure }
  }
}
