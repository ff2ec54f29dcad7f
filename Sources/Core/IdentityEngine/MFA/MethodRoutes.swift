internal import EngineAPI
internal import JSONText
internal import Kernel
internal import LoginMFA
internal import Primitives

extension IdentityEngine {
  static let mfaRoutes: [Route<IdentityEngine>] =
    enrolmentRoutes + MFAMethod.Kind.allCases.flatMap(mfaMethodRoutes) + anyMFAMethodRoutes + enforcementRoutes

  private static func mfaMethodRoutes(_ kind: MFAMethod.Kind) -> [Route<IdentityEngine>] {
    let path = "mfa/method/\(kind.rawValue)/"
    let fields = MethodFields.all(kind)
    return [
      Route(
        RoutePattern(stringLiteral: path), fields: fields,
        summary: "Creates an MFA method of type \(kind.rawValue), or lists the methods of this type",
        otherPaths: { try methodPaths($1) },
        [.update: { try writeMethod($1, kind) }, .list: { try listMethods($1, kind) }]),
      Route(
        RoutePattern(stringLiteral: path + "{method_id}"), fields: fields,
        summary: "An MFA method of type \(kind.rawValue)", otherPaths: { try methodPaths($1) },
        [
          .read: { try readMethod($1, kind) }, .update: { try writeMethod($1, kind) },
          .delete: { try deleteMethod($1, kind) },
        ]),
    ]
  }

  private static let anyMFAMethodRoutes: [Route<IdentityEngine>] = [
    Route("mfa/method/", summary: "The ids of all MFA methods", [.list: { try listMethods($1, nil) }]),
    Route(
      "mfa/method/{method_id}", fields: [MethodFields.methodID.description], summary: "An MFA method of any type",
      otherPaths: { try methodPaths($1) },
      [
        .read: { try readMethod($1, nil) },
        .update: { _, call in
          _ = try methodID(call)
          throw EngineError.unsupportedOperation
        },
      ]),
  ]

  /// A method is at its ID, with and without its type. A write without an ID selects it by its name.
  private static func methodPaths(_ call: Call) throws -> [String] {
    let (id, name) = (call.capture(MethodFields.methodID.name), try call[MethodFields.name] ?? "")
    return try call.mfa.configuration.methods.filter { $0.id == id || (!name.isEmpty && $0.name == name) }.flatMap {
      ["mfa/method/\($0.id)", "mfa/method/\($0.kind.rawValue)/\($0.id)"]
    }
  }

  /// The requested method. Nil if it is of another type than the path requires.
  private static func method(_ call: Call, _ kind: MFAMethod.Kind?) throws -> MFAMethod? {
    guard let method = try call.mfa.configuration.method(id: methodID(call)), kind == nil || method.kind == kind else {
      return nil
    }
    return method
  }

  /// - Throws: if the path segment cannot be an id, for example if it is a misspelt type.
  private static func methodID(_ call: Call) throws -> String {
    let id = call.capture(MethodFields.methodID.name)
    let lengths = id.utf8.split(separator: UInt8(ascii: "-"), omittingEmptySubsequences: false).map(\.count)
    guard lengths == [8, 4, 4, 4, 12] else { throw EngineError.unsupportedPath }
    return id
  }

  private static func readMethod(_ call: Call, _ kind: MFAMethod.Kind?) throws -> Reply {
    guard let method = try method(call, nil) else { return .none }
    if let kind, method.kind != kind {
      throw EngineError.invalid("failed to find the method ID under MFA type \(kind.rawValue).")
    }
    return .data(responseData(method))
  }

  private static func listMethods(_ call: Call, _ kind: MFAMethod.Kind?) throws -> Reply {
    let methods = try call.mfa.configuration.methods.filter { kind == nil || $0.kind == kind }
    return .keys(methods.map(\.id), info: JSONObject(methods.map { ($0.id, .object(responseData($0))) }))
  }

  private static func writeMethod(_ call: Call, _ kind: MFAMethod.Kind) throws -> Reply {
    let hasID = call.captures[MethodFields.methodID.name] != nil
    var existing: MFAMethod?
    if hasID {
      existing = try method(call, kind)
      if existing == nil {
        throw EngineError.invalid("there is no MFA method of type \"\(kind.rawValue)\" with that id")
      }
    } else if let name = try call[MethodFields.name], !name.isEmpty {
      existing = try call.mfa.configuration.methods.first { $0.name == name && $0.kind == kind }
    }
    let name = try call[MethodFields.name] ?? existing?.name ?? ""
    guard name.utf8.count <= 256, name.utf8.allSatisfy({ $0 > 0x20 && $0 != 0x7F && $0 != UInt8(ascii: ":") }) else {
      // In the header `X-Vault-MFA`, a colon follows the name.
      throw EngineError.invalid("method_name can have at most 256 bytes, without colons, spaces and control characters")
    }
    let settings = try MethodFields.settings(kind, call, replacing: existing?.settings)
    let method = MFAMethod(id: try existing?.id ?? call.identity.store.newID(), name: name, settings: settings)
    try call.mfa.configuration.put(method)
    return hasID ? .none : .data(["method_id": .string(method.id)])
  }

  private static func deleteMethod(_ call: Call, _ kind: MFAMethod.Kind) throws -> Reply {
    guard let method = try method(call, kind) else { return .none }
    try call.mfa.configuration.deleteMethod(id: method.id)
    return .none
  }

  /// The method in responses, without secrets.
  private static func responseData(_ method: MFAMethod) -> JSONObject {
    var object: JSONObject = [
      "id": .string(method.id), "name": .string(method.name), "namespace_id": "root", "namespace_path": "",
      "type": .string(method.kind.rawValue),
    ]
    if method.kind != .totp { object["mount_accessor"] = "" }
    switch method.settings {
    case .totp(let totp):
      object["algorithm"] = .string(totp.parameters.algorithm.rawValue)
      object["digits"] = .int(totp.parameters.digits.rawValue)
      object["issuer"] = .string(totp.issuer)
      object["key_size"] = .int(totp.keySize)
      object["max_validation_attempts"] = .int(totp.maxAttempts)
      object["period"] = .int(totp.parameters.period.seconds)
      object["qr_size"] = .int(totp.qrSize)
      object["skew"] = .int(totp.parameters.skew.rawValue)
    case .duo(let duo):
      object["api_hostname"] = .string(duo.hostname)
      object["integration_key"] = .string(duo.integrationKey)
      object["pushinfo"] = .string(duo.pushInfo)
      object["use_passcode"] = .bool(duo.usesPasscode)
      object["username_format"] = .string(duo.usernameFormat)
    case .okta(let okta):
      object["base_url"] = .string(okta.baseURL)
      object["org_name"] = .string(okta.organisation)
      object["primary_email"] = .bool(okta.primaryEmail)
      object["username_format"] = .string(okta.usernameFormat)
    case .pingID(let ping):
      let properties = ping.properties
      for name in ["admin_url", "authenticator_url", "idp_url", "org_alias"] {
        object[name] = .string(properties[name] ?? "")
      }
      object["use_signature"] = .bool(properties["use_signature"] == "true")
      object["username_format"] = .string(ping.usernameFormat)
    }
    return object
  }
}

extension Call {
  /// The MFA configuration and the enrolments.
  var mfa: SecondFactors {
    get throws { try namespace.secondFactors }
  }
}
