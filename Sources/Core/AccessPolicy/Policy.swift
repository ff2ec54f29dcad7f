internal import HCL
internal import IdentityTemplates
internal import JSONText
internal import Primitives

/// A parsed and validated policy.
package struct Policy: Sendable {
  package let name: String
  /// The source text, with comments.
  package let text: String
  /// Whether a path depends on the token's entity. Then the policy must be compiled for each entity.
  package let templated: Bool
  /// Warnings for the author, about parts that have no effect.
  package let warnings: [String]
  /// Restrictions in the text that this program cannot enforce, with the path to which they apply. Their rules deny.
  package let restrictionsWithoutEffect: [(path: String, key: String)]
  /// A stored policy can have such rules, so only a new policy fails with it.
  private var controlGroupError: String?
  var rules: [Rule]

  struct Rule: Sendable {
    var path: PathTemplate
    /// The path as written, and the line of its block.
    var text: String
    let line: Int
    var permissions: Permissions
    let allowsSlashes: Bool

    /// Users often choose their values. One with a slash, or an empty one, would open the folders of others.
    func isWithheld(from subject: TemplateSubject?) -> Bool {
      guard path.isTemplated, !permissions.capabilities.contains(.deny) else { return false }
      return path.hasVanishingValue(of: subject)
        || (!allowsSlashes && path.hasUnexpectedSlash(of: subject))
    }

    /// The rule for this subject; nil if a template has no value. A withheld rule stays, because it may limit what a
    /// more general one allows.
    func resolved(_ subject: TemplateSubject?) -> (pattern: PolicyPath, rule: Rule)? {
      var rule = self
      if isWithheld(from: subject) {
        rule.permissions = Permissions([])
        rule.permissions.control = permissions.control
      }
      return path.resolved(subject).map { ($0, rule) }
    }
  }

  /// Parses HCL or JSON. Error messages start with "failed to parse policy: ".
  package init(name: String, text: String) throws(PolicyError) {
    self.name = name
    self.text = text
    var reader = PolicyReader()
    do throws(PolicyParseError) {
      rules = try reader.rules(text)
    } catch {
      throw PolicyError("failed to parse policy: \(error.message)")
    }
    templated = rules.contains { $0.path.isTemplated }
    warnings = reader.warnings
    restrictionsWithoutEffect = reader.ignored
    controlGroupError = reader.controlGroupError
  }

  /// Parses a policy that somebody wants to store.
  /// - Throws: also if it has a restriction that Coffer cannot enforce.
  package init(new name: String, text: String) throws(PolicyError) {
    try self.init(name: name, text: text)
    if let controlGroupError { throw PolicyError("failed to parse policy: \(controlGroupError)") }
    guard let (path, key) = restrictionsWithoutEffect.first else { return }
    throw PolicyError("path \"\(path)\": Coffer cannot enforce \(key); remove it, or deny the path")
  }

  private init(root name: String) {
    self.name = name
    text = ""
    templated = false
    warnings = []
    restrictionsWithoutEffect = []
    rules = []
  }

  /// Paths with a `*` that is not a wildcard, because it is not at the end. Only the command line warns about them:
  /// clients expect an empty response from the server.
  package var literalStarPaths: [String] {
    rules.map(\.text).filter { $0.utf8.dropLast().contains(UInt8(ascii: "*")) }
  }

  /// The policy that allows everything. It has no text.
  package static let root = Policy(root: rootName)
  package static let rootName = "root"
}

struct PolicyParseError: Error { let message: String }

private struct PolicyReader {
  var warnings: [String] = []
  var ignored: [(path: String, key: String)] = []
  var controlGroupError: String?

  private static let topKeys: StringSet = ["name", "path"]
  private static let stanzaKeys: StringSet = [
    "comment", "policy", "capabilities", "allowed_parameters", "denied_parameters", "required_parameters",
    "min_wrapping_ttl", "max_wrapping_ttl", "mfa_methods", "control_group", "subscribe_event_types",
    "allow_slashes_in_templates", KeyFilter.key,
  ]
  private static let unenforceableKeys = ["mfa_methods"]
  /// The rule of the default policy for one's own entity. Its value cannot name anything else.
  private static let ownEntity = "identity/entity/name/{{identity.entity.name}}"

  mutating func rules(_ text: String) throws(PolicyParseError) -> [Policy.Rule] {
    let body: HCLBody
    let stanzas: [HCLBlock]
    do throws(HCLError) {
      body = try HCLParser.parse(text)
      if let item = body.duplicateAttribute {
        throw HCLError(
          message: "The argument \"\(item.key)\" at \(item.line):\(item.column) was already set. "
            + "Each argument can only be defined once")
      }
      try Self.checkKeys(body, Self.topKeys, "")
      if !body.isJSON, let item = body.items.first(where: { $0.key == "path" && !$0.isBlock }) {
        throw HCLError(message: "path must be a block", line: item.line, column: item.column)
      }
      stanzas = try body.blocks("path")
    } catch {
      throw PolicyParseError(message: error.description)
    }
    var rules: [Policy.Rule] = []
    for stanza in stanzas { rules.append(try rule(stanza)) }
    return rules
  }

  private mutating func rule(_ stanza: HCLBlock) throws(PolicyParseError) -> Policy.Rule {
    let path = stanza.labels.first ?? "path"
    guard let template = PathTemplate(path) else {
      throw PolicyParseError(message: "failed to validate policy templating: unbalanced templating characters")
    }
    do throws(HCLError) {
      try Self.checkKeys(stanza.body, Self.stanzaKeys, "path \"\(path)\": ")
    } catch { throw PolicyParseError(message: error.description) }
    if Self.contains(path, "+*") {
      throw PolicyParseError(message: "path \"\(path)\": invalid use of wildcards ('+*' is forbidden)")
    }
    if let reason = UnreachablePath.reason(template) { warnings.append("path \"\(path)\" matches nothing: \(reason)") }
    var permissions = try permissions(path, stanza.body)
    if !permissions.capabilities.contains(.deny) {
      do throws(HCLError) {
        permissions.control = try ControlGroup(of: stanza.body, granting: permissions.capabilities)
      } catch {
        controlGroupError = controlGroupError ?? "path \"\(path)\": control_group: \(error.message)"
        ignored.append((path, "an invalid control_group"))
        permissions = .denied
      }
    }
    for item in stanza.body.items where Self.unenforceableKeys.contains(item.key) {
      if item.value == .list([]) || item.value == .null { continue }
      ignored.append((path, item.key))
      permissions = .denied
    }
    let allowsSlashes: Bool
    do throws(HCLError) { allowsSlashes = try stanza.body.bool("allow_slashes_in_templates") ?? false } catch {
      throw PolicyParseError(message: "path \"\(path)\": " + error.message)
    }
    return Policy.Rule(
      path: template, text: path, line: stanza.line, permissions: permissions,
      allowsSlashes: allowsSlashes || path == Self.ownEntity)
  }

  /// Compares bytes, because a combining mark after the star would make it another character.
  private static func contains(_ path: String, _ pair: String) -> Bool {
    let bytes = Array(path.utf8)
    let pair = Array(pair.utf8)
    return bytes.indices.contains { bytes[$0...].starts(with: pair) }
  }

  private static func checkKeys(_ body: HCLBody, _ allowed: StringSet, _ context: String) throws(HCLError) {
    // Vault reports line 0 for blocks, and clients match that.
    let errors = body.items.filter { !allowed.contains($0.key) }.map {
      "\(context)invalid key \"\($0.key)\" on line \($0.assignmentLine)"
    }
    if !errors.isEmpty { throw HCLError(message: PolicyError.joined(errors)) }
  }

  private func permissions(_ path: String, _ body: HCLBody) throws(PolicyParseError) -> Permissions {
    let context = "path \"\(path)\": "
    var capabilities: CapabilitySet = []
    let word: String?
    do throws(HCLError) { word = try body.string("policy") } catch {
      throw PolicyParseError(message: context + error.message)
    }
    if let word, !word.isEmpty {
      guard let old = CapabilitySet.legacy(word) else {
        throw PolicyParseError(message: "\(context)invalid policy \"\(word)\"")
      }
      if old.contains(.deny) { return .denied }
      capabilities = old
    }
    for name in try strings("capabilities", context, body) {
      guard let capability = CapabilitySet.named(name) else {
        throw PolicyParseError(message: "\(context)invalid capability \"\(name)\"")
      }
      // `deny` overrides the rest of the block, which is not validated.
      if capability == .deny { return .denied }
      capabilities.insert(capability)
    }
    var parameters = ParameterRules()
    parameters.allowed = try values("allowed_parameters", context, body)
    parameters.denied = try values("denied_parameters", context, body)
    parameters.required = try strings("required_parameters", context, body).map { $0.lowercased() }.withoutDuplicates()
    let shortest = try duration("min_wrapping_ttl", body)
    let longest = try duration("max_wrapping_ttl", body)
    if let shortest, let longest, longest < shortest {
      throw PolicyParseError(message: "max_wrapping_ttl cannot be less than min_wrapping_ttl")
    }
    var permissions = Permissions(
      capabilities, minWrapping: shortest, maxWrapping: longest, parameters: parameters,
      eventTypes: try strings("subscribe_event_types", context, body))
    do throws(HCLError) { permissions.keyFilters = try KeyFilter.all(of: body, granting: capabilities) } catch {
      throw PolicyParseError(message: context + error.message)
    }
    return permissions
  }

  private func strings(_ key: String, _ context: String, _ body: HCLBody) throws(PolicyParseError) -> [String] {
    guard let item = body.item(key) else { return [] }
    if item.value == .null { return [] }
    guard case .list(let values)? = item.value else {
      throw PolicyParseError(message: "\(context)\(key) must be a list of strings")
    }
    var out: [String] = []
    for value in values {
      guard case .string(let text) = value else {
        throw PolicyParseError(message: "\(context)\(key) must be a list of strings")
      }
      out.append(text)
    }
    return out
  }

  private func values(
    _ key: String, _ context: String, _ body: HCLBody
  ) throws(PolicyParseError) -> StringMap<[JSONValue]> {
    var out: StringMap<[JSONValue]> = [:]
    for item in body.items where item.key == key {
      let object: HCLBody
      switch item.content {
      case .attribute(.null): continue
      case .attribute(.object(let body)): object = body
      case .block(let labels, let body) where labels.isEmpty: object = body
      default: throw PolicyParseError(message: "\(context)\(key) must be an object of lists")
      }
      for inner in object.items {
        guard case .list(let values)? = inner.value else {
          throw PolicyParseError(message: "\(context)\(key): \"\(inner.key)\" must be a list")
        }
        let name = inner.key.lowercased()
        let added = values.map(Self.json)
        // Two spellings of a name are combined like two rules for it.
        if let existing = out[name] {
          out[name] = existing.isEmpty || added.isEmpty ? [] : existing + added
        } else {
          out[name] = added
        }
      }
    }
    return out
  }

  private static func json(_ value: HCLValue) -> JSONValue {
    switch value {
    case .null: .null
    case .bool(let bool): .bool(bool)
    case .number(let number): .number(JSONNumber(text: number.jsonText))
    case .string(let text): .string(text)
    case .list(let values): .array(values.map(json))
    case .object(let body): object(body)
    }
  }

  private static func object(_ body: HCLBody) -> JSONValue {
    var values: StringMap<JSONValue> = [:]
    for item in body.items {
      switch item.content {
      case .attribute(let value): values[item.key] = json(value)
      case .block(_, let body): values[item.key] = object(body)
      }
    }
    return .object(
      JSONObject(members: body.keys.map { JSONObject.Member(name: $0, value: values[$0] ?? .null) }))
  }

  /// Zero means no limit.
  private func duration(_ key: String, _ body: HCLBody) throws(PolicyParseError) -> TimeSpan? {
    let span: TimeSpan?
    do throws(HCLError) { span = try body.duration(key) } catch {
      var reason = error.message
      if case .string(let text)? = body.item(key)?.value { reason = "time: invalid duration \"\(text)\"" }
      throw PolicyParseError(message: "error parsing \(key): \(reason)")
    }
    guard let span, span != .zero else { return nil }
    if span < .zero { throw PolicyParseError(message: "error parsing \(key): a duration cannot be negative") }
    return span
  }
}
