import CertificateFixture
import Client
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import Testing

@testable import Agent

/// `pkiCert` at the first start and at later ones, with an intermediate as the issuer.
@Suite struct CertificateTemplateTests {
  private let folder: CertificateFolder
  private let server = ScriptedServer(["GET /v1/auth/token/lookup-self": { _ in .json(#"{"data":{"ttl":0}}"#) }])
  private var issued: Int { server.count("PUT /v1/pki/issue/web") }

  /// The certificates must be young on the machine's clock.
  init() throws {
    folder = CertificateFolder()
    try folder.write("token", "t")
    try folder.run(
      """
      new() { n=$1; shift; openssl req -x509 -newkey ed25519 -nodes -keyout $n.key -out $n.pem -subj /CN=$n "$@"; }
      new root -addext basicConstraints=CA:true
      new issuer -CA root.pem -CAkey root.key -addext basicConstraints=CA:true
      new a -CA issuer.pem -CAkey issuer.key -addext basicConstraints=CA:false -addext subjectAltName=DNS:a,IP:10.0.0.1
      """)
    try serveAuthority("issuer.pem")
  }

  private func serveAuthority(_ file: String) throws {
    let body = JSONText(["data": ["certificate": .string(try folder.text(file))]] as JSONObject).string
    server["GET /v1/pki/cert/ca"] = { _ in .json(body) }
  }

  @Test func aCertificateOfADeletedAuthorityIsReplaced() throws {
    for _ in 0..<2 { _ = try start("{{ .Cert }}{{ .Key }}") }
    #expect(issued == 1)
    try serveAuthority("root.pem")
    _ = try start("{{ .Cert }}{{ .Key }}")
    #expect(issued == 2)
  }

  private func respond(hasRoot: Bool = true, isBundle: Bool = false) throws -> JSONObject {
    let (key, issuer) = (try folder.text("a.key"), try folder.text("issuer.pem"))
    let certificate = try folder.text("a.pem")
    return [
      "certificate": .string(isBundle ? key + certificate + issuer : certificate), "private_key": .string(key),
      "issuing_ca": .string(issuer), "ca_chain": .strings([issuer] + (hasRoot ? [try folder.text("root.pem")] : [])),
    ]
  }

  /// - Returns: the destination, and the file that `SIDE` writes.
  private func start(_ text: String, arguments: String = #""ip_sans=10.0.0.1""#, _ data: JSONObject? = nil) throws
    -> [String]
  {
    let body = JSONText(["data": .object(try data ?? respond())] as JSONObject).string
    server["PUT /v1/pki/issue/web"] = { _ in .json(body) }
    let text = text.replacing("SIDE", with: #"writeToFile "\#(folder.path)/side" "" "" "0644""#)
    try folder.write("in", #"{{ with pkiCert "pki/issue/web" "common_name=a" \#(arguments) }}\#(text){{ end }}"#)
    let settings = try configuration(
      """
      exit_after_auth = true
      template_config { exit_on_retry_failure = true }
      auto_auth { method "token_file" { config = { token_file_path = "\(folder.path)/token" } } }
      template { source = "\(folder.path)/in", destination = "\(folder.path)/out" }
      """)
    #expect(Agent(settings, try server.environment()).run() == 0)
    return [try folder.text("out"), (try? folder.text("side")) ?? ""]
  }

  @Test(arguments: [
    ("{{ .Cert }}{{ .Key }}{{ .CA | SIDE }}", 2), ("{{ .Cert }}{{ .Key }}{{ .Data.CA | SIDE }}", 2),
    (#"{{ .Cert }}{{ .Key }}{{ .CA }}{{ .CAChain | join "" | SIDE }}"#, 2),
    ("{{ .Cert }}{{ .Key }}{{ toJSON . | SIDE }}", 2), ("{{ .Cert }}{{ .Key }}{{ index .CAChain 1 }}", 2),
    ("{{ .Key }}{{ .Cert }}{{ .CA }}{{ range .CAChain }}{{ . }}{{ end }}", 1),
    ("{{ index .CAChain 1 }}{{ .CA }}{{ .Cert }}{{ .Key }}{{ .CA | SIDE }}", 1),
    ("{{ .Data.Cert }}{{ .Data.Key }}", 1),
  ])
  func aRestartGivesTheSameFiles(text: String, requests: Int) throws {
    let first = try start(text)
    #expect(try start(text) == first)
    #expect(issued == requests)
  }

  @Test func aChainWithoutItsRootIsKept() throws {
    for _ in 0..<2 {
      _ = try start("{{ .Key }}{{ .Cert }}{{ range .CAChain }}{{ . }}{{ end }}", respond(hasRoot: false))
    }
    #expect(issued == 1)
  }

  @Test func otherNamesOrAnotherKeyNeedANewCertificate() throws {
    let text = "{{ .Cert }}{{ .Key }}"
    for _ in 0..<2 { _ = try start(text, arguments: #""ip_sans=10.0.0.1""#) }
    #expect(issued == 1)
    _ = try start(text, arguments: #""ip_sans=10.0.0.2""#)
    _ = try start(text, arguments: #""ip_sans=10.0.0.1" "alt_names=b""#)
    try folder.run("cat a.pem root.key > out")
    _ = try start(text)
    #expect(issued == 4)
  }

  @Test(arguments: ["IP:10.0.0.2", "DNS:b", "email:b@example.com", "URI:spiffe://b"])
  func aRemovedNameNeedsANewCertificate(name: String) throws {
    try folder.run(
      """
      openssl req -x509 -key a.key -out a.pem -subj /CN=a -CA issuer.pem -CAkey issuer.key \\
        -addext basicConstraints=CA:false -addext subjectAltName=DNS:a,IP:10.0.0.1,\(name)
      """)
    for _ in 0..<2 { _ = try start("{{ .Cert }}{{ .Key }}") }
    #expect(issued == 2)
  }

  @Test func aBundleGivesOneCertificate() throws {
    let bundle = try respond(isBundle: true)
    #expect(try start("{{ .Cert }}", bundle).first == folder.text("a.pem"))
    var secret = Secret()
    secret.data = bundle
    #expect(SecretValidity(secret, isNew: true, at: WallClock.system.now()) != .unlimited)
    // In a KV engine, somebody can replace it at any time.
    #expect(SecretValidity(secret, isNew: false, at: WallClock.system.now()) == .unlimited)
  }
}
