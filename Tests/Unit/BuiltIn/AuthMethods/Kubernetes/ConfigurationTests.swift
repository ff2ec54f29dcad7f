import EngineFixture
import FolderFixture
import Glibc
import JSONText
import KubernetesClient
import Primitives
import SecretMemory
import Testing

@testable import KubernetesMethod

struct ConfigurationTests {
  @Test func theHostIsReturnedAsItWasWritten() throws {
    let cluster = try TestCluster()
    let mount = try MountedKubernetes(cluster.http, configuration: ["kubernetes_host": .string(TestCluster.host + "/")])
    #expect(try mount.call(.read, "config").text("kubernetes_host") == TestCluster.host + "/")
    #expect(try mount.login(cluster.token()).grant != nil)
  }

  @Test func onlyTheHostIsRequired() throws {
    let mount = try MountedKubernetes(TestCluster().http)
    let response = try mount.call(.read, "config")
    #expect(response["kubernetes_host"] == .string(TestCluster.host))
    #expect(response["token_reviewer_jwt_set"] == false)
    #expect(response["local_validation"] == false)
  }

  @Test(arguments: ["10.0.0.1:6443", "https://", "ftp://host", "https://user@host", "https://host?x=y", "https://a b"])
  func otherHostsAreRefused(host: String) throws {
    let mount = try MountedKubernetes(TestCluster().http)
    #expect(
      try mount.call(.update, "config", ["kubernetes_host": .string(host)])
        == TestResponse(status: 400, error: "kubernetes_host must be a URL such as https://10.0.0.1:6443"))
    #expect(try mount.call(.read, "config")["kubernetes_host"] == .string(TestCluster.host))
  }

  @Test func aWriteReplacesTheReviewersToken() throws {
    let cluster = try TestCluster()
    let http = cluster.http
    // Files often end with a line feed, which no header may contain.
    let mount = try MountedKubernetes(http, configuration: ["token_reviewer_jwt": "reviewer\n"])
    #expect(try mount.login(cluster.token()).grant != nil)
    #expect(http.requests.last?.header("Authorization") == "Bearer reviewer")
    let response = try mount.call(.read, "config")
    #expect(response["token_reviewer_jwt_set"] == true)
    #expect(response["token_reviewer_jwt"] == nil)
    _ = try mount.call(.update, "config", ["kubernetes_host": .string(TestCluster.host)])
    #expect(try mount.call(.read, "config")["token_reviewer_jwt_set"] == false)
  }

  @Test func thePodsFilesAreReadAgain() throws {
    let folder = TemporaryFolder()
    let cluster = try TestCluster()
    let http = cluster.http
    let mount = try MountedKubernetes(http, pod: PodFolder(path: folder.path))
    for number in 1...2 {
      folder.write("token", "pod-token-\(number)\n")
      folder.write("ca.crt", "authority \(number)")
      #expect(try mount.login(cluster.token()).grant != nil)
      #expect(http.requests.last?.header("Authorization") == "Bearer pod-token-\(number)")
      #expect(http.requests.last?.tls.authorities == "authority \(number)")
    }
    _ = try mount.call(
      .update, "config", ["kubernetes_host": .string(TestCluster.host), "disable_local_ca_jwt": true])
    let token = try cluster.token()
    #expect(try mount.login(token).grant != nil)
    #expect(http.requests.last?.header("Authorization") == "Bearer " + token)
    #expect(http.requests.last?.tls.authorities.isEmpty == true)
  }
}
