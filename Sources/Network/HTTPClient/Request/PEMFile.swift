internal import COpenSSL
internal import Files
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
    func attempt<Value>(_ step: () throws(FileFailure) -> Value) throws(HTTPClientError) -> Value {
      do throws(FileFailure) { return try step() } catch { throw failure(SystemError.goText(error.code)) }
    }
    let file = try attempt { () throws(FileFailure) in try OpenFile.reading(path) }
    guard let status = try? file.status() else { throw failure("not a file") }
    guard status.isRegularFile else { throw failure(status.isFolder ? SystemError.goText(EISDIR) : "not a file") }
    guard status.st_size <= maxBytes else { throw failure("the file is too large") }
    let bytes = try attempt { () throws(FileFailure) in try file.readSecret(upTo: Int(status.st_size)) }
    guard bytes.count == status.st_size else { throw failure("the file has changed") }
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
