import Kernel
import Testing

@testable import ClusterNode

@Suite struct StatefulSetPeersTests {
  @Test func podsFindEachOtherByTheirNames() throws {
    let address = "https://vault-1.vault-internal:8201"
    let second = try #require(StatefulSetPeers(hostname: "vault-1", clusterAddress: address))
    let targets = second.targets(apiAddress: "http://10.0.0.1:8200")
    #expect(targets.first?.address == "http://vault-0.vault-internal:8200")
    #expect(targets.count == 6 && targets.allSatisfy { $0.isGuess && !$0.address.contains("vault-1.") })
    #expect(second.initializationRefusal.contains("vault-0"))
    let first = StatefulSetPeers(hostname: "a-b-0", clusterAddress: "https://a-b-0.internal.ns.svc:1")
    #expect(first?.initializationRefusal == "")
    #expect(first?.targets(apiAddress: "https://x:9").first?.address == "https://a-b-1.internal.ns.svc:9")
  }

  @Test(arguments: [
    ("vault", "https://vault.internal:8201"), ("vault-x", "https://vault-x.internal:8201"), ("vault-1", ""),
    ("vault-1", "https://10.0.0.1:8201"), ("vault-1", "https://vault-10.internal:8201"), ("", "https://:8201"),
  ])
  func otherHostsAreNoPodsOfAStatefulSet(hostname: String, address: String) {
    #expect(StatefulSetPeers(hostname: hostname, clusterAddress: address) == nil)
  }
}
