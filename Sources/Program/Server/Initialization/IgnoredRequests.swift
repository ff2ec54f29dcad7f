internal import CommandFramework
internal import Kernel
internal import Primitives
internal import ServerLogging

/// What a server does about OpenBao's stanzas `initialize "NAME"`, whose requests it does not run.
enum IgnoredRequests {
  static let refusal =
    "the storage is empty, and Coffer does not run the requests of OpenBao's initialize \"NAME\" stanzas. "
    + "If you expect data, check the storage's path. Otherwise remove them, and use \"coffer operator init\" or "
    + "Coffer's own stanza initialize { … }, which has no label"

  /// Refuses to start a node that would wait for the requests for ever.
  /// - Parameter getsData: an empty node joins a cluster or initialises itself.
  static func check(_ node: Node, getsData: Bool) throws {
    let hasData = try node.isInitialized || node.composition.migrationSource?.exists == true
    guard hasData || getsData else { throw CommandFailure.local(refusal) }
    node.log.named("configuration").warn(
      "OpenBao's initialize \"NAME\" stanzas are ignored, because they are only for a new server: remove them")
  }
}
