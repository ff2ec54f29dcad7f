import Primitives
import ServerConfiguration
import Testing

@testable import Program

struct ClusterEndpointsTests {
  @Test(arguments: [
    ("127.0.0.1:8201 10.0.0.5:8201", "10.0.0.5:8201", "127.0.0.1:8201 10.0.0.5:8201"),
    ("10.0.0.5:8201 127.0.0.1:8201", "10.0.0.5:8201", "10.0.0.5:8201"),
    ("127.0.0.1:8201 192.0.2.1:8201 10.0.0.5:8201", "node:8201", "127.0.0.1:8201 10.0.0.5:8201"),
    ("127.0.0.1:8201 10.0.0.5:8201", "unknown:8201", "127.0.0.1:8201 10.0.0.5:8201"),
    ("127.0.0.1:9101 0.0.0.0:8201", "node:8201", "127.0.0.1:9101 0.0.0.0:8201"),
    ("127.0.0.1:8201 [::]:8201", "node:8201", "[::]:8201"),
    ("0.0.0.0:8201 10.0.0.5:8201", "10.0.0.5:8201", "0.0.0.0:8201"),
    ("10.0.0.5:8201 10.0.0.5:9101", "192.0.2.1:443", "10.0.0.5:8201"),
  ])
  func aFurtherListenerOpensTheAnnouncedAddress(listeners: String, announced: String, expected: String) {
    let endpoints = listeners.split(separator: " ").compactMap { ListenerConfiguration.endpoint(String($0)) }
    let chosen = ClusterEndpoints.choose(among: endpoints, clusterAddress: "https://" + announced) { host in
      host == "node" ? ["10.0.0.5"] : host == "unknown" ? [] : [host]
    }
    #expect(chosen.map { ListenerConfiguration.text($0.host, $0.port) }.joined(separator: " ") == expected)
  }
}
