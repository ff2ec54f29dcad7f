internal import EngineAPI
internal import JSONText
internal import Primitives

struct PoolLimits: Sendable, Equatable {
  /// The maximum number of connections, idle or in use.
  var open: Int
  /// The maximum number of idle connections.
  var idle: Int
  /// The age after which a connection is not reused. Zero for no limit.
  var lifetime: TimeSpan
}

extension PoolLimits {
  /// The number of connections if the operator sets no limit.
  private static let unlimited = 256
  private static let defaultOpen: Int64 = 4

  /// Reads `max_open_connections`, `max_idle_connections` and `max_connection_lifetime`.
  init(_ details: JSONObject) throws(DatabaseError) {
    let requested = try details.int("max_open_connections")
    open =
      requested < 0
      ? Self.unlimited : Int(clamping: min(requested == 0 ? Self.defaultOpen : requested, Int64(Self.unlimited)))
    let idle = try details.int("max_idle_connections")
    self.idle = idle < 0 ? 0 : idle == 0 ? open : min(open, Int(clamping: idle))
    lifetime = try details.duration("max_connection_lifetime")
  }
}
