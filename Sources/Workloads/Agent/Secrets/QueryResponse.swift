internal import Client
internal import Cryptography
internal import GoTemplate
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import WorkloadAccess

/// The response to a query, kept for later renderings.
struct QueryResponse: Sendable, Equatable {
  /// The envelope in JSON. It is parsed for each rendering, because templates can change the values that they get.
  private let json: SecretBytes

  /// Whether it is a certificate from the template's destination, which may lack some parts.
  let isFromFile: Bool

  init(_ secret: Secret, isFromFile: Bool = false) {
    self.isFromFile = isFromFile
    var secret = secret
    // It differs in each response.
    secret.requestID = ""
    json = SecretBytes(copying: JSONText(secret.json).bytes)
  }

  var secret: Secret { (try? Secret(body: json.withBytes { Array($0) })) ?? Secret() }

  /// A digest of what templates depend on. It leaves out a static role's counter.
  /// - Parameter withMetadata: false to leave out the version of a KV secret and the times of a rotation, too.
  func digest(withMetadata: Bool) -> [UInt8] {
    var secret = secret
    secret.data = secret.data.map(withMetadata ? SecretValue.steady : SecretValue.of)
    return HashFunction.sha256.digest(of: JSONText(sorting: secret.json).bytes)
  }

  /// Whether no template would be rendered again for the difference.
  func rendersLike(_ other: QueryResponse) -> Bool {
    self == other || isFromFile == other.isFromFile && digest(withMetadata: true) == other.digest(withMetadata: true)
  }

  /// What the template functions return.
  func value(for kind: SecretQuery.Kind) -> TemplateValue {
    switch kind {
    case .read, .write: .object(TemplateSecret(secret))
    case .list: .strings((secret.data?["keys"]?.arrayValue ?? []).compactMap(\.stringValue).sorted(by: <))
    case .certificate: .object(TemplateCertificate(secret))
    }
  }
}

/// A secret as templates see it.
struct TemplateSecret: TemplateObject {
  let secret: Secret

  init(_ secret: Secret) { self.secret = secret }

  var typeName: String { "*dependency.Secret" }

  var fields: [TemplateField] {
    [
      TemplateField("RequestID", .string(secret.requestID)), TemplateField("LeaseID", .string(secret.leaseID)),
      TemplateField("LeaseDuration", .int(secret.leaseDuration)), TemplateField("Renewable", .bool(secret.renewable)),
      TemplateField("Data", TemplateValue(.object(secret.data ?? [:]), numbers: .text)),
      TemplateField("Warnings", .strings(secret.warnings ?? [])),
      TemplateField("Auth", secret.auth.map { .object(TemplateAuth(auth: $0)) } ?? .null),
      TemplateField("WrapInfo", secret.wrapInfo.map { .object(TemplateWrapInfo(info: $0)) } ?? .null),
    ]
  }
}

struct TemplateAuth: TemplateObject {
  let auth: Secret.Auth

  var typeName: String { "*dependency.SecretAuth" }

  var fields: [TemplateField] {
    [
      TemplateField("ClientToken", .string(auth.clientToken)), TemplateField("Accessor", .string(auth.accessor)),
      TemplateField("Policies", .strings(auth.policies)),
      TemplateField("Metadata", TemplateValue(.object(auth.metadata ?? [:]), numbers: .text)),
      TemplateField("LeaseDuration", .int(auth.leaseDuration)), TemplateField("Renewable", .bool(auth.renewable)),
    ]
  }
}

struct TemplateWrapInfo: TemplateObject {
  let info: Secret.WrapInfo

  var typeName: String { "*dependency.SecretWrapInfo" }

  var fields: [TemplateField] {
    [
      TemplateField("Token", .string(info.token)), TemplateField("TTL", .int(info.ttl)),
      TemplateField("CreationTime", .string(info.creationTime)),
      TemplateField("WrappedAccessor", .string(info.wrappedAccessor)),
    ]
  }
}
