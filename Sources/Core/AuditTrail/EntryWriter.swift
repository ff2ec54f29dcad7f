internal import JSONText
internal import Primitives

/// A value and its hash as a JSON string.
struct HashedText: Sendable {
  let text: String
  let quoted: [UInt8]
}

/// Formats entries for one device. Members are sorted by name. Empty ones are omitted.
struct EntryWriter: ~Copyable {
  private let device: AuditDeviceHandle
  private var json: JSONWriter
  /// Tokens and accessors occur more than once, but are hashed only once.
  private var hashed: [HashedText]
  /// True while `UnauthenticatedLimits` applies. The functions for texts and data apply it, so every member is covered.
  private var isLimited = false

  init(_ device: AuditDeviceHandle, cachedHashes hashed: [HashedText] = [], reserving capacity: Int) {
    self.device = device
    json = JSONWriter(reserving: capacity)
    self.hashed = hashed
  }

  /// The JSON string that replaced a value. Empty if the value was not hashed.
  func hashed(_ text: String) -> [UInt8] {
    for cached in hashed where cached.text == text { return cached.quoted }
    return []
  }

  /// The JSON text so far.
  var bytes: [UInt8] { json.bytes }

  /// Writes the prefix, the entry and a line feed.
  mutating func line(_ prefix: String, _ entry: DeviceEntry) {
    json.prefix(prefix)
    self.entry(entry)
    json.endLine()
  }

  mutating func entry(_ entry: DeviceEntry) {
    isLimited = entry.part.isUnauthenticated
    json.beginObject()
    if !entry.part.auth.isEmpty {
      json.name("auth")
      json.raw(entry.part.auth)
    }
    string("error", entry.error)
    if !entry.part.request.isEmpty {
      json.name("request")
      json.raw(entry.part.request)
    }
    if let response = entry.response {
      json.name("response")
      self.response(response, isList: entry.isList)
    }
    json.name("time")
    json.time(entry.time)
    json.name("type")
    json.text(entry.kind)
    json.endObject()
  }

  mutating func auth(_ auth: AuditAuth) {
    json.beginObject()
    accessor("accessor", auth.accessor)
    string("approval_id", auth.approvalID)
    secret("client_token", auth.clientToken)
    string("display_name", auth.displayName)
    flag("entity_created", auth.entityCreated)
    string("entity_id", auth.entityID)
    strings("identity_policies", auth.identityPolicies)
    if !auth.metadata.isEmpty {
      json.name("metadata")
      json.beginObject()
      for (name, value) in auth.metadata.sorted(by: { $0.key < $1.key }) {
        json.name(name)
        json.string(value)
      }
      json.endObject()
    }
    string("namespace_path", auth.namespacePath)
    if !auth.namespacePolicies.isEmpty {
      json.name("namespace_policies")
      json.value(.object(JSONObject(auth.namespacePolicies.map { ($0.key, .strings($0.value)) }).sorted))
    }
    flag("no_default_policy", auth.noDefaultPolicy)
    number("num_uses", auth.numUses)
    string("person", auth.person)
    strings("policies", auth.policies)
    if let results = auth.policyResults { policyResults(results) }
    number("remaining_uses", auth.remainingUses)
    if let time = auth.tokenIssueTime {
      json.name("token_issue_time")
      json.time(time)
    }
    strings("token_policies", auth.tokenPolicies)
    number("token_ttl", auth.tokenTTL.seconds)
    string("token_type", auth.tokenType)
    json.endObject()
  }

  /// - Parameters:
  ///   - data: the request's data. Nil if there is none.
  ///   - headers: the headers to write.
  mutating func request(
    _ request: AuditRequest, data: JSONText?, headers: [(name: String, values: [String], isHashed: Bool)]
  ) {
    isLimited = request.isUnauthenticated
    json.beginObject()
    string("approval_id", request.approvalID)
    string("client_certificate_serial_number", request.clientCertificateSerialNumber)
    string("client_id", request.clientID)
    secret("client_token", request.clientToken)
    accessor("client_token_accessor", request.clientTokenAccessor)
    let rules = RedactedJSON.Rules(
      hash: device.options.isRaw ? nil : device.hash, hashesNumbers: true,
      clearKeys: request.clearKeys ?? request.mount?.clearRequestKeys ?? [])
    var isRecorded = !request.omitsData
    if isRecorded, let data { isRecorded = self.data(data, rules) }
    // The fields of a read are in its query.
    if !isRecorded { summary(of: request.body.isEmpty ? data?.bytes ?? [] : request.body) }
    if !headers.isEmpty {
      json.name("headers")
      json.beginObject()
      for header in headers {
        json.name(header.name)
        json.beginArray()
        // `log_raw` does not apply to these headers, because the operator has configured them to be hashed.
        for value in limited(header.values) {
          if header.isHashed { json.raw(device.hash.quoted(value)) } else { json.string(value) }
        }
        json.endArray()
      }
      json.endObject()
    }
    string("id", request.id)
    if let mount = request.mount { json.members(mount.requestMembers) }
    json.name("namespace")
    json.beginObject()
    string("id", request.namespaceID)
    string("path", request.namespacePath)
    json.endObject()
    string("operation", request.operation)
    string("path", request.path)
    flag("policy_override", request.policyOverride)
    flag("probe", request.isProbe)
    string("remote_address", request.remoteAddress)
    number("remote_port", Int64(request.remotePort))
    string("replication_cluster", request.replicationCluster)
    string("request_uri", request.requestURI)
    if let ttl = request.wrapTTL { number("wrap_ttl", ttl.seconds) }
    json.endObject()
  }

  private mutating func response(_ response: AuditResponse, isList: Bool) {
    json.beginObject()
    if let auth = response.auth {
      json.name("auth")
      // Whoever gets a token has logged in.
      let wasLimited = isLimited
      isLimited = false
      self.auth(auth)
      isLimited = wasLimited
    }
    if let changes = response.changes {
      json.name("changes")
      json.text(changes)
    }
    if let data = response.data, !data.isNull, data != .emptyObject {
      let rules = RedactedJSON.Rules(
        hash: device.options.isRaw ? nil : device.hash, hashesNumbers: response.isSecret,
        clearKeys: response.mount?.clearResponseKeys ?? [],
        elidesLists: isList && device.options.elidesLists)
      if !self.data(data, rules) { summary(of: data.bytes) }
    }
    if !response.headers.isEmpty {
      json.name("headers")
      json.beginObject()
      for (name, values) in Self.grouped(response.headers) {
        json.name(name)
        json.strings(limited(values))
      }
      json.endObject()
    }
    if let mount = response.mount { json.members(mount.responseMembers) }
    flag("not_found", response.isNotFound)
    string("redirect", response.redirect)
    if !response.leaseID.isEmpty {
      json.name("secret")
      json.beginObject()
      string("lease_id", response.leaseID)
      json.endObject()
    }
    strings("warnings", response.warnings)
    if let wrap = response.wrapInfo {
      json.name("wrap_info")
      json.beginObject()
      accessor("accessor", wrap.accessor)
      string("creation_path", wrap.creationPath)
      json.name("creation_time")
      json.time(wrap.creationTime)
      secret("token", wrap.token)
      number("ttl", wrap.ttl.seconds)
      accessor("wrapped_accessor", wrap.wrappedAccessor)
      json.endObject()
    }
    json.endObject()
  }

  private mutating func policyResults(_ results: AuditAuth.PolicyResults) {
    json.name("policy_results")
    json.beginObject()
    json.name("allowed")
    json.bool(results.allowed)
    if !results.grantingPolicies.isEmpty {
      json.name("granting_policies")
      json.beginArray()
      for policy in results.grantingPolicies {
        json.beginObject()
        string("name", policy.name)
        string("namespace_id", policy.namespaceID)
        string("namespace_path", policy.namespacePath)
        string("type", policy.type)
        json.endObject()
      }
      json.endArray()
    }
    json.endObject()
  }

  /// Returns false, and writes nothing, if the data is too large for an unauthenticated client.
  private mutating func data(_ data: JSONText, _ rules: RedactedJSON.Rules) -> Bool {
    guard isLimited else {
      json.name("data")
      json.raw { RedactedJSON.copy(data, rules, to: &$0) }
      return true
    }
    var redacted = ByteBuffer(reserving: 512)
    RedactedJSON.copy(data, rules, to: &redacted, stoppingAfter: UnauthenticatedLimits.dataBytes)
    if redacted.count > UnauthenticatedLimits.dataBytes { return false }
    json.name("data")
    json.raw(redacted.bytes)
    return true
  }

  private mutating func summary(of data: [UInt8]) {
    if data.isEmpty { return }
    json.name("data_hash")
    let hash = device.hash
    json.raw { out in data.withUnsafeBytes { hash.appendQuoted($0, to: &out) } }
    number("data_size", Int64(data.count))
  }

  private func limited(_ value: String) -> String { isLimited ? UnauthenticatedLimits.cut(value) : value }

  private func limited(_ values: [String]) -> [String] {
    isLimited ? values.prefix(UnauthenticatedLimits.listCount).map(UnauthenticatedLimits.cut) : values
  }

  private mutating func string(_ name: StaticString, _ value: String) {
    if value.isEmpty { return }
    json.name(name)
    json.string(limited(value))
  }

  private mutating func strings(_ name: StaticString, _ values: [String]) {
    if values.isEmpty { return }
    json.name(name)
    json.strings(limited(values))
  }

  private mutating func number(_ name: StaticString, _ value: Int64) {
    if value == 0 { return }
    json.name(name)
    json.int(value)
  }

  private mutating func flag(_ name: StaticString, _ value: Bool) {
    if !value { return }
    json.name(name)
    json.bool(true)
  }

  private mutating func accessor(_ name: StaticString, _ value: String) {
    if device.options.hashesAccessors { secret(name, value) } else { string(name, value) }
  }

  private mutating func secret(_ name: StaticString, _ value: String) {
    if value.isEmpty { return }
    json.name(name)
    if device.options.isRaw { return json.string(limited(value)) }
    for cached in hashed where cached.text == value { return json.raw(cached.quoted) }
    let quoted = device.hash.quoted(value)
    hashed.append(HashedText(text: value, quoted: quoted))
    json.raw(quoted)
  }

  private static func grouped(_ headers: [(name: String, value: String)]) -> [(String, [String])] {
    var out: [(name: String, values: [String])] = []
    for (name, value) in headers {
      if let at = out.firstIndex(where: { $0.name == name }) {
        out[at].values.append(value)
      } else {
        out.append((name, [value]))
      }
    }
    return out.map { ($0.name, $0.values) }
  }
}
