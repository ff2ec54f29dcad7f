internal import EngineAPI
internal import GRPC
internal import JSONText
internal import PluginAPI
internal import Primitives
internal import Protobuf

/// Starts the database plugins of one mount, with a process for each connection.
final class PluginDatabases: ExternalDatabases {
  private struct Open {
    weak var supervisor: PluginSupervisor?
  }

  private let host: ProgramHost
  private let entry: PluginLookup
  private let surroundings: PluginSupervisor.Surroundings
  private let journal: RequestJournal
  /// Nil once the mount is closed.
  private let opened: Locked<[Open]?> = Locked([])

  init(_ host: ProgramHost, _ context: MountContext, entry: @escaping PluginLookup) {
    self.host = host
    self.entry = entry
    let log = host.log(of: context)
    surroundings = PluginSupervisor.Surroundings(
      calls: context.pluginCalls, withholdsWork: context.withholdsWork, log: log)
    journal = RequestJournal(context, log: log)
  }

  func version(of name: String, requested: String) -> String? { try? entry(name, requested).versionText }

  func initialize(_ settings: ExternalDatabaseSettings, verify: Bool) throws(ExternalDatabaseError) -> JSONObject {
    let connection: PluginConnection
    do throws(PluginFailure) { connection = try launch(settings, PluginConnection.Watcher()) } catch {
      throw ExternalDatabaseError(.notRunning, "cannot start the plugin: \(error)")
    }
    defer { connection.stop() }
    do { return try ProtobufMessage(initialize(connection, settings, verify: verify)).structure(1) } catch {
      throw ExternalDatabaseError(.reported, settings.redacted("\(error)"))
    }
  }

  func open(_ settings: ExternalDatabaseSettings) -> any ExternalDatabase {
    let check: PluginSupervisor.Check = { [self] () throws(PluginFailure) in try host.check(catalogEntry(of: settings))
    }
    let supervisor = PluginSupervisor(surroundings, check: check) { [self] watcher throws(PluginFailure) in
      let connection = try launch(settings, watcher)
      do throws(GRPCError) { _ = try initialize(connection, settings, verify: false) } catch {
        throw PluginFailure("its initialisation fails", detail: settings.redacted(error.description))
      }
      return connection
    }
    let isOpen = opened.withLock { opened in
      opened = opened.map { $0.filter { $0.supervisor != nil } + [Open(supervisor: supervisor)] }
      return opened != nil
    }
    if !isOpen { supervisor.close() }
    return PluginDatabase(supervisor, settings)
  }

  func beginCreation(path: String) throws -> any PluginOperation {
    let operation = try journal.begin(path)
    try operation.storeOrEnd()
    return operation
  }

  func problems() throws -> [EngineProblem] { try journal.problems() }

  func dismiss(_ problem: EngineProblem) throws -> Bool { try journal.dismiss(problem) }

  func close() { for open in opened.withLock({ $0.take() }) ?? [] { open.supervisor?.close() } }

  private func launch(
    _ settings: ExternalDatabaseSettings, _ watcher: PluginConnection.Watcher
  ) throws(PluginFailure) -> PluginConnection {
    try PluginConnection(catalogEntry(of: settings), host, watcher: watcher, callbacks: nil)
  }

  private func catalogEntry(of settings: ExternalDatabaseSettings) throws(PluginFailure) -> PluginEntry {
    do throws(EngineError) { return try entry(settings.plugin, settings.version) } catch {
      throw PluginFailure(error.description)
    }
  }

  private func initialize(
    _ connection: PluginConnection, _ settings: ExternalDatabaseSettings, verify: Bool
  ) throws(GRPCError) -> [UInt8] {
    let request = ProtobufWriter {
      $0.structure(1, settings.configuration)
      $0.bool(2, verify)
    }
    return try connection.call("/dbplugin.v5.Database/Initialize", request, atMost: surroundings.calls.limit)
  }
}

extension ExternalDatabaseSettings {
  /// A plugin's error without the connection's password, which a database's driver may have quoted.
  func redacted(_ text: String, and other: String = "") -> String {
    let secrets = [configuration["password"]?.stringValue ?? "", other].filter { !$0.isEmpty }
    return PluginFailure.shortened(secrets.reduce(text) { $0.replacing($1, with: "[password]") })
  }
}
