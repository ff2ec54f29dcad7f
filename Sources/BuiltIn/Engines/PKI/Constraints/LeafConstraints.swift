internal import EngineAPI
internal import Primitives
internal import X509

/// What a role decides about the content of a certificate. The decision depends only on the request and the role; the
/// code that signs applies it.
struct LeafConstraints: Sendable, Equatable {
  let subject: Subject
  let names: AlternativeNames
  let keyUsage: KeyUsage
  /// Object identifiers.
  let extendedKeyUsage: [String]
  let policies: [CertificatePolicy]
  let hasBasicConstraints: Bool

  /// - Parameter role: its templates are rendered.
  /// - Throws: if the role does not allow the request.
  init(_ request: LeafRequest, role: PKIRole) throws(EngineError) {
    if request.commonName.isEmpty, role.requiresCommonName {
      throw .invalid(
        "the common_name field is required, or must be provided in a CSR with \"use_csr_common_name\" set to true, "
          + "unless \"require_cn\" is set to false")
    }
    if !request.serialNumber.isEmpty,
      !role.allowedSerialNumbers.contains(where: {
        Glob.matches($0, request.serialNumber)
      })
    {
      throw .invalid("serial_number \(request.serialNumber) not allowed by this role")
    }
    guard request.commonName.isEmpty || role.allows(commonName: request.commonName) else {
      throw .invalid("common name \(request.commonName) not allowed by this role").concerning("common_name")
    }

    var names = request.names
    if !request.excludesCommonName { try names.add(commonName: request.commonName) }
    try names.normalize()
    try role.check(names, from: request.source)
    for id in request.userIDs where !role.allows(userID: id) {
      throw .invalid("user_id \(id) is not allowed by this role")
    }
    self.names = names

    var subject = role.subject
    subject.commonName = request.commonName
    subject.serialNumber = request.serialNumber
    subject.userIDs = request.userIDs
    try subject.check()
    self.subject = subject
    keyUsage = UsageNames.keyUsage(role.keyUsage)
    extendedKeyUsage = UsageNames.purposes(of: role)
    policies = try CertificatePolicyText.policies(role.policies)
    hasBasicConstraints = role.hasBasicConstraints
  }
}
