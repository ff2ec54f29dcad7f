internal import EngineAPI
internal import Primitives

/// Why a plugin does not run.
struct PluginFailure: Error, Sendable, Equatable, CustomStringConvertible {
  /// The server's own words, which any client may see.
  let reason: String
  /// What the program has said. It is not for clients without rights in the mount.
  let detail: String

  init(_ reason: String, detail: String = "") {
    self.reason = reason
    self.detail = Self.shortened(detail)
  }

  var description: String { detail.isEmpty ? reason : "\(reason): \(detail)" }

  /// For an operator who registers, mounts or reloads the plugin.
  var refusal: EngineError { .invalid("cannot start the plugin: \(self)") }

  /// For a request that needs the plugin. The status lets leases wait.
  func unavailability(withDetail: Bool) -> EngineError {
    var error: EngineError = .busy("the plugin of this mount is not available: \(withDetail ? description : reason)")
    error.code = .pluginIsDown
    return error
  }

  /// Limits a text that a program has chosen.
  static func shortened(_ text: String) -> String { String(decoding: text.utf8.prefix(4096), as: UTF8.self) }
}
