import Primitives
import Testing

@Suite struct KubernetesManifestTests {
  private let fixture = CommandFixture()

  private func manifests(_ flags: String...) -> String {
    let status = fixture.runAll(["kubernetes", "manifests"] + flags)
    return status == 0 ? fixture.output : "status \(status): \(fixture.errors)"
  }

  /// The documents by kind and name.
  private func documents(_ text: String) -> [String] {
    text.split(separator: "---\n").map { document in
      let lines = document.split(separator: "\n").filter { !$0.hasPrefix("#") }
      func value(_ name: String) -> String {
        lines.first { $0.trimmingWhitespace().hasPrefix(name) }.map { $0.trimmingWhitespace() } ?? ""
      }
      return "\(value("kind: ").dropFirst(6)) \(value("name: ").dropFirst(6))"
    }
  }

  @Test func printsACompleteInstallation() {
    let text = manifests("-address=https://a:8200", "-address", "https://b:8200")
    #expect(
      documents(text) == [
        #"Namespace "coffer""#, "ServiceAccount coffer-operator", "ServiceAccount coffer-operator-stores",
        "Role coffer-operator-leader", "RoleBinding coffer-operator-leader", "ClusterRole coffer-operator-definitions",
        "ClusterRoleBinding coffer-operator-definitions", "ClusterRole coffer-operator",
        "ClusterRoleBinding coffer-operator", "FlowSchema coffer-operator-leader", "Deployment coffer-operator",
      ])
    // Its token goes to servers.
    #expect(text.split(separator: "coffer-operator-stores").count == 2)
    #expect(text.contains(#"image: "localhost/coffer:0.1.0""#))
    #expect(text.contains(#"- "-address=https://a:8200""#) && text.contains(#"- "-address=https://b:8200""#))
    #expect(!text.contains("-serve=") && !text.contains("-namespace="))
    #expect(!text.contains("kind: CustomResourceDefinition"))
  }

  @Test func passesOnWhatTenantsMayDo() {
    let flags = ["-own-identity-namespaces=", "-allow-in-logins=ca,Host", "-strict-logins", "-auth-mounts=a,b"]
    let text = manifests(flags[0], flags[1], flags[2], flags[3])
    for flag in flags { #expect(text.contains("- \"\(flag)\"")) }
  }

  @Test func servesSomeNamespacesWithoutRightsInTheOthers() {
    let text = manifests(
      "-namespace=shop, web,shop", "-serve=vso", "-install-namespace=vault", "-image=example.com/c:1")
    #expect(documents(text).filter { $0 == "Role coffer-operator" }.count == 3)
    #expect(!documents(text).contains("ClusterRole coffer-operator"))
    #expect(text.contains(#"- "-namespace=shop,web""#) && text.contains(#"- "-serve=vso""#))
    #expect(!text.contains(#"["external-secrets.io"]"#) && text.contains(#"["secrets.hashicorp.com"]"#))
  }

  @Test(arguments: [
    ["-namespace=shop"], ["-serve=vault"], ["-namespace=Shop", "-serve=vso"], ["-install-namespace=a b"],
    ["-install-namespace="], ["-image=a\nb"], ["-address=vault:8200"], ["-address=https://"],
    ["-address=https://a\n- b"], ["-replace-missing-agents"],
  ])
  func refusesInvalidFlags(_ flags: [String]) {
    #expect(fixture.runAll(["kubernetes", "manifests"] + flags) == 1)
    #expect(fixture.output.isEmpty && !fixture.errors.isEmpty)
  }
}
