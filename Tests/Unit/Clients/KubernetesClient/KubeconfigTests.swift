import ChildPrograms
import FolderFixture
import Glibc
import HTTPClientAPI
import Primitives
import SecretMemory
import Testing

@testable import KubernetesClient

struct KubeconfigTests {
  private let folder = TemporaryFolder()

  private func access(_ text: String, context: String = "") throws -> ClusterAccess {
    try ClusterAccess.find(kubeconfig: folder.write("config", text), context: context, variables: variables)
  }

  private var variables: StringMap<String> { ["PATH": "/usr/bin:/bin", "HOME": folder.path] }

  private func token(_ access: ClusterAccess) throws -> String? {
    try access.credential.current().token?.withBytes { String(decoding: $0, as: UTF8.self) }
  }

  private func config(user: String, cluster: String = "") -> String {
    """
    current-context: a
    contexts: [{name: a, context: {cluster: c, user: u, namespace: shop}}, {name: b, context: {cluster: c}}]
    clusters: [{name: c, cluster: {server: "https://one.example/", \(cluster)}}]
    users: [{name: u, user: {\(user)}}]
    """
  }

  @Test func readsClusterAndUser() throws {
    let access = try access(
      config(
        user: "token: t1, as: jane, as-groups: [ops, dev]",
        cluster: """
          certificate-authority-data: cGVt, tls-server-name: inner, insecure-skip-tls-verify: true,
            proxy-url: "http://proxy.example:3128"
          """))
    #expect(access.server == "https://one.example" && access.namespace == "shop")
    #expect(access.tls.authorities == "pem" && access.tls.serverName == "inner" && access.tls.skipsVerification)
    #expect(access.proxy == .url("http://proxy.example:3128"))
    #expect(try token(access) == "t1")
    #expect(access.headers.map(\.value) == ["jane", "ops", "dev"])
    let other = try self.access(config(user: "token: t1"), context: "b")
    #expect(try other.namespace == "default" && token(other) == nil)
  }

  @Test func readsFilesBesideTheConfigurationAgain() throws {
    let access = try access(config(user: "tokenFile: token", cluster: "certificate-authority: ca.crt"))
    #expect(access.tls.authorityFile == folder.path + "/ca.crt")
    #expect(throws: KubernetesError.self) { try token(access) }
    folder.write("token", "t1\n")
    let first = try access.credential.current()
    #expect(try token(access) == "t1")
    #expect(!access.credential.wasRefused(first))
    folder.write("token", "t2\n")
    #expect(try token(access) == "t2")
    #expect(access.credential.wasRefused(first))
  }

  @Test func usesTheTokenOfTheOIDCProviderAndLeavesItsRefreshToKubectl() throws {
    let access = try access(config(user: "auth-provider: {name: oidc, config: {id-token: t1, refresh-token: r}}"))
    #expect(try token(access) == "t1")
    #expect(access.credential.wasRefused(try access.credential.current()))
    #expect { try token(access) } throws: { "\($0)".contains("kubectl version") }
    #expect(throws: KubernetesError.self) { try self.access(config(user: "auth-provider: {name: gcp}")) }
  }

  @Test func theFirstOfSeveralFilesCounts() throws {
    folder.write("config", config(user: "token: t1"))
    folder.write(
      "more",
      """
      current-context: b
      contexts: [{name: a, context: {cluster: d}}, {name: d, context: {cluster: d, user: u}}]
      clusters: [{name: d, cluster: {server: "https://two.example"}}]
      users: [{name: u, user: {token: t2}}]
      """)
    var variables = variables
    variables["KUBECONFIG"] = "\(folder.path)/config:\(folder.path)/missing:\(folder.path)/more"
    #expect(try ClusterAccess.find(variables: variables).server == "https://one.example")
    let other = try ClusterAccess.find(context: "d", variables: variables)
    #expect(try other.server == "https://two.example" && token(other) == "t1")
  }

  @Test(arguments: [
    "contexts: [", "{}", "current-context: x", "current-context: 5",
    "current-context: a\ncontexts: [{name: a, context: {cluster: none}}]",
    """
    current-context: a
    contexts: [{name: a, context: {cluster: c, user: none}}]
    clusters: [{name: c, cluster: {server: "https://x"}}]
    """,
    """
    current-context: a
    contexts: [{name: a, context: {cluster: c}}]
    clusters: [{name: c, cluster: {server: "https://x", certificate-authority-data: "%%"}}]
    """,
  ])
  func refusesInvalidFiles(_ text: String) throws {
    #expect(throws: KubernetesError.self) { try access(text) }
  }

  @Test func usesWhatKubernetesGivesAPod() throws {
    let pod = PodFolder(path: folder.path)
    let variables: StringMap<String> = ["KUBERNETES_SERVICE_HOST": "fd00::1", "KUBERNETES_SERVICE_PORT": "6443"]
    #expect(throws: KubernetesError.self) { try ClusterAccess.find(variables: variables, pod: pod) }
    folder.write("token", "t1")
    folder.write("namespace", "coffer")
    let access = try ClusterAccess.find(variables: variables, pod: pod)
    #expect(access.server == "https://[fd00::1]:6443" && access.namespace == "coffer")
    #expect(access.tls.authorityFile == folder.path + "/ca.crt")
    folder.write("token", "t2")
    #expect(try token(access) == "t2")
  }

  // MARK: Plugins

  private func plugin(_ script: String, _ more: String = "") throws -> ClusterAccess {
    folder.write("plugin", "#!/bin/sh\n" + script, mode: 0o700)
    return try access(
      config(
        user: """
          exec: {apiVersion: client.authentication.k8s.io/v1, command: ./plugin, args: [a b], interactiveMode: Never,
            env: [{name: MORE, value: m}]\(more)}
          """))
  }

  private let response = #"{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","status":"#

  @Test func runsAPluginOnceForItsCredential() throws {
    let access = try plugin(
      """
      echo x >> \(folder.path)/count
      echo '\(response){"token":"'"$1-$MORE-$(wc -l < \(folder.path)/count)"'"}}'
      """)
    #expect(try token(access) == "a b-m-1")
    #expect(try token(access) == "a b-m-1")
    #expect(access.credential.wasRefused(try access.credential.current()))
    #expect(try token(access) == "a b-m-2")
  }

  @Test func tellsThePluginAboutTheCluster() throws {
    let access = try plugin(
      """
      case "$KUBERNETES_EXEC_INFO" in
      *'"cluster":{"server":"https://one.example/"'*) echo '\(response){"clientCertificateData":"c","clientKeyData":"k"}}' ;;
      esac
      """, ", provideClusterInfo: true")
    let credential = try access.credential.current()
    #expect(
      credential.certificate == "c" && credential.key == SecretBytes(copying: "k".utf8) && credential.token == nil)
  }

  @Test(arguments: ["exit 3", "echo no JSON", "echo '{}'", #"echo '{"apiVersion":"v2","status":{"token":"t"}}'"#])
  func explainsWhyAPluginFailed(_ script: String) throws {
    let error = try refusal { try token(try plugin(script)) }
    #expect(error.description.contains("credential plugin"))
  }

  @Test func endsAPluginThatHangs() throws {
    let program = ChildProgram(["sleep", "600"], variables: variables)
    #expect(throws: ChildProgram.Failure.timeout) { try program.run(atMost: .milliseconds(20)) }
  }

  @Test func refusesTooMuchOutputOfAProgramThatEndsAtOnce() {
    var program = ChildProgram(["echo", "too much"], variables: variables)
    program.maximumBytes = 4
    #expect(throws: ChildProgram.Failure.tooLong) { try program.run(atMost: nil) }
  }

  @Test func replacesCredentialsBeforeTheyExpire() throws {
    let now = Locked(Timestamp(seconds: 1000))
    let runs = Locked(0)
    let credential = PluginCredential(
      run: { () throws(KubernetesError) in
        let count = runs.withLock { runs -> Int in
          runs += 1
          return runs
        }
        return (
          PresentedCredential(token: SecretBytes(copying: [UInt8(count)])),
          Timestamp(seconds: 1000 + 100 * Int64(count))
        )
      }, clock: WallClock { now.withLock { $0 } })
    _ = try credential.current()
    now.withLock { $0 = Timestamp(seconds: 1080) }
    _ = try credential.current()
    #expect(runs.withLock { $0 } == 1)
    now.withLock { $0 = Timestamp(seconds: 1095) }
    _ = try credential.current()
    #expect(runs.withLock { $0 } == 2)
  }

  @Test func noInputStopsTheProcess() throws {
    let random = RandomSource.seeded(3)
    let text = Array(config(user: "exec: {apiVersion: x, command: y}", cluster: "proxy-url: z").utf8)
    var refused = 0
    for _ in 0..<300 {
      var changed = text
      for _ in 0..<2 { changed[Int(random.below(UInt64(text.count)))] = UInt8(32 + random.below(90)) }
      do { _ = try access(String(decoding: changed, as: UTF8.self)) } catch is KubernetesError { refused += 1 }
    }
    #expect(refused > 0)
  }
}
