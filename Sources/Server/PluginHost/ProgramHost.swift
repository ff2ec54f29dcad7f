package import EngineAPI
package import PluginAPI
package import PluginPrograms
package import Primitives
package import ServerLogging

/// Runs plugins as programs in a sandbox, and speaks the protocol of Vault's SDK with them.
package struct ProgramHost: PluginHost {
  let programs: PluginPrograms
  /// Plugins read it to find out what the server can do.
  let serverVersion: String
  let random: RandomSource
  private let logger: Logger

  package init(programs: PluginPrograms, serverVersion: String, random: RandomSource, log: Logger) {
    self.programs = programs
    self.serverVersion = serverVersion
    self.random = random
    logger = log
  }

  func log(of context: MountContext) -> PluginLog { PluginLog(logger: logger, mountPath: context.path) }

  package func obstacle(to entry: PluginEntry) -> String? {
    do throws(PluginFailure) { try check(entry) } catch { return error.description }
    return nil
  }

  package func inspect(_ entry: PluginEntry) throws(EngineError) -> PluginInspection {
    do throws(PluginFailure) { return try TrialRun.inspect(entry, self) } catch { throw error.refusal }
  }

  package func engine(_ mountClass: MountClass, _ context: MountContext, _ services: PluginServices) -> MountedEngine {
    MountedEngine(PluginEngine(PluginMount(mountClass: mountClass, context: context, services: services, host: self)))
  }

  package func databases(_ context: MountContext, entry: @escaping PluginLookup) -> any ExternalDatabases {
    PluginDatabases(self, context, entry: entry)
  }

  /// Finds what would prevent the start of a program, without starting it.
  func check(_ entry: PluginEntry) throws(PluginFailure) {
    try PluginEnvironment.check(entry)
    do throws(PluginStartError) { try programs.check(command: entry.command, sha256: entry.sha256) } catch {
      throw PluginFailure(error.description)
    }
  }
}
