internal import COpenSSL
internal import Cryptography
internal import GoTemplate
internal import Primitives
internal import SecretMemory

/// A certificate with its private key, both in PEM, as Sprig's functions make them.
struct IssuedCertificate: TemplateObject {
  let certificate: String
  let key: String

  var typeName: String { "sprig.certificate" }
  var fields: [TemplateField] { [TemplateField("Cert", .string(certificate)), TemplateField("Key", .string(key))] }

  /// What a new certificate is for.
  struct Request {
    let commonName: String
    /// Host names and IP addresses; nil for a certificate authority.
    let names: [String]?
    let days: Int64
  }

  init(certificate: String, key: String) {
    self.certificate = certificate
    self.key = key
  }

  /// - Parameters:
  ///   - key: PEM; nil for a new RSA key with 2048 bits.
  ///   - issuer: nil for a certificate that signs itself.
  init(
    _ request: Request, key: String?, issuer: IssuedCertificate?, random: RandomSource
  ) throws(TemplateError) {
    defer { ERR_clear_error() }
    let pem = if let key { key } else { try Self.newKey(.rsa(bits: 2048)) }
    let keyHandle = try Self.privateKey(pem)
    let issuerKey = try issuer.map { (issuer) throws(TemplateError) in try Self.privateKey(issuer.key) }
    let issuerCertificate = try issuer.map { (issuer) throws(TemplateError) in try Self.parsed(issuer.certificate) }
    guard let names = GENERAL_NAMES_new() else { throw TemplateError("the certificate cannot be created") }
    defer { GENERAL_NAMES_free(names) }
    for name in request.names ?? [] {
      guard coffer_names_add_server(names, name) == 1 else { throw TemplateError("\(name) is no valid name") }
    }
    // One bit less keeps the serial number positive.
    let serial = random.bytes(8).reduce(0) { $0 << 8 | UInt64($1) } >> 1
    let issued = coffer_certificate(
      keyHandle.pointer, request.commonName, request.names == nil ? nil : names, Int32(clamping: request.days), serial,
      issuerCertificate?.pointer, issuerKey?.pointer)
    guard let issued else { throw TemplateError("the certificate cannot be created") }
    defer { X509_free(issued) }
    guard let der = DER.encode({ i2d_X509(issued, $0) }) else {
      throw TemplateError("the certificate cannot be created")
    }
    certificate = PEM.encode("CERTIFICATE", der)
    self.key = pem
  }

  static func newKey(_ kind: AsymmetricKey.Kind) throws(TemplateError) -> String {
    do throws(CryptographyError) {
      let (label, der) = try AsymmetricKey.generate(kind).traditional()
      return PEM.encode(label, der.withBytes { Array($0) })
    } catch { throw TemplateError("the key cannot be created") }
  }

  private static func privateKey(_ pem: String) throws(TemplateError) -> OwnedPointer {
    let bytes = Array(PEMBlocks(pem).privateKey.utf8)
    guard let key = coffer_private_key(bytes, bytes.count) else { throw TemplateError("the private key is malformed") }
    return OwnedPointer(key, free: EVP_PKEY_free)
  }

  private static func parsed(_ pem: String) throws(TemplateError) -> OwnedPointer {
    guard let block = PEM.first(in: pem) else { throw TemplateError("the certificate is malformed") }
    let certificate = block.bytes.withUnsafeBufferPointer { der in
      var position = der.baseAddress
      return d2i_X509(nil, &position, der.count)
    }
    guard let certificate else { throw TemplateError("the certificate is malformed") }
    return OwnedPointer(certificate, free: X509_free)
  }
}

/// An object of OpenSSL that is freed with its last reference.
private final class OwnedPointer {
  let pointer: OpaquePointer
  private let free: (OpaquePointer?) -> Void

  init(_ pointer: OpaquePointer, free: @escaping (OpaquePointer?) -> Void) {
    self.pointer = pointer
    self.free = free
  }

  deinit { free(pointer) }
}
