internal import Injector
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import SecretMemory

/// The Secret from which all replicas take their certificates.
struct CertificateSecret {
  static let name = FixedNames.certificates
  /// For the newest certificate and the one before it.
  private static let prefixes = ["", "previous-"]

  /// Newest first. Damaged entries are left out, so they are replaced.
  static func certificates(in secret: KubernetesObject) -> [WebhookCertificate] {
    prefixes.compactMap { prefix in
      guard let authority = data(secret, prefix + "ca.crt"), let certificate = data(secret, prefix + "tls.crt"),
        let key = data(secret, prefix + "tls.key")
      else { return nil }
      return WebhookCertificate(
        authority: String(decoding: authority, as: UTF8.self),
        certificate: String(decoding: certificate, as: UTF8.self),
        key: SecretBytes(copying: key))
    }
  }

  /// The Secret with these certificates and nothing else. Its version makes the change fail after another one.
  static func object(
    _ certificates: [WebhookCertificate], namespace: String, replacing current: KubernetesObject?
  ) -> KubernetesObject {
    var secret = current ?? KubernetesObject(.secret, ObjectName(namespace: namespace, name: name))
    var data: JSONObject = [:]
    for (prefix, certificate) in zip(prefixes, certificates) {
      data[prefix + "ca.crt"] = .string(Base64.encode(Array(certificate.authority.utf8)))
      data[prefix + "tls.crt"] = .string(Base64.encode(Array(certificate.certificate.utf8)))
      data[prefix + "tls.key"] = .string(certificate.key.withBytes { Base64.encode(Array($0)) })
    }
    secret["data"] = .object(data)
    return secret
  }

  private static func data(_ secret: KubernetesObject, _ name: String) -> [UInt8]? {
    secret["data"]?[name]?.stringValue.flatMap { try? Base64.decode($0) }
  }
}
