internal import Commands
internal import Gateway
internal import Glibc
internal import HTTPServer
internal import PluginPrograms
internal import Primitives

/// The listener on a Unix socket in the data folder, which only the folder's owner can use. It allows starting to
/// generate a root token without a token, in case all tokens are lost.
enum NodeSocket {
  static func listener(folder: String) -> ServerPlan.Listener {
    var behaviour = ListenerBehaviour()
    behaviour.unauthenticatedTraits = .rootGenerationAttempt
    // Snapshots that are restored here can have any size.
    let http = ListenerSettings(
      address: .unix(path: absolute(folder) + "/" + NodeSocketFile.name, mode: 0o600), maxRequestBytes: 0)
    return ServerPlan.Listener(http: http, behaviour: behaviour)
  }

  /// Plugins run as the folder's owner, and only the newest Landlock keeps them from connecting.
  static func refusing(_ plugins: PluginPrograms?, _ listener: ServerPlan.Listener) -> ServerPlan.Listener {
    var listener = listener
    if let plugins { listener.http.refusesProcess = { plugins.mayBePlugin(process: $0) } }
    return listener
  }

  /// Commands find the socket by the path that it was opened with, so the path must be absolute.
  private static func absolute(_ path: String) -> String {
    if path.utf8.first == UInt8(ascii: "/") { return path }
    var buffer = [CChar](repeating: 0, count: Int(PATH_MAX))
    guard getcwd(&buffer, buffer.count) != nil else { return path }
    return String(nullTerminated: buffer) + "/" + path
  }
}
