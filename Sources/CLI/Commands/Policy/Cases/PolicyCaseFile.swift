internal import AccessPolicy
internal import Client
internal import CommandFramework
internal import HCL
internal import IdentityTemplates
internal import JSONText
internal import Primitives
internal import YAML

/// The file of `policy test`: policies, and cases with the expected results. HCL, YAML and JSON have the same
/// structure.
struct PolicyCaseFile {
  enum Text: Equatable {
    case file(String)
    case inline(String)
  }

  struct Case {
    var name: String
    var policies: [PolicyName]
    /// Of the requests, such as `a/b/`.
    var namespace: String = ""
    var operations: [AccessOperation] = []
    var paths: [String]
    var parameters = JSONObject()
    var wrapTTL: TimeSpan?
    /// Nil if this depends on the path.
    var needsSudo: Bool?
    var subject: TemplateSubject?
    /// Nil if the case only checks `capabilities`.
    var expected: Verdict?
    var capabilities: [String]?
  }

  struct FormatError: Error, CustomStringConvertible { let description: String }

  var policies: [(name: PolicyName, text: Text)] = []
  var cases: [Case] = []

  /// The file extension selects the format: `.yaml`, `.yml` or `.json`, and HCL for all others.
  init(_ bytes: [UInt8], path: String) throws(FormatError) {
    let root: JSONValue
    let name = path.lowercased()
    do {
      if name.hasSuffix(".yaml") || name.hasSuffix(".yml") {
        let document = try YAMLReader.readLiterally(bytes)
        if let line = document.booleanLines.first {
          throw FormatError(
            description: "line \(line): a word is a boolean in some versions of YAML: quote it, or use true or false")
        }
        root = document.value
      } else if name.hasSuffix(".json") {
        root = try TextFile.json(bytes)
      } else {
        root = .object(try HCLCases.object(HCLParser.parse(TextFile.hcl(bytes))))
      }
    } catch { throw FormatError(description: "\(error)") }
    try self.init(root)
  }

  init(_ root: JSONValue) throws(FormatError) {
    let root = try Members(root, location: "the file", keys: ["policies", "cases"])
    for member in try root.object("policies")?.members ?? [] {
      policies.append((PolicyName(qualified: member.name), try Self.text(member.value, "policies.\(member.name)")))
    }
    guard let list = root["cases"]?.arrayValue, !list.isEmpty else {
      throw FormatError(description: "the file contains no cases")
    }
    for (i, value) in list.enumerated() { cases.append(try Self.testCase(value, number: i + 1)) }
  }

  private static func text(_ value: JSONValue, _ location: String) throws(FormatError) -> Text {
    if let path = value.stringValue { return .file(path) }
    let members = try Members(value, location: location, keys: ["file", "text"])
    switch (try members.string("file"), try members.string("text")) {
    case (let path?, nil): return .file(path)
    case (nil, let text?): return .inline(text)
    default: throw FormatError(description: "\(location): set either \"file\" or \"text\"")
    }
  }

  private static func testCase(_ value: JSONValue, number: Int) throws(FormatError) -> Case {
    let givenName = value["name"]?.stringValue ?? ""
    let name = givenName.isEmpty ? "case \(number)" : givenName
    let members = try Members(
      value, location: "\"\(name)\"",
      keys: [
        "name", "policies", "operation", "operations", "path", "paths", "parameters", "wrap_ttl", "sudo", "entity",
        "expect", "capabilities", "namespace",
      ])
    var out = Case(
      name: name, policies: try members.strings("policies")?.map { PolicyName(qualified: $0) } ?? [],
      paths: try members.strings("path", "paths") ?? [])
    if out.policies.isEmpty { throw members.error("\"policies\" is missing") }
    if out.paths.isEmpty { throw members.error("\"path\" is missing") }
    // No rule matches such a path, so a case that expects "deny" would always pass.
    if let path = out.paths.first(where: { $0.hasPrefix("/") || $0.hasPrefix("v1/") }) {
      throw members.error("the path \"\(path)\" must not begin with a slash or \"v1/\"")
    }
    for word in try members.strings("operation", "operations") ?? [] {
      guard let operation = AccessOperation(rawValue: word), operation != .help else {
        throw members.error("unknown operation \"\(word)\": use read, list, scan, create, update, patch or delete")
      }
      out.operations.append(operation)
    }
    out.parameters = try members.object("parameters") ?? [:]
    if let text = try members.string("wrap_ttl") {
      guard let span = TimeSpan(api: text) else { throw members.error("\"wrap_ttl\" is not a duration") }
      out.wrapTTL = span
    }
    out.needsSudo = try members.bool("sudo")
    out.subject = try members["entity"].map { (value) throws(FormatError) in try CaseEntity.subject(value, name) }
    out.namespace = NamespaceSpelling.prefix(try members.string("namespace") ?? "")
    if let text = try members.string("expect") {
      out.expected = Verdict(rawValue: text)
      if out.expected == nil { throw members.error("\"expect\" must be allow or deny, or approval") }
    }
    out.capabilities = try members.strings("capabilities")
    if out.expected == nil && out.capabilities == nil {
      throw members.error("set \"expect\" or \"capabilities\"")
    }
    if out.expected != nil && out.operations.isEmpty { throw members.error("\"operation\" is missing") }
    if out.expected == nil && !out.operations.isEmpty { throw members.error("\"expect\" is missing") }
    return out
  }
}

/// An object in a test file. Unknown keys are errors.
struct Members {
  private let object: JSONObject
  private let location: String

  init(_ value: JSONValue, location: String, keys: StringSet) throws(PolicyCaseFile.FormatError) {
    guard let object = value.objectValue else {
      throw PolicyCaseFile.FormatError(description: "\(location) must be a map")
    }
    self.object = object
    self.location = location
    if let name = object.names.first(where: { !keys.contains($0) }) { throw error("unknown key \"\(name)\"") }
  }

  func error(_ message: String) -> PolicyCaseFile.FormatError {
    PolicyCaseFile.FormatError(description: "\(location): \(message)")
  }

  subscript(name: String) -> JSONValue? { object[name].flatMap { $0.isNull ? JSONValue?.none : $0 } }

  func string(_ name: String) throws(PolicyCaseFile.FormatError) -> String? {
    switch self[name] {
    case nil: return nil
    case .string(let text): return text
    case .number(let number): return number.text
    default: throw error("\"\(name)\" must be a string")
    }
  }

  func bool(_ name: String) throws(PolicyCaseFile.FormatError) -> Bool? {
    guard let value = self[name] else { return nil }
    guard let bool = value.boolValue else { throw error("\"\(name)\" must be true or false") }
    return bool
  }

  func object(_ name: String) throws(PolicyCaseFile.FormatError) -> JSONObject? {
    guard let value = self[name] else { return nil }
    guard let object = value.objectValue else { throw error("\"\(name)\" must be a map") }
    return object
  }

  /// A list of strings or a single string, under any one of the names.
  func strings(_ names: String...) throws(PolicyCaseFile.FormatError) -> [String]? {
    let present = names.filter { self[$0] != nil }
    if present.count > 1 { throw error("\(present.joined(separator: " and ")) mean the same: use only one") }
    guard let name = present.first, let value = self[name] else { return nil }
    if let text = value.stringValue { return [text] }
    let texts = value.arrayValue?.map(\.stringValue) ?? [nil]
    guard !texts.contains(nil) else { throw error("\"\(name)\" must be a string or a list of strings") }
    return texts.compactMap { $0 }
  }
}

/// The entity of a case, which provides the values for templates.
enum CaseEntity {
  static func subject(_ value: JSONValue, _ name: String) throws(PolicyCaseFile.FormatError) -> TemplateSubject {
    let location = "\"\(name)\": entity"
    let members = try Members(value, location: location, keys: ["id", "name", "metadata", "aliases", "groups"])
    var subject = TemplateSubject(
      entityID: try members.string("id") ?? "", entityName: try members.string("name") ?? "",
      metadata: texts(try members.object("metadata")))
    for member in try members.object("aliases")?.members ?? [] {
      let alias = try Members(
        member.value, location: "\(location): aliases.\(member.name)",
        keys: ["id", "name", "metadata", "custom_metadata"])
      subject.aliases.append(
        TemplateSubject.Alias(
          mountAccessor: member.name, id: try alias.string("id") ?? "", name: try alias.string("name") ?? "",
          metadata: texts(try alias.object("metadata")), customMetadata: texts(try alias.object("custom_metadata"))))
    }
    for value in members["groups"]?.arrayValue ?? [] {
      if let name = value.stringValue {
        subject.groups.append(TemplateSubject.Group(id: "", name: name))
        continue
      }
      let group = try Members(value, location: "\(location): groups", keys: ["id", "name", "metadata"])
      subject.groups.append(
        TemplateSubject.Group(
          id: try group.string("id") ?? "", name: try group.string("name") ?? "",
          metadata: texts(try group.object("metadata"))))
    }
    return subject
  }

  private static func texts(_ object: JSONObject?) -> StringMap<String> {
    var out: StringMap<String> = [:]
    for member in object?.members ?? [] { out[member.name] = member.value.plainText }
    return out
  }
}
