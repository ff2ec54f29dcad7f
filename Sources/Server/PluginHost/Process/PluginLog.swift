internal import Primitives
internal import ServerLogging

/// The server's log, for the plugins of one mount.
struct PluginLog: Sendable {
  let logger: Logger
  let mountPath: @Sendable () -> String

  func write(_ level: LogLevel, _ message: StaticString, _ details: StringMap<String> = [:]) {
    logger.log(
      level, "\(message)", [("path", mountPath())] + details.sorted { $0.key < $1.key }.map { ($0.key, $0.value) })
  }
}
