internal import Client
internal import CommandFramework
internal import Cryptography
internal import JSONText
internal import Primitives
internal import X509

struct PKIReissueCommand: Command {
  let words = ["pki", "reissue"]
  let synopsis = "Create an intermediate authority like an existing one"
  let usage = "PARENT TEMPLATE MOUNT [K=V ...]"
  let details = """
    Works like "pki issue", with the subject, the names, the name constraints and the type of key of the
    issuer TEMPLATE. K=V pairs replace these values. The new authority gets its own key. Whoever manages
    the mount of TEMPLATE chooses what PARENT signs, so use "pki issue" for a tenant.

        $ coffer pki reissue -issuer_name=next pki/issuer/root team/issuer/default team ttl=43800h
    """
  let arity = Arity.atLeast(0)
  let takesData = true
  let sharedFlags: SharedFlags = [.client, .format, .field]
  let flags: [any AnyFlag] = [IntermediateCreation.kind, IntermediateCreation.issuerName]

  func run(_ call: Invocation) throws(CommandFailure) {
    guard call.arguments.count >= 3 else {
      throw .local("Not enough arguments: expected the parent issuer, the template issuer and the mount")
    }
    let creation = try IntermediateCreation(call, parent: call.path(0), template: call.path(1), mount: call.path(2))
    let template = try AuthorityData(call, creation.client, path: call.path(1))
    var fields = Self.fields(template.certificate)
    guard let constraints = Self.constraints(template.certificate) else {
      throw .remote("The name constraints of \(call.path(1)) cannot be copied. Use \"pki issue\"")
    }
    for member in constraints.members { fields[member.name] = member.value }
    for member in try DataArguments.parse(call.arguments.dropFirst(3), call.environment).members {
      fields[member.name] = member.value
      // Lengths belong to their type.
      if member.name == "key_type" { fields["key_bits"] = nil }
    }
    try creation.run(fields)
  }

  /// Nil if the fields cannot express one of them.
  private static func constraints(_ certificate: Certificate) -> JSONObject? {
    guard let constraints = NameConstraints(of: certificate) else { return nil }
    var fields: JSONObject = [:]
    for (effect, names) in [("permitted", constraints.permitted), ("excluded", constraints.excluded)] {
      let lists: [(kind: String, texts: [String])] = [
        ("dns_domains", names.dnsDomains), ("email_addresses", names.emailAddresses),
        ("uri_domains", names.uriDomains), ("ip_ranges", names.ipRanges.map(cidr)),
      ]
      for (kind, texts) in lists where !texts.isEmpty {
        if texts.contains(where: { $0.isEmpty || $0.contains(",") }) { return nil }
        fields["\(effect)_\(kind)"] = .strings(texts)
      }
    }
    return fields
  }

  /// Empty for a mask with gaps.
  private static func cidr(_ range: [UInt8]) -> String {
    let mask = range.suffix(range.count / 2)
    let bits: [Bool] = mask.flatMap { byte in (0..<8).map { byte & (0x80 >> $0) != 0 } }
    if bits.drop(while: \.self).contains(true) { return "" }
    return "\(IPAddress.text(Array(range.prefix(mask.count))))/\(bits.count(where: \.self))"
  }

  private static func fields(_ certificate: Certificate) -> JSONObject {
    typealias Kind = DistinguishedName.AttributeType
    let subject = certificate.subject
    var fields: JSONObject = ["common_name": .string(subject.commonName)]
    let lists = [
      ("organization", Kind.organization), ("ou", Kind.organizationalUnit), ("country", Kind.country),
      ("province", Kind.province), ("locality", Kind.locality), ("street_address", Kind.streetAddress),
      ("postal_code", Kind.postalCode),
    ]
    for (name, type) in lists where !subject.values(of: type).isEmpty {
      fields[name] = .strings(subject.values(of: type))
    }
    if let number = subject.values(of: Kind.serialNumber).last { fields["serial_number"] = .string(number) }
    let names = certificate.alternativeNames.dnsNames + certificate.alternativeNames.emailAddresses
    if names.isEmpty { fields["exclude_cn_from_sans"] = true }
    if !names.isEmpty { fields["alt_names"] = .string(names.joined(separator: ",")) }
    if !certificate.alternativeNames.uris.isEmpty { fields["uri_sans"] = .strings(certificate.alternativeNames.uris) }
    if let length = certificate.pathLength { fields["max_path_length"] = .int(length) }
    switch (try? AsymmetricKey(subjectPublicKeyInfo: certificate.publicKey))?.kind {
    case .rsa(let bits):
      fields["key_type"] = "rsa"
      fields["key_bits"] = .int(bits)
    case .ecdsa(let curve):
      fields["key_type"] = "ec"
      fields["key_bits"] = .int(curve == .p521 ? 521 : curve.fieldBytes * 8)
    case .ed25519: fields["key_type"] = "ed25519"
    default: break
    }
    return fields
  }
}
