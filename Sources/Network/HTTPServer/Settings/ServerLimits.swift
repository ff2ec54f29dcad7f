internal import Glibc
internal import Primitives

/// Limits for all clients of a server.
package struct ServerLimits: Sendable {
  /// For the request line and header fields together.
  package var headerBytes = 64 << 10
  package var headerCount = 200
  /// For listeners without their own timeouts.
  package var timeouts = ClientTimeouts()
  /// At the limit, a new connection replaces the one that has been idle for the longest time. If none is idle, the new
  /// one is closed.
  package var maxConnections = 16_384
  /// For unfinished requests and unsent responses of all connections.
  package var maxBufferedBytes = 512 << 20
  /// Threads that run fibers. One for each processor, because more would compete for the processors.
  package var carriers = max(2, sysconf(Int32(_SC_NPROCESSORS_ONLN)))
  /// Fibers that process requests, over all carriers. So many requests can wait for the disk at the same time.
  package var maxWorkers = 256
  /// Requests that wait for other systems, such as a database, in addition to `maxWorkers`. The handler refuses more.
  package var maxOutboundRequests = 256
  /// Streamed responses. Each has its own thread.
  package var maxStreams = 128
  /// Running requests of one HTTP/2 connection.
  package var maxConcurrentHTTP2Streams = 100

  package init() {}
}
