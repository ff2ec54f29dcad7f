internal import COpenSSL
internal import MemoryFiles
internal import Primitives
package import SecretMemory

/// How a client verifies servers and authenticates itself. All texts are in PEM.
package struct TLSClientSettings: Sendable {
  /// The trusted authorities. Empty for those of the system.
  package var authorities = ""
  /// The client's certificate and its private key, in any order.
  package var certificateAndKey: SecretBytes?
  /// The name that the server's certificate must contain. Empty for the host's.
  package var serverName = ""
  package var skipsVerification = false
  /// The protocol to ask for by ALPN.
  package var applicationProtocol: String?

  package init() {}
}

/// The TLS configuration of a client's connections.
package final class TLSClientContext: @unchecked Sendable {
  // Unchecked because OpenSSL counts references atomically, and nothing changes the context after `init`.
  private let context: OpaquePointer
  private let settings: TLSClientSettings

  package init(_ settings: TLSClientSettings) throws(SocketError) {
    guard let context = SSL_CTX_new(TLS_client_method()) else {
      throw SocketError(.usage, "OpenSSL cannot create a TLS context")
    }
    self.context = context
    self.settings = settings
    // Otherwise OpenSSL would ask for the password of a key on the terminal.
    SSL_CTX_set_default_passwd_cb(context) { _, _, _, _ in -1 }
    SSL_CTX_set_verify(context, settings.skipsVerification ? SSL_VERIFY_NONE : SSL_VERIFY_PEER, nil)
    defer { ERR_clear_error() }
    if let name = settings.applicationProtocol {
      let list: [UInt8] = [UInt8(clamping: name.utf8.count)] + name.utf8
      guard SSL_CTX_set_alpn_protos(context, list, UInt32(list.count)) == 0 else {
        throw SocketError(.usage, "the name of the application protocol is not valid")
      }
    }
    if settings.authorities.isEmpty {
      SSL_CTX_set_default_verify_paths(context)
    } else {
      let file = try Self.file(SecretBytes(copying: settings.authorities.utf8))
      guard SSL_CTX_load_verify_locations(context, file.path, nil) == 1 else {
        throw SocketError(.usage, "the CA certificate is not a certificate in PEM format")
      }
    }
    if let identity = settings.certificateAndKey {
      let file = try Self.file(identity)
      guard SSL_CTX_use_certificate_chain_file(context, file.path) == 1 else {
        throw SocketError(.usage, "the client certificate is not a certificate in PEM format")
      }
      guard SSL_CTX_use_PrivateKey_file(context, file.path, SSL_FILETYPE_PEM) == 1 else {
        throw SocketError(.usage, "the client certificate has no matching, unencrypted private key in PEM format")
      }
    }
  }

  deinit { SSL_CTX_free(context) }

  private static func file(_ contents: SecretBytes) throws(SocketError) -> MemoryFile {
    guard let file = MemoryFile(contents) else {
      throw SocketError(.usage, "cannot create a file in memory for a certificate")
    }
    return file
  }

  /// The TLS state of a connection to the host. The caller must free it.
  func connection(to host: String, over descriptor: Int32) throws(SocketError) -> OpaquePointer {
    guard let tls = SSL_new(context) else { throw SocketError(.tls, "OpenSSL cannot create a TLS connection") }
    let name = settings.serverName.isEmpty ? host : settings.serverName
    let isAddress = X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(tls), name) == 1
    ERR_clear_error()
    // As in `ServerIdentity`: only the alternative names count.
    SSL_set_hostflags(tls, UInt32(X509_CHECK_FLAG_NEVER_CHECK_SUBJECT))
    let isSet = isAddress || SSL_set1_host(tls, name) == 1
    if !isAddress {
      // The macro SSL_set_tlsext_host_name. Servers can choose their certificate by this name.
      var name = Array(name.utf8CString)
      SSL_ctrl(tls, Int32(SSL_CTRL_SET_TLSEXT_HOSTNAME), Int(TLSEXT_NAMETYPE_host_name), &name)
    }
    guard isSet, SSL_set_fd(tls, descriptor) == 1 else {
      SSL_free(tls)
      throw SocketError(.tls, "the server's name is not valid for TLS")
    }
    return tls
  }
}
