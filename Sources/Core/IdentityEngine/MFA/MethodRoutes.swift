internal import EngineAPI
internal import JSONText
internal import Kernel
internal import LoginMFA
internal import Primitives

/// The fields that all types of MFA methods have.
enum MethodFields {
  static let methodID = Field.string("method_id", "The id of the method.")
  static let name = Field.string("method_name", "A unique name, which clients can use instead of the id.")
}

extension IdentityEngine {
  static let mfaRoutes: [Route<IdentityEngine>] =
    enrolmentRoutes + MFAMethod.Kind.allCases.flatMap(mfaMethodRoutes) + anyMFAMethodRoutes + enforcementRoutes
    + enrolmentListRoutes

  private static func mfaMethodRoutes(_ kind: MFAMethod.Kind) -> [Route<IdentityEngine>] {
    let path = "mfa/method/\(kind.rawValue)/"
    let fields: [FieldDescription] = [MethodFields.methodID.description, MethodFields.name.description] + kind.fields
    return [
      Route(
        RoutePattern(stringLiteral: path), fields: fields,
        summary: "Creates an MFA method of type \(kind.rawValue), or lists the methods of this type",
        otherPaths: { try methodPaths($1) },
        [.update: { try writeMethod($1, kind) }, .list: { try listMethods($1, kind) }]),
      Route(
        RoutePattern(stringLiteral: path + "{method_id}"), traits: .replacesObject, fields: fields,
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
    let id = call.capture(MethodFields.methodID.name)
    let name = try call[MethodFields.name] ?? ""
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
    return .data(try call.responses.withNamespace(method.responseFields))
  }

  private static func listMethods(_ call: Call, _ kind: MFAMethod.Kind?) throws -> Reply {
    let methods = try call.mfa.configuration.methods.filter { kind == nil || $0.kind == kind }
    let responses = try call.responses
    return .keys(
      methods.map(\.id), info: JSONObject(methods.map { ($0.id, .object(responses.withNamespace($0.responseFields))) }))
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
    let settings = try kind.settings(in: call, replacing: existing?.settings)
    let method = MFAMethod(id: try existing?.id ?? call.identity.store.newID(), name: name, settings: settings)
    try call.noteResets(among: kind.fields, from: existing?.responseFields, to: method.responseFields)
    try call.mfa.configuration.put(method)
    return hasID ? .none : .data(["method_id": .string(method.id)])
  }

  private static func deleteMethod(_ call: Call, _ kind: MFAMethod.Kind) throws -> Reply {
    guard let method = try method(call, kind) else { return .none }
    try call.mfa.configuration.deleteMethod(id: method.id)
    return .none
  }
}

extension Call {
  /// The MFA configuration and the enrolments.
  var mfa: SecondFactors {
    get throws { try namespace.secondFactors }
  }
}
