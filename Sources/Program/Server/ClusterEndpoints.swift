internal import Primitives
internal import ServerConfiguration
internal import SocketStream

/// Chooses where a node listens for other nodes: at the cluster port of its first listener, and at that of a further
/// listener if the other nodes are told to use it.
enum ClusterEndpoints {
  typealias Endpoint = (host: String, port: Int)

  /// - Parameters:
  ///   - clusterAddress: the URL in `cluster_addr`.
  ///   - lookUp: returns the addresses of a host, or none if the lookup fails.
  static func choose(
    among listeners: [Endpoint], clusterAddress: String, lookUp: (String) -> [String] = NameLookup.numericHosts
  ) -> [Endpoint] {
    guard let first = listeners.first else { return [] }
    let authority = clusterAddress.split(separator: "/").dropFirst().first.map(String.init) ?? ""
    guard let announced = ListenerConfiguration.endpoint(authority) else { return [first] }
    let candidates = listeners.filter { $0.port == announced.port }
    guard candidates.contains(where: { !areSame($0, first) }),
      !(first.port == announced.port && isWildcard(first.host))
    else { return [first] }
    // A wildcard includes the first listener's address, and the two could not be bound together.
    if let wildcard = candidates.first(where: { isWildcard($0.host) }) {
      return first.port == wildcard.port ? [wildcard] : [first, wildcard]
    }
    // A name that does not resolve yet may lead to any of the listeners.
    let targets = StringSet(lookUp(announced.host))
    var chosen = [first]
    for candidate in candidates where !chosen.contains(where: { areSame($0, candidate) }) {
      if targets.isEmpty || lookUp(candidate.host).contains(where: targets.contains) { chosen.append(candidate) }
    }
    return chosen
  }

  private static func areSame(_ a: Endpoint, _ b: Endpoint) -> Bool { a.host == b.host && a.port == b.port }

  private static func isWildcard(_ host: String) -> Bool {
    host.isEmpty || IPAddress.bytes(host)?.allSatisfy { $0 == 0 } == true
  }
}
