import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import Testing

/// The keys of a Secret with a certificate from an intermediate CA.
@Suite struct CertificateLayoutTests {
  private let team: SimulatedTeam

  init() throws {
    team = try SimulatedTeam()
    let data: JSONValue = [
      "certificate": "leaf", "private_key": "key", "issuing_ca": "lower", "ca_chain": ["lower", "upper"],
      "serial_number": "01", "expiration": .int(team.simulation.now.seconds + 3600),
    ]
    team.vault.proxy = {
      $0.path == "pki/issue/web" ? .success(ServerResponse(status: 200, json: ["data": data])) : nil
    }
  }

  private func deliver(transformation: JSONValue = [:]) throws {
    let destination: JSONValue = [
      "name": "web", "create": true, "overwrite": true, "type": "kubernetes.io/tls", "transformation": transformation,
    ]
    try team.create(
      .vaultPKISecret, "web", ["mount": "pki", "role": "web", "vaultAuthRef": "shop", "destination": destination])
    team.simulation.run(.seconds(2))
  }

  @Test func theChainIsPEM() throws {
    try deliver()
    #expect(team.field("web", "ca_chain") == "lower\nupper")
    #expect(team.field("web", "tls.crt") == "leaf\nlower\nupper")
    #expect(team.field("web", "ca.crt") == nil)
  }

  @Test func aSecretThatHasTheAuthorityKeepsIt() throws {
    var secret = KubernetesObject(.secret, ObjectName(namespace: SimulatedTeam.namespace, name: "web"))
    secret["type"] = "kubernetes.io/tls"
    secret["data"] = ["ca.crt": "b2xk"]
    try team.cluster.create(.secret, secret)
    try deliver()
    #expect(team.field("web", "ca.crt") == "lower")
  }

  @Test func sharedTemplatesDecideTheLayout() throws {
    let templates: JSONValue = [
      "tls.crt": ["text": "{{ .Secrets.certificate }}"], "tls.key": ["text": "{{ .Secrets.private_key }}"],
    ]
    try team.create(.secretTransformation, "tls", ["templates": templates])
    try deliver(transformation: ["transformationRefs": [["name": "tls"]]])
    #expect(team.field("web", "tls.crt") == "leaf")
  }
}
