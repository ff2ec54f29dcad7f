internal import HCL
internal import JSONText
internal import Primitives

/// Parses the `rotation` blocks of configuration files.
extension ApplicationReader {
  func rotation(_ item: HCLItem, app: String = "", at position: FilePosition) throws(ConfigurationFileError)
    -> DeclaredRotation
  {
    guard case .block(let labels, let body) = item.content, labels.count == 1, Self.isName(labels[0]) else {
      throw ConfigurationFileError("expected rotation \"NAME\" { … }, with a name in lower case", at: position)
    }
    var rotation = DeclaredRotation(name: labels[0], position: position, app: app)
    var seen: StringSet = []
    for item in body.items {
      try located(item, position) { () throws(ConfigurationFileError) in
        guard seen.insert(item.key).inserted else { throw ConfigurationFileError("\"\(item.key)\" is repeated") }
        try add(item, to: &rotation)
      }
    }
    if let validationError = rotation.validationError { throw ConfigurationFileError(validationError, at: position) }
    return rotation
  }

  private func add(_ item: HCLItem, to rotation: inout DeclaredRotation) throws(ConfigurationFileError) {
    if item.key == "inputs" { return try addInputs(item, to: &rotation) }
    let value = try blocks.json(item)
    rotation.definition[item.key] = value
    switch item.key {
    case "verify":
      guard let verifies = value.boolValue else { throw ConfigurationFileError("\"verify\" must be true or false") }
      rotation.verifies = verifies
    case "secret": rotation.secret = try secretPath(text(value))
    case "ca_cert": rotation.authorities = try text(value)
    case "generate": rotation.generated = try texts(value)
    case "grace": rotation.grace = try span(value, from: .zero)
    case "interval":
      _ = try span(value, from: .seconds(1))
      rotation.interval = try text(value)
    case "host":
      rotation.host = try text(value)
      guard HostAndPort(rotation.host) != nil,
        rotation.host.utf8.allSatisfy({ $0.isASCIIAlphanumeric || "-._:[]".utf8.contains($0) })
      else { throw ConfigurationFileError("\"host\" must be HOST or HOST:PORT. Requests always use HTTPS") }
    default:
      guard let step = DeclaredRotation.Step(rawValue: item.key), let fields = value.objectValue else {
        throw ConfigurationFileError(
          "a rotation has no field \"\(item.key)\". It has ca_cert, generate, grace, host, inputs, interval, secret "
            + "and verify, and the blocks apply, check, create, login and revoke")
      }
      rotation.steps[step] = try RequestTemplate(fields)
    }
  }

  private func addInputs(_ item: HCLItem, to rotation: inout DeclaredRotation) throws(ConfigurationFileError) {
    let validationError = ConfigurationFileError("each of the inputs is NAME = \"${kv.PATH#FIELD}\"")
    switch item.content {
    case .block([], let body), .attribute(.object(let body)):
      for input in body.items {
        // The `inputs` of a rotation (further values for its HTTP requests) must be KV secrets. A rotation may read
        // only what its application or namespace may, and local files and environment variables belong to neither.
        guard case .secret(let path, let key) = try blocks.reference(input) else { throw validationError }
        rotation.inputs.append((input.key, try secretPath(path), key))
        rotation.definition["inputs." + input.key] = [.string(path), .string(key)]
      }
    default: throw validationError
    }
  }

  private func secretPath(_ text: String) throws(ConfigurationFileError) -> String {
    guard ConfigurationObject.isPath(text), text.contains("/"), !Variables.hasPolicySyntax(text) else {
      throw ConfigurationFileError("\(HCLText.quoted(text)) cannot be the path of a secret")
    }
    return text
  }

  private func span(_ value: JSONValue, from minimum: TimeSpan) throws(ConfigurationFileError) -> TimeSpan {
    // A duration needs a unit, because a bare 30 would silently mean seconds.
    guard let text = value.stringValue, text.utf8.last?.isASCIIDigit == false, let span = TimeSpan(api: text),
      (minimum ... .hours(87_600)).contains(span)
    else { throw ConfigurationFileError("expected a time such as \"10m\" or \"30d\"") }
    return span
  }
}
