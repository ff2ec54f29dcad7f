import Glibc
import KubernetesClient
import Testing

@testable import Commands

@Suite struct ExposedListenersTests {
  let fixture = CommandFixture()

  private var listeners: ExposedListeners {
    let access = ClusterAccess(server: "https://cluster.test", credential: StoredCredential())
    return ExposedListeners(
      cluster: APIServerClient(access, http: fixture, version: "1", pause: { _ in }), namespace: "coffer")
  }

  private func service(_ name: String, _ type: String, selector: String, port: String) -> String {
    """
    {"metadata":{"name":"\(name)","namespace":"coffer"},"spec":{"type":"\(type)","selector":{\(selector)},\
    "ports":[{"port":8201,"targetPort":8201,"nodePort":30201},{"port":8200,"nodePort":30200,\(port)}]}}
    """
  }

  private func list(_ items: String...) -> String { #"{"items":[\#(items.joined(separator: ","))]}"# }

  private func pod(_ address: String) -> String {
    """
    {"metadata":{"name":"coffer-0","namespace":"coffer","labels":{"component":"server","release":"a"}},\
    "spec":{"containers":[{"name":"sidecar"},{"name":"coffer","env":[{"name":"POD_IP","valueFrom":{}},\
    {"name":"VAULT_ADDR","value":"\(address)"}],"ports":[{"name":"api","containerPort":8200}]}]}}
    """
  }

  @Test func warnsInsideOfThePod() {
    fixture.on(
      "GET /api/v1/namespaces/coffer/services?limit=500", 200,
      list(
        service("coffer", "ClusterIP", selector: #""component":"server""#, port: #""targetPort":8200"#),
        service("coffer-ui", "NodePort", selector: #""component":"server""#, port: #""targetPort":8200"#),
        service("balanced", "LoadBalancer", selector: #""component":"server""#, port: #""targetPort":"http""#),
        service("internal", "NodePort", selector: #""component":"server""#, port: #""targetPort":9999"#),
        service("shop", "NodePort", selector: #""app":"shop""#, port: #""targetPort":8200"#)))
    let findings = listeners.inPod(address: "http://127.0.0.1:8200")
    #expect(findings.map(\.check) == ["service coffer/coffer-ui", "service coffer/balanced"])
    #expect(findings.allSatisfy { $0.severity == .warning && $0.advice.contains("certificate") })
    #expect(findings.first?.message.contains("NodePort exposes a listener without TLS at port 30200") == true)
    #expect(findings.last?.message.contains("LoadBalancer exposes a listener without TLS at port 8200") == true)
  }

  @Test func asksNothingIfTheListenerUsesTLS() {
    #expect(listeners.inPod(address: "https://127.0.0.1:8200").isEmpty)
    #expect(listeners.inPod(address: "").isEmpty)
    #expect(fixture.requests.isEmpty)
  }

  @Test func comparesTheLabelsOfPods() {
    fixture.on("GET /api/v1/pods?labelSelector=component%3Dserver&limit=500", 200, list(pod("http://127.0.0.1:8200")))
      .on(
        "GET /api/v1/services?limit=500", 200,
        list(
          service("mine", "NodePort", selector: #""release":"a""#, port: #""targetPort":"api""#),
          service("theirs", "NodePort", selector: #""release":"b""#, port: #""targetPort":"api""#),
          service("manual", "NodePort", selector: "", port: #""targetPort":"api""#),
          // Without a target port, the Service's own port counts.
          service("short", "NodePort", selector: #""component":"server""#, port: #""name":"x""#)))
    #expect(listeners.inCluster().map(\.check) == ["service coffer/mine", "service coffer/short"])
  }

  @Test func aClusterWithTLSOrWithoutServersIsFine() {
    fixture.on("GET /api/v1/pods?labelSelector=component%3Dserver&limit=500", 200, list(pod("https://127.0.0.1:8200")))
    #expect(listeners.inCluster().isEmpty)
  }

  @Test func readsOneNamespaceIfTheRestIsForbidden() {
    let refused = #"{"kind":"Status","reason":"Forbidden","message":"no"}"#
    fixture.on("GET /api/v1/pods?labelSelector=component%3Dserver&limit=500", 403, refused)
      .on(
        "GET /api/v1/namespaces/coffer/pods?labelSelector=component%3Dserver&limit=500", 200,
        list(pod("http://127.0.0.1:8200"))
      )
      .on("GET /api/v1/services?limit=500", 403, refused)
      .on("GET /api/v1/namespaces/coffer/services?limit=500", 403, refused)
    let findings = listeners.inCluster()
    #expect(findings.map(\.severity) == [.skipped])
    #expect(fixture.requests.count == 4)
  }

  @Test func doctorUsesTheKubeconfig() throws {
    let path = "/tmp/coffer-doctor-\(getpid())"
    defer { unlink(path) }
    let text = """
      {"current-context":"a","contexts":[{"name":"a","context":{"cluster":"a","namespace":"coffer"}}],\
      "clusters":[{"name":"a","cluster":{"server":"https://cluster.test"}}]}
      """
    let file = try #require(fopen(path, "w"))
    fputs(text, file)
    fclose(file)
    fixture.variables["KUBECONFIG"] = path
    fixture.on("GET /v1/sys/seal-status", 200, #"{"initialized":true,"sealed":true,"t":3}"#)
      .on(DoctorTests.health, 200, "{}")
      .on("GET /api/v1/pods?labelSelector=component%3Dserver&limit=500", 200, list(pod("http://127.0.0.1:8200")))
      .on(
        "GET /api/v1/services?limit=500", 200,
        list(service("mine", "NodePort", selector: #""release":"a""#, port: #""targetPort":8200"#)))
    #expect(fixture.runAll(["doctor"], name: "coffer", additional: [DoctorCommand()]) == 2)
    #expect(fixture.output.contains("[warning] service coffer/mine: this NodePort exposes"))
  }
}
