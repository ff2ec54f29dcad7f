internal import FolderFixture
internal import Glibc
package import HTTPServer
internal import Primitives

/// A certificate with its key, made by the openssl program in a folder that is removed at the test's end.
package final class Identity: Sendable {
  private let folder: TemporaryFolder = TemporaryFolder()
  package let certificateFile: String
  package let keyFile: String

  /// - Parameter names: as in `subjectAltName`.
  package init(_ names: String = "IP:127.0.0.1") {
    certificateFile = folder["certificate.pem"]
    keyFile = folder["key.pem"]
    Self.run([
      "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
      "-subj", "/CN=test", "-addext", "subjectAltName=\(names)", "-keyout", keyFile, "-out", certificateFile,
    ])
  }

  /// PEM.
  package var certificate: String { Self.text(certificateFile) }
  /// PEM.
  package var key: String { Self.text(keyFile) }
  package var server: TLSSettings { TLSSettings(certificateFile: certificateFile, keyFile: keyFile) }

  private static func text(_ path: String) -> String {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    if descriptor < 0 { return "" }
    defer { close(descriptor) }
    var bytes = [UInt8](repeating: 0, count: 64 << 10)
    let count = read(descriptor, &bytes, bytes.count)
    return String(decoding: bytes.prefix(max(0, count)), as: UTF8.self)
  }

  private static func run(_ arguments: [String]) {
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_addopen(&actions, 2, "/dev/null", O_WRONLY, 0)
    let strings = arguments.map { strdup($0) } + [nil]
    defer { for string in strings { free(string) } }
    var child = pid_t()
    guard posix_spawnp(&child, arguments[0], &actions, nil, strings, environ) == 0 else { return }
    waitpid(child, nil, 0)
  }
}
