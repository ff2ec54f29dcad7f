import HTTPServer
import Injector
import JSONText
import KubernetesClient
import Primitives
import ServerLogging
import Testing

@testable import InjectorServer

@Suite struct WebhookHandlerTests {
  private let handler: WebhookHandler
  private let isReady = Locked(false)

  init() {
    var settings = InjectorSettings(image: "i")
    settings.address = "https://a"
    let isReady = isReady
    handler = WebhookHandler(
      Injector(settings), metricsPath: "/metrics", log: LogSink.silent.logger("test"),
      isReady: { isReady.withLock { $0 } }, supportsNativeSidecars: { false })
  }

  private func send(
    _ path: String, _ body: String = "", method: String = "POST", type: String = "application/json"
  ) -> HTTPResponse {
    handler.handle(
      HTTPRequest(
        method: method, path: path, headers: HTTPHeaders([("content-type", type)]), body: Array(body.utf8)))
  }

  private func text(_ response: HTTPResponse) -> String {
    guard case .bytes(let bytes) = response.body else { return "" }
    return String(decoding: bytes, as: UTF8.self)
  }

  @Test func refusesWhatIsNoReview() {
    #expect(send("/mutate").status == 400)
    #expect(send("/mutate", "{}").status == 400)
    #expect(send("/mutate", #"{"request": {}}"#, type: "text/plain").status == 400)
    #expect(send("/mutate", method: "GET").status == 405)
    #expect(send("/other").status == 404)
    #expect(send("/mutate", #"{"request": {}}"#, type: "application/json; charset=utf-8").status == 200)
  }

  @Test func reportsHealth() {
    #expect(send("/health/ready", method: "GET").status == 503)
    #expect(send("/health/live", method: "GET").status == 204)
    isReady.withLock { $0 = true }
    #expect(send("/health/ready", method: "GET").status == 204)
  }

  @Test func countsByNamespace() {
    let annotations = #""vault.hashicorp.com/agent-inject": "true", "vault.hashicorp.com/role": "a""#
    let mount = #"{"name": "t", "mountPath": "/serviceaccount"}"#
    for container in [#"{"name": "a", "volumeMounts": [\#(mount)]}"#, #"{"name": "a"}"#] {
      let object = #"{"metadata": {"annotations": {\#(annotations)}}, "spec": {"containers": [\#(container)]}}"#
      #expect(send("/mutate", #"{"request": {"namespace": "shop", "object": \#(object)}}"#).status == 200)
    }
    let metrics = text(send("/metrics", method: "GET"))
    let prefix = "vault_agent_injector_"
    #expect(
      metrics.contains(
        prefix + "injections_by_namespace_total{injection_type=\"init_and_sidecar\",namespace=\"shop\"} 1\n"))
    #expect(metrics.contains(prefix + "failed_injections_by_namespace_total{namespace=\"shop\"} 1\n"))
    #expect(metrics.contains(prefix + "request_processing_duration_ms_count 2\n"))
    #expect(metrics.contains(prefix + "request_queue_length 0\n"))
  }
}

@Suite struct NativeSidecarSupportTests {
  private func node(_ version: String) -> KubernetesObject {
    KubernetesObject(["status": ["nodeInfo": ["kubeletVersion": .string(version)]]])
  }

  @Test func needsAllPartsOfTheCluster() {
    for (server, nodes, expected) in [
      ("v1.29.0", ["v1.29.3-gke.1", "v1.30+"], true), ("v1.34.1", ["v1.34.1", "v1.28.9"], false),
      ("v1.28.2", ["v1.29.0"], false), ("v1.34.1", [], false), ("", ["v1.34.1"], false), ("v2.0.0", ["v2.0.0"], true),
      ("v1.34.1", ["unknown"], false),
    ] {
      #expect(NativeSidecarSupport.isSupported(apiServer: server, nodes: nodes.map(node)) == expected)
    }
  }
}
