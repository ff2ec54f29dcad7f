internal import COpenSSL
internal import Glibc
internal import HTTPClientAPI
internal import Primitives
internal import SecretMemory

/// Files with certificates and keys. Requests read them each time, so that a renewed file counts at once.
enum PEMFile {
  private static let maxBytes = 4 << 20

  /// - Parameter what: begins the error, which goes on with `: open PATH: REASON`.
  static func read(_ path: String, _ what: String) throws(HTTPClientError) -> SecretBytes {
    func failure(_ reason: String) -> HTTPClientError {
      HTTPClientError(.invalidRequest, "\(what): open \(path): \(reason)")
    }
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    if descriptor < 0 { throw failure(systemMessage(errno)) }
    defer { close(descriptor) }
    var status = stat()
    guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG else {
      throw failure(status.st_mode & S_IFMT == S_IFDIR ? systemMessage(EISDIR) : "not a file")
    }
    guard status.st_size <= maxBytes else { throw failure("the file is too large") }
    var problem: String?
    let bytes = SecretBytes(count: Int(status.st_size)) { memory in
      var filled = 0
      while filled < memory.count && problem == nil {
        let count = Glibc.read(descriptor, memory.baseAddress.map { $0 + filled }, memory.count - filled)
        if count < 0 { problem = systemMessage(errno) } else if count == 0 { problem = "the file has changed" }
        filled += max(0, count)
      }
    }
    if let problem { throw failure(problem) }
    return bytes
  }

  /// Why OpenSSL does not accept the certificates in a file; nil where it does. libcurl does not say it.
  static func fault(_ path: String) -> String? {
    guard let store = X509_STORE_new() else { return "out of memory" }
    defer { X509_STORE_free(store) }
    ERR_clear_error()
    if X509_STORE_load_file(store, path) == 1 { return nil }
    let code = ERR_peek_error()
    ERR_clear_error()
    let reason = ERR_reason_error_string(code).map { String(cString: $0) } ?? "not valid"
    return ERR_GET_LIB(code) == ERR_LIB_ASN1 ? "a damaged entry: \(reason)" : reason
  }
}

/// An error of the operating system in lower case, as in every other message.
func systemMessage(_ code: Int32) -> String {
  guard let text = strerror(code) else { return "error \(code)" }
  let message = String(cString: text)
  return message.prefix(1).lowercased() + message.dropFirst()
}
