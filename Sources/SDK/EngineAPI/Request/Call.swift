package import JSONText
package import Primitives

/// Data about a request for the kernel's own engines. Other engines can only ask the questions below.
package protocol CallOrigin: Sendable {
  /// Whether the caller's policies have a `deny` or a factor for this whole path. A handler that walks folders asks
  /// for each.
  func denies(_ operation: Operation, _ path: String) throws -> Bool

  /// Whether the caller's policies have the capability for this whole path.
  func grants(_ operation: Operation, _ path: String) throws -> Bool

  /// Whether their rule for this whole path asks for approvals.
  func hasFactors(_ operation: Operation, _ path: String) throws -> Bool

  /// What the caller's policies would hide in a list or scan of this whole path; nil if nothing.
  func nameFilter(_ operation: Operation, _ folder: String) throws -> (any NameFilter)?

  /// Checks the caller's credentials again, under the lockout of an auth method. No token is issued.
  /// - Throws: 403 if the user is locked out, or if the caller's token is not from a login with this auth method.
  func reauthenticate(mountAccessor: String, name: String, login: () throws -> Reply) throws

  /// For a login that is refused: the user leaves the auth method's external groups but these, and joins none.
  func endMemberships(
    mountAccessor: String, name: String, except groups: [String],
    ifLastLogin isAlike: (_ aliasMetadata: StringMap<String>) throws -> Bool) throws

  /// For a user that is deleted: revokes the tokens of its logins, refuses those in progress, and deletes its alias.
  /// - Parameter loginFolder: the whole path to which a login adds the name, in any letter case.
  /// - Returns: whether the auth method is tuned to issue batch tokens, which cannot be revoked.
  func endLogins(mountAccessor: String, name: String, loginFolder: String) throws -> Bool

  /// Does nothing unless the request is a login.
  func noteLogin(_ change: (inout LoginNotes) -> Void)

  /// See `Call.noteResets`.
  func noteResets(of fields: [String]) throws

  /// Whether the write converts a record of another server, which may have what a client could not write.
  var isConversion: Bool { get }
}

extension CallOrigin {
  /// No policy limits what the server does for itself.
  package func denies(_ operation: Operation, _ path: String) throws -> Bool { false }
  package func grants(_ operation: Operation, _ path: String) throws -> Bool { true }
  package func hasFactors(_ operation: Operation, _ path: String) throws -> Bool { false }
  package func nameFilter(_ operation: Operation, _ folder: String) throws -> (any NameFilter)? { nil }
  package func noteLogin(_ change: (inout LoginNotes) -> Void) {}
  package func noteResets(of fields: [String]) throws {}
  package var isConversion: Bool { false }

  package func endMemberships(
    mountAccessor: String, name: String, except groups: [String],
    ifLastLogin isAlike: (_ aliasMetadata: StringMap<String>) throws -> Bool
  ) throws {}

  package func endLogins(mountAccessor: String, name: String, loginFolder: String) throws -> Bool { false }

  package func reauthenticate(mountAccessor: String, name: String, login: () throws -> Reply) throws {
    throw EngineError.denied
  }
}

/// The origin of a call that has the fields of a record which exists elsewhere.
package struct Conversion: CallOrigin {
  package let isConversion: Bool = true

  package init() {}
}

/// An authorised request, as an engine sees it.
package final class Call: Sendable {
  /// A UUID: the `request_id` of the response.
  package let id: String
  package let operation: Operation
  /// The mount's path, for example `secret/` or `auth/userpass/`.
  package let mountPoint: String
  /// The path below the mount in its normal form, without a leading slash.
  package let path: String
  /// The values that the route's pattern captured, by name and in their normal form.
  package let captures: StringMap<String>
  /// The same values in the letter case that the client used. They are for display, and must not select an object.
  package let spellings: StringMap<String>
  /// The members of the JSON body, the form or the query.
  package let fields: JSONObject
  /// The unchanged body, for routes with `.rawBody`.
  package let rawBody: [UInt8]
  /// The request headers that the mount passes through. Names are in lower case.
  package let headers: StringMap<[String]>
  package let remoteAddress: String
  /// The TLS client's certificate and after it the rest of its chain, in DER and not verified; nil without TLS.
  package let clientCertificates: [[UInt8]]?
  /// The time at which the request arrived. Engines use this instead of a clock.
  package let now: Timestamp
  /// Nil on unauthenticated routes if the request has no valid token.
  package let principal: Principal?
  /// The TTL of the wrapping token for the response; nil if the client did not request wrapping.
  package let wrapTTL: TimeSpan?
  /// The current value of a selector such as `identity.entity.name` for the caller's entity, in the notation of policy
  /// templates. Nil if there is no value, and always for a caller without an entity. Users can choose such values:
  /// escape or refuse `*`, `,` and other characters that have a meaning where you insert them.
  package let identity: @Sendable (_ selector: String) -> String?
  /// What the caller must not see in this list or scan; nil if nothing.
  package let nameFilter: (any NameFilter)?
  package let origin: any CallOrigin

  package init(
    id: String, operation: Operation, mountPoint: String, path: String, captures: StringMap<String>,
    spellings: StringMap<String>? = nil, fields: JSONObject,
    rawBody: [UInt8], headers: StringMap<[String]>, remoteAddress: String, clientCertificates: [[UInt8]]? = nil,
    now: Timestamp, principal: Principal?, wrapTTL: TimeSpan?,
    identity: @escaping @Sendable (_ selector: String) -> String? = { _ in nil },
    nameFilter: (any NameFilter)? = nil, origin: any CallOrigin
  ) {
    self.id = id
    self.operation = operation
    self.mountPoint = mountPoint
    self.path = path
    self.captures = captures
    self.spellings = spellings ?? captures
    self.fields = fields
    self.rawBody = rawBody
    self.headers = headers
    self.remoteAddress = remoteAddress
    self.clientCertificates = clientCertificates
    self.now = now
    self.principal = principal
    self.wrapTTL = wrapTTL
    self.identity = identity
    self.nameFilter = nameFilter
    self.origin = origin
  }

  /// The value that the pattern captured under this name; empty if an optional part is missing.
  package func capture(_ name: String) -> String { captures[name] ?? "" }

  /// The field's value, converted as leniently as clients expect. Nil if the request does not have the field.
  /// - Throws: an `EngineError` with status 400 that names the field if the value has the wrong type.
  package subscript<Value>(_ field: Field<Value>) -> Value? {
    get throws(EngineError) {
      if let text = captures[field.name] { return try field.decode(.string(text)) }
      guard let raw = fields[field.name] else { return nil }
      // A null duration means that the field is missing. For every other kind, null is the zero value.
      if raw.isNull && field.description.kind == .duration { return nil }
      return try field.decode(raw)
    }
  }

  /// The text of a field that must not be missing or empty.
  package func required(_ field: Field<String>, _ message: String? = nil) throws(EngineError) -> String {
    guard let text = try self[field], !text.isEmpty else {
      throw EngineError.invalid(message ?? "missing \(field.name)").concerning(field.name)
    }
    return text
  }

  /// True if the request has the field, with any value.
  package func has<Value>(_ field: Field<Value>) -> Bool { captures[field.name] != nil || fields[field.name] != nil }

  /// Those of the mount's paths for which the caller has factors. As a route's other paths, they bring their approvals
  /// but no `deny`: policies often allow one form of a request and deny another.
  package func withFactors(_ paths: [String]) throws -> [String] {
    try paths.filter { try origin.hasFactors(operation, mountPoint + $0) }
  }
}
