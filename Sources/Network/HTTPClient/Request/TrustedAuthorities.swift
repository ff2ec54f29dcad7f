internal import Files
internal import HTTPClientAPI
internal import Primitives

/// The certificates that a request trusts.
enum TrustedAuthorities {
  /// PEM; empty where the request names none and the system's store counts.
  static func pem(_ tls: OutboundTLS) throws(HTTPClientError) -> String {
    var parts = tls.authorities.isEmpty ? [] : [tls.authorities]
    if !tls.authorityFile.isEmpty { parts.append(try text(tls.authorityFile, "Error loading CA File")) }
    if !tls.authorityFolder.isEmpty { parts += try folder(tls.authorityFolder) }
    return parts.joined(separator: "\n")
  }

  private static func folder(_ path: String) throws(HTTPClientError) -> [String] {
    let what = "Error loading CA path"
    let names: [String]
    do throws(FileFailure) { names = try Folder.names(in: path) } catch {
      throw HTTPClientError(.invalidRequest, "\(what): open \(path): \(SystemError.goText(error.code))")
    }
    var parts: [String] = []
    for name in names {
      // Folders can contain other things beside certificates.
      if name.hasPrefix(".") || PEMFile.fault("\(path)/\(name)") != nil { continue }
      parts.append(try text("\(path)/\(name)", what))
    }
    if parts.isEmpty { throw HTTPClientError(.invalidRequest, "\(what): no certificate in \(path)") }
    return parts
  }

  private static func text(_ path: String, _ what: String) throws(HTTPClientError) -> String {
    let text = try PEMFile.read(path, what).withBytes { String(decoding: $0, as: UTF8.self) }
    // Without any text, the system's store would count.
    if text.isEmpty { throw HTTPClientError(.invalidRequest, "\(what): \(path): the file is empty") }
    return text
  }
}
