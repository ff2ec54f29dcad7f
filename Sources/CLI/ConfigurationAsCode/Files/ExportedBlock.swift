internal import HCL
internal import JSONText
internal import Primitives

/// The block that declares one object of a server.
struct ExportedBlock {
  private let object: ConfigurationObject
  private let indent: String
  private var fields: [(name: String, value: String)] = []
  private var references: [SecretReference] = []

  /// - Parameter home: as for `ExportedFiles`.
  init(_ object: ConfigurationObject, home: String = "", indent: String = "") {
    self.object = object
    self.indent = indent
    for field in object.allFields() where isWritten(field) {
      fields.append((HCLText.key(field.name), value(of: field, prefix: Self.prefix(home + object.namespace))))
    }
  }

  /// - Parameter prefix: that of the names of variables.
  private mutating func value(of field: ObjectField, prefix: String) -> String {
    func reference(_ name: String) -> String {
      let reference: SecretReference = .environment(prefix + variable(for: name))
      references.append(reference)
      return HCLText.reference(reference)
    }
    let canonical = object.canonical(field)
    switch object.hiddenPart(of: field) {
    case .everything: return reference(field.name)
    case .members(let names):
      let expressions = StringMap(uniqueKeysWithValues: names.map { ($0, reference("\(field.name).\($0)")) })
      return HCLText.value(canonical, indent: indent + "  ", expressions: expressions)
    case .nothing:
      guard field.type == .duration, let seconds = canonical.int64Value else {
        return HCLText.value(canonical, indent: indent + "  ")
      }
      return HCLText.quoted(HCLText.duration(seconds: seconds))
    }
  }

  /// - Parameter contents: the blocks of a namespace.
  func text(containing contents: [String] = []) -> String {
    let width = fields.map { $0.name.count }.max() ?? 0
    let own = fields.map { name, value in
      "\(indent)  \(name)\(String(repeating: " ", count: width - name.count)) = \(value)\n"
    }.joined()
    let body = ((own.isEmpty ? [] : [own]) + contents).joined(separator: "\n")
    return indent + object.heading + (body.isEmpty ? " {}\n" : " {\n\(body)\(indent)}\n")
  }

  /// Why the block would not declare the object and nothing else. Tenants choose the texts in it, and the operator
  /// applies it with all rights and variables, so this does not rely on the escaping.
  var obstacle: String? {
    let declared: DeclaredConfiguration
    do throws(ConfigurationFileError) {
      declared = try DeclaredConfiguration([SourceFile(path: "", text: text())])
    } catch { return error.message }
    let objects = declared.tree.flatMap(\.objects)
    let isSame =
      objects.map(\.path) == [object.path] && objects.flatMap { $0.references.map(\.reference) } == references
    return isSame ? nil : "its block would declare something else"
  }

  private func isWritten(_ field: ObjectField) -> Bool {
    if case .secret(let mark) = field.type { return object.hasSecret(markedBy: mark) }
    return field.isComputed ? object.fields[field.name] != nil : object.canonical(field) != field.defaultValue
  }

  private func variable(for field: String) -> String {
    let words: String = [object.mount, object.name, field].filter { !$0.isEmpty }.joined(separator: "_")
    let bytes: [UInt8] = words.uppercased().utf8.map {
      $0.isASCIIDigit || (0x41...0x5A).contains($0) ? $0 : UInt8(ascii: "_")
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// No two namespaces share a variable: an escaped path never contains `__`, and names without a prefix have no
  /// lower-case letters.
  static func prefix(_ namespace: String) -> String {
    if namespace.isEmpty { return "" }
    let escaped = namespace.utf8.dropLast().map { (byte: UInt8) -> String in
      if byte.isASCIIDigit || (0x61...0x7A).contains(byte) { return String(UnicodeScalar(byte)) }
      return (byte < 0x10 ? "_0" : "_") + String(byte, radix: 16, uppercase: true)
    }
    return "ns_\(escaped.joined())__"
  }
}
