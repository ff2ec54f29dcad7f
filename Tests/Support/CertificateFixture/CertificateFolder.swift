internal import FolderFixture
internal import Glibc
package import Primitives

/// A temporary folder in which tests make certificates with the `openssl` command. `issue` writes NAME.pem and
/// NAME.key.
///
/// Certificates are valid from 2026 on. Tests that do not use the machine's clock take `now` as the time.
package final class CertificateFolder: Sendable {
  package struct CommandFailed: Error { package let script: String }

  package static let now = Timestamp(rfc3339: "2027-01-01T00:00:00Z")!

  private let folder: TemporaryFolder = TemporaryFolder()
  package var path: String { folder.path }

  package init() {}

  /// - Parameters:
  ///   - subject: as `/O=Shop/CN=web`.
  ///   - issuer: the name of an earlier certificate; nil for a self-signed one.
  ///   - extensions: lines of the notation of x509v3_config(5) beside the key identifiers.
  @discardableResult
  package func issue(
    _ name: String, _ subject: String, by issuer: String? = nil, serial: String = "4711", _ extensions: [String] = [],
    identifiers: Bool = true, from start: String = "20260101000000Z", until end: String = "20991231000000Z",
    key: String = "ec -pkeyopt ec_paramgen_curve:P-256", options: String = ""
  ) throws -> String {
    let keyIdentifiers = identifiers ? ["subjectKeyIdentifier=hash", "authorityKeyIdentifier=keyid"] : []
    let lines = ["[req]", "distinguished_name=d", "x509_extensions=e", "[d]", "[e]"] + keyIdentifiers + extensions
    try write(name + ".cnf", lines.joined(separator: "\n") + "\n")
    let signer = issuer.map { "-CA \($0).pem -CAkey \($0).key" } ?? ""
    try run(
      """
      openssl req -x509 -config \(name).cnf -newkey \(key) -nodes -keyout \(name).key -out \(name).pem \
      -subj '\(subject)' -utf8 -not_before \(start) -not_after \(end) -set_serial \(serial) \(signer) \(options)
      """)
    return try text(name + ".pem")
  }

  /// An authority that may sign certificates and CRLs.
  @discardableResult
  package func authority(
    _ name: String, _ subject: String, by issuer: String? = nil, _ extensions: [String] = []
  ) throws -> String {
    try issue(
      name, subject, by: issuer, serial: "1",
      ["basicConstraints=critical,CA:true", "keyUsage=critical,keyCertSign,cRLSign"] + extensions)
  }

  /// Revokes certificates and returns the authority's CRL, in PEM.
  package func crl(of authority: String, revoking names: [String], extensions: String = "") throws -> String {
    try write(
      "ca.cnf",
      "[ca]\ndefault_ca=c\n[c]\ndatabase=index\ncrlnumber=number\ndefault_md=sha256\ncrl_extensions=e\n[e]\n\(extensions)\n"
    )
    let issuer = "-config ca.cnf -cert \(authority).pem -keyfile \(authority).key"
    let revocations = names.map { "openssl ca \(issuer) -revoke \($0).pem\n" }.joined()
    try run(
      """
      : > index; [ -e number ] || echo 01 > number
      \(revocations)openssl ca \(issuer) -gencrl -crl_lastupdate 20261201000000Z -crl_nextupdate 20270201000000Z -out list.pem
      """)
    return try text("list.pem")
  }

  package func run(_ script: String) throws {
    let command = "cd '\(path)' && { set -e\n\(script)\n} > command.log 2>&1"
    var arguments: [UnsafeMutablePointer<CChar>?] = (["sh", "-c", command] as [String]).map { strdup($0) } + [nil]
    defer { for argument in arguments { free(argument) } }
    var process: pid_t = 0
    var status: Int32 = 0
    guard posix_spawnp(&process, "sh", nil, nil, &arguments, environ) == 0, waitpid(process, &status, 0) == process,
      status == 0
    else { throw CommandFailed(script: script) }
  }

  package func write(_ name: String, _ text: String) throws { try write(name, Array(text.utf8)) }

  package func write(_ name: String, _ bytes: [UInt8]) throws {
    guard let file = fopen(path + "/" + name, "w") else { throw CommandFailed(script: "write " + name) }
    defer { fclose(file) }
    guard fwrite(bytes, 1, bytes.count, file) == bytes.count else { throw CommandFailed(script: "write " + name) }
  }

  package func text(_ name: String) throws -> String { String(decoding: try bytes(name), as: UTF8.self) }

  package func bytes(_ name: String) throws -> [UInt8] {
    guard let file = fopen(path + "/" + name, "r") else { throw CommandFailed(script: "read " + name) }
    defer { fclose(file) }
    var bytes: [UInt8] = []
    while case let byte = getc(file), byte != EOF { bytes.append(UInt8(truncatingIfNeeded: byte)) }
    return bytes
  }
}
