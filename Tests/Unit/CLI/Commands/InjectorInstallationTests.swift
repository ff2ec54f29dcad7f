import JSONText
import Primitives
import Testing
import YAML

@testable import KubernetesCommands

@Suite struct InstallationTests {
  private var installation = InjectorInstallation(
    namespace: "coffer", image: "example.com/coffer:1", address: "https://a:8200")

  private func objects(_ installation: InjectorInstallation) throws -> [JSONValue] {
    try installation.documents.map { try YAMLReader.read(Array($0.utf8)) }
  }

  private func object(_ kind: String, _ installation: InjectorInstallation) throws -> JSONValue {
    try #require(try objects(installation).first { $0["kind"]?.stringValue == kind })
  }

  @Test func waitsForTheWebhookOnlyWithConditions() throws {
    for blocksPods in [true, false] {
      var installation = installation
      installation.blocksPods = blocksPods
      let webhooks = try object("MutatingWebhookConfiguration", installation)["webhooks"]?.arrayValue ?? []
      #expect(webhooks.count == 2)
      #expect(webhooks.first?["failurePolicy"]?.stringValue == (blocksPods ? "Fail" : "Ignore"))
      #expect(webhooks.last?["failurePolicy"] == "Ignore")
      for webhook in webhooks {
        #expect((webhook["matchConditions"] != nil) == blocksPods)
        // GitOps tools would set the field back.
        #expect(webhook["clientConfig"]?.objectValue?.names.contains("caBundle") == false)
        let excluded = webhook["namespaceSelector"]?["matchExpressions"]?.arrayValue?.first?["values"]
        #expect(excluded == ["kube-system", "coffer"])
      }
    }
  }

  @Test func runsTwoReplicasOnTheChosenPort() throws {
    var installation = installation
    installation.port = 8443
    installation.usesHostNetwork = true
    let spec = try object("Deployment", installation)["spec"]
    #expect(spec?["replicas"] == 2)
    #expect(spec?["template"]?["spec"]?["hostNetwork"] == true)
    let container = spec?["template"]?["spec"]?["containers"]?.arrayValue?.first
    #expect(container?["ports"]?.arrayValue?.first?["containerPort"] == 8443)
    #expect(container?["args"]?.arrayValue?.contains("-listen=:8443") == true)
  }
}
