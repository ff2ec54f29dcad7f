internal import GoTemplate
internal import JSONText
internal import Primitives
internal import Reconciliation
internal import SecretMemory
internal import TemplateFunctions
internal import YAML

extension SecretTemplate {
  static func emptySet(_ functions: FunctionTable = .externalSecretsOperator()) -> TemplateSet {
    var options = TemplateSet.Options()
    options.missingKey = .error
    return TemplateSet(functions: functions, options: options)
  }

  /// - Parameters:
  ///   - values: the data of the stores, which templates see as `.KEY`.
  ///   - files: the texts of the entries that `files` lists.
  package func render(_ values: SecretData, files: [TemplateFile: String])
    throws(SyncFailure) -> SecretContents
  {
    var renderer = TemplateRenderer(values)
    var contents = SecretContents(type: type, data: replacesData ? [:] : values, finalizers: finalizers)
    for source in sources {
      if case .literal(let text) = source.text {
        try contents.add(
          try renderer.document(text, "literal", source.decoding), from: renderer.source, to: source.target)
      }
      for (file, isDocument) in source.files {
        let name = "\(file.name)/\(file.key)"
        let text = files[file] ?? ""
        let rendered: SecretData =
          if isDocument { try renderer.document(text, name, source.decoding) } else {
            [file.key: try renderer.value(text, name, source.decoding)]
          }
        try contents.add(rendered, from: renderer.source, to: source.target)
      }
    }
    for (target, templates) in [(Target.data, data), (.labels, labels), (.annotations, annotations)] {
      for (key, text) in templates.sorted(by: { $0.key < $1.key }) {
        try contents.add([key: try renderer.value(text, key, .none)], from: renderer.source, to: target)
      }
    }
    contents.missing = renderer.missing
    return contents
  }

  /// Parses the templates that the resource itself contains.
  func checkSyntax() throws(SyncFailure) {
    var texts = [data, labels, annotations].flatMap { $0.sorted { $0.key < $1.key }.map { ($0.key, $0.value) } }
    for source in sources { if case .literal(let text) = source.text { texts.append(("literal", text)) } }
    var templates = Self.emptySet()
    for (name, text) in texts {
      do throws(TemplateError) { try templates.parse(name, text) } catch {
        throw SyncFailure(.writing, "the template \"\(name)\": \(error)")
      }
    }
  }

  /// The entries of ConfigMaps and Secrets that hold templates.
  package var files: [TemplateFile] { sources.flatMap { $0.files.map(\.file) } }
}

/// An entry of a ConfigMap or Secret with the text of a template.
package struct TemplateFile: Sendable, Hashable {
  package let isSecret: Bool
  package let name: String
  package let key: String

  package static func == (a: TemplateFile, b: TemplateFile) -> Bool {
    a.isSecret == b.isSecret && a.name == b.name && a.key == b.key
  }

  package func hash(into hasher: inout Hasher) {
    hasher.combine(ByteKey(name))
    hasher.combine(ByteKey(key))
  }
}

extension SecretTemplate.Source {
  fileprivate var files: [(file: TemplateFile, isDocument: Bool)] {
    guard case .object(let isSecret, let name, let items) = text else { return [] }
    return items.map { (TemplateFile(isSecret: isSecret, name: name, key: $0.key), $0.isDocument) }
  }
}

/// Renders templates with the same data.
private struct TemplateRenderer {
  private var templates: TemplateSet
  private var budget = TemplateBudget()
  private let data: TemplateMap
  private let trace: TemplateTrace = TemplateTrace { .externalSecretsOperator(clock: $0, random: $1) }
  /// Of the templates so far. Later ones can call them.
  private var texts: [String] = []
  /// Of the last result.
  private(set) var source: KeySource = KeySource(copying: [])
  private(set) var missing: MissingValues = MissingValues()

  init(_ values: SecretData) {
    templates = SecretTemplate.emptySet(trace.functions)
    var entries: StringMap<TemplateValue> = [:]
    for (key, value) in values { entries[key] = .string(ByteString(value.bytes)) }
    data = TemplateMap(entries, elements: .string)
  }

  mutating func value(
    _ text: String, _ name: String, _ decoding: ValueRules.Decoding
  ) throws(SyncFailure) -> SecretBytes {
    try ValueRules(decoding: decoding).applied(
      to: SecretBytes(copying: try render(text, name, decoding)), of: "the result of the template \"\(name)\"")
  }

  private mutating func render(_ text: String, _ name: String, _ decoding: ValueRules.Decoding) throws(SyncFailure)
    -> [UInt8]
  {
    trace.begin(reading: [data])
    let rendered: ByteString
    do throws(TemplateError) {
      try templates.parse(name, text)
      rendered = try templates.render(name, .map(data), within: &budget) { missing.add($0, of: name) }
    } catch { throw SyncFailure(.writing, "the template \"\(name)\": \(error)") }
    source = KeySource(
      name: CompoundKey.of([name, decoding.rawValue]), text: text, others: texts, reads: data.reads,
      usesClock: trace.usesClock, usesChance: trace.usesChance)
    texts.append(text)
    return rendered.bytes
  }

  /// The template gives a YAML document of keys and values.
  mutating func document(
    _ text: String, _ name: String, _ decoding: ValueRules.Decoding
  ) throws(SyncFailure) -> SecretData {
    let rendered = try render(text, name, decoding)
    let document: JSONValue
    do throws(YAMLError) { document = try YAMLReader.readLiterally(rendered).value } catch {
      throw SyncFailure(.writing, "the result of the template \"\(name)\" is not YAML: \(error)")
    }
    if document.isNull { return [:] }
    guard let object = document.objectValue else {
      throw SyncFailure(.writing, "the result of the template \"\(name)\" must be keys with values in YAML")
    }
    var data = SecretData()
    for member in object.members {
      data[member.name] = try ValueRules(decoding: decoding).applied(
        to: member.value.secretText(exponents: true), of: "\"\(member.name)\" of the template \"\(name)\"")
    }
    return data
  }
}

extension SecretContents {
  fileprivate mutating func add(_ values: SecretData, from source: KeySource, to target: SecretTemplate.Target)
    throws(SyncFailure)
  {
    for (key, value) in values {
      sources[Self.part(key, of: target)] = source
      guard target != .data else {
        data[key] = value
        continue
      }
      guard let text = String(validating: value.bytes, as: UTF8.self) else {
        throw SyncFailure(.writing, "the label or annotation \"\(key)\" would be binary: encode it with b64enc")
      }
      if target == .labels { labels[key] = text } else { annotations[key] = text }
    }
  }
}
