internal import Primitives
internal import StorageAPI

/// The open databases, by connection name. The first use opens a database. A change of the connection's settings makes
/// the next use open it again.
final class OpenDatabases: Sendable {
  private struct Open {
    var index: CommitIndex
    var plugin: any DatabasePlugin
  }

  private struct State {
    var open: StringMap<Open> = [:]
    var isClosed = false
  }

  private let state = Locked(State())

  /// - Parameter index: the commit that wrote the connection's settings.
  func database(
    _ name: String, at index: CommitIndex, open: () throws(DatabaseError) -> any DatabasePlugin
  ) throws(DatabaseError) -> any DatabasePlugin {
    if let cached = state.withLock({ $0.open[name] }), cached.index == index { return cached.plugin }
    let opened = try open()
    let (chosen, unused) = state.withLock { state -> (any DatabasePlugin, (any DatabasePlugin)?) in
      // Another thread may have opened it in the meantime.
      if let cached = state.open[name], cached.index == index { return (cached.plugin, opened) }
      if state.isClosed { return (opened, nil) }
      let previous = state.open.updateValue(Open(index: index, plugin: opened), forKey: name)
      return (opened, previous?.plugin)
    }
    unused?.close()
    return chosen
  }

  /// In the order of their names.
  var all: [(name: String, database: any DatabasePlugin)] {
    state.withLock { $0.open }.map { ($0.key, $0.value.plugin) }.sorted { $0.name < $1.name }
  }

  func close(_ name: String) {
    state.withLock { $0.open.removeValue(forKey: name) }?.plugin.close()
  }

  func closeAll() {
    let all = state.withLock { state in
      defer { state.open = [:] }
      state.isClosed = true
      return Array(state.open.values)
    }
    for open in all { open.plugin.close() }
  }
}
