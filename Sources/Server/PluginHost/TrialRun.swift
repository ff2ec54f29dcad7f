internal import GRPC
internal import PluginAPI
internal import Primitives

/// Runs a program once for its registration.
enum TrialRun {
  static func inspect(_ entry: PluginEntry, _ host: ProgramHost) throws(PluginFailure) -> PluginInspection {
    var inspection = PluginInspection()
    if entry.type == .database {
      let connection = try PluginConnection(entry, host, watcher: PluginConnection.Watcher(), callbacks: nil)
      defer { connection.stop() }
      inspection.version = connection.reportedVersion()
      return inspection
    }
    let callbacks = HostCallbacks(storage: nil, system: SystemView(serverVersion: host.serverVersion, mount: nil))
    let connection = try PluginConnection(entry, host, watcher: PluginConnection.Watcher()) {
      method, request throws(GRPCStatus) in try callbacks.respond(to: method, request)
    }
    defer { connection.stop() }
    do throws(PluginFailure) {
      try connection.setUp(uuid: host.random.uuid(), options: [:])
      inspection.version = connection.reportedVersion()
      try connection.checkType()
    } catch {
      guard connection.isOpen else { throw error }
      // Some plugins work only with the options of a mount.
      inspection.warnings = ["a mount of this plugin may fail, because its trial run did: \(error)"]
    }
    return inspection
  }
}
