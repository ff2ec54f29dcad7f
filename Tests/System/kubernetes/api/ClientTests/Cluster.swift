import Glibc
import HTTPClient
import JSONText
import KubernetesClient
import Primitives
import Testing
import TimeFixture

/// The API server for these tests; `test_client.py` starts one. Without it, they are skipped.
enum Cluster {
  static let kubeconfig = getenv("COFFER_TEST_KUBECONFIG").map { String(cString: $0) } ?? ""
  static var isThere: Bool { !kubeconfig.isEmpty }

  static func client() throws -> APIServerClient {
    APIServerClient(
      try ClusterAccess.find(kubeconfig: kubeconfig, variables: ["PATH": "/usr/bin:/bin"]),
      http: CurlHTTPClient(variables: [:]), version: "0.0.0")
  }

  /// A new namespace, so that tests can run at the same time and again.
  static func namespace(_ client: APIServerClient) throws -> String {
    let name = "test-" + RandomSource.system.base62(10).lowercased()
    _ = try client.create(.namespace, KubernetesObject(.namespace, ObjectName(name: name)))
    return name
  }
}

extension KubernetesObject {
  static func secret(_ namespace: String, _ name: String, labels: StringMap<String> = [:]) -> KubernetesObject {
    var secret = KubernetesObject(.secret, ObjectName(namespace: namespace, name: name))
    secret.labels = labels
    secret["data"] = ["password": "Zmlyc3Q="]
    return secret
  }
}

/// Collects what other threads report. The test waits for it.
final class Reports: Sendable {
  private let lines = ConditionLocked<[String]>([])

  func add(_ line: String) { lines.update { $0.append(line) } }

  /// All lines as soon as this one is among them, or what there is after half a minute.
  func wait(for line: String) -> [String] {
    lines.wait(atMost: .hangLimit) { $0.contains(line) ? $0 : nil } ?? lines.withLock { $0 }
  }
}

/// The error of a request that must fail.
func refusal<Result>(_ body: () throws -> Result) throws -> KubernetesError {
  do { _ = try body() } catch let error as KubernetesError { return error }
  throw Unexpected()
}

private struct Unexpected: Error, CustomStringConvertible { let description = "the request did not fail" }
