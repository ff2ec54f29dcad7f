import KubernetesClient
import Testing

@testable import ExternalSecrets

@Suite struct OwnServerTests {
  @Test func onlyTheServicesOfTheOwnServerGetItsAuthority() throws {
    let authority = ObjectName(namespace: "coffer", name: "coffer-ca")
    let server = try #require(OwnServer(address: "https://coffer-active.coffer.svc:8200", authority: authority))
    for host in ["coffer.coffer:8200", "coffer.coffer.svc", "Coffer-active.coffer.svc.cluster.local:8200/"] {
      #expect(server.isAt("https://" + host))
    }
    for host in ["coffer:8200", "coffer.shop.svc:8200", "vault.coffer.svc:8200", "coffer.coffer.example.com"] {
      #expect(!server.isAt("https://" + host))
    }
    #expect(OwnServer(address: "http://coffer.coffer.svc:8200", authority: authority) == nil)
  }
}
