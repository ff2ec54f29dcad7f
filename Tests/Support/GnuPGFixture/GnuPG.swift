internal import FolderFixture
internal import Glibc
internal import Primitives

/// The `gpg` command with its own temporary folder. Its agent ends with the folder.
package final class GnuPG {
  private let home: TemporaryFolder = TemporaryFolder()
  private var folder: String { home.path }

  package init() {}

  deinit { _ = try? run("gpgconf --kill all") }

  struct Failure: Error { let text: String }

  /// Runs a shell command and returns its output.
  @discardableResult
  package func run(_ command: String, input: [UInt8] = []) throws -> [UInt8] {
    let file = "\(folder)/input"
    let descriptor = open(file, O_WRONLY | O_CREAT | O_TRUNC, 0o600)
    defer { unlink(file) }
    guard write(descriptor, input, input.count) == input.count, close(descriptor) == 0,
      let pipe = popen("export GNUPGHOME='\(folder)'; { \(command); } < \(file) 2> /dev/null", "r")
    else { throw Failure(text: command) }
    var output: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 4096)
    while case let count = fread(&buffer, 1, buffer.count, pipe), count > 0 { output += buffer[..<count] }
    guard pclose(pipe) == 0 else { throw Failure(text: command) }
    return output
  }

  /// Creates a key and returns the public one in base64.
  package func makeKey(_ name: String, algorithm: String = "future-default", expires: String = "never") throws -> String
  {
    try run("gpg --batch --passphrase '' --quick-generate-key \(name) \(algorithm) default \(expires)")
    return try export(name)
  }

  package func export(_ name: String) throws -> String { Base64.encode(try run("gpg --export \(name)")) }

  package func decrypt(_ message: [UInt8]) throws -> String {
    String(decoding: try run("gpg --batch --decrypt", input: message), as: UTF8.self)
  }
}
