internal import Client
internal import Cryptography
internal import GoTemplate
internal import JSONText
internal import Primitives
internal import X509

/// What `pkiCert` returns: PEM texts that end with a line feed.
struct TemplateCertificate: TemplateObject {
  let certificate: String
  let authority: String
  let chain: [String]
  private let key: String

  var typeName: String { "dependency.PemEncoded" }

  init(_ secret: Secret) {
    certificate = Self.block(secret.data?["certificate"], "CERTIFICATE")
    key = Self.block(secret.data?["private_key"], "PRIVATE KEY")
    authority = Self.block(secret.data?["issuing_ca"], "CERTIFICATE")
    let all = (secret.data?["ca_chain"]?.arrayValue ?? []).map { Self.block($0, "CERTIFICATE") }
    chain = all.isEmpty && !authority.isEmpty ? [authority] : all
  }

  var fields: [TemplateField] {
    let texts = [
      TemplateField("Cert", .string(certificate)), TemplateField("Key", .string(key)),
      TemplateField("CA", .string(authority)), TemplateField("CAChain", .strings(chain)),
    ]
    // Some templates use `.Data.Cert`.
    let data = StringMap(uniqueKeysWithValues: texts.map { ($0.name, $0.value) })
    return texts + [TemplateField("Data", .map(data))]
  }

  /// The first block of a kind. With `format=pem_bundle`, the certificate comes with its key and its issuers.
  private static func block(_ value: JSONValue?, _ kind: String) -> String {
    let text = (value?.stringValue ?? "").trimmingWhitespace()
    guard let blocks = PEM.all(in: text) else { return text + "\n" }
    return blocks.first { $0.label.hasSuffix(kind) }.map { PEM.encode($0.label, $0.bytes) } ?? ""
  }
}

/// A certificate from a template's destination. The file has only what the template has written there, so this notes
/// which parts the template reads.
final class KeptCertificate: TemplateObject {
  let parts: TemplateCertificate
  private let read = Locked<StringSet>([])

  init(_ secret: Secret) { parts = TemplateCertificate(secret) }

  var typeName: String { parts.typeName }

  var fields: [TemplateField] {
    read.withLock { $0 = ["CA", "CAChain"] }
    return parts.fields
  }

  func call(_ method: String, _ call: FunctionCall) throws(TemplateError) -> TemplateValue? {
    guard call.arguments.isEmpty else { return nil }
    if method == "Data" { return .object(self) }
    read.withLock { _ = $0.insert(method) }
    return parts.fields.first { $0.name == method }?.value
  }

  /// Whether the template has got all that a new certificate would give it.
  /// - Parameter writesOtherFiles: these may have more of the chain than the destination.
  func wasSufficient(writesOtherFiles: Bool) -> Bool {
    let (readsAuthority, readsChain) = read.withLock { ($0.contains("CA"), $0.contains("CAChain")) }
    if readsAuthority || readsChain, parts.authority.isEmpty { return false }
    guard readsChain, writesOtherFiles else { return true }
    return ((try? Certificate.all(pem: parts.chain.joined())) ?? []).contains { $0.hasSignature(of: $0) }
  }
}
