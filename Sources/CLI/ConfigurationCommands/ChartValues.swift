internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives
internal import YAML

/// The configuration files and variables that the Helm chart makes of its values.
struct ChartValues {
  /// The chart's `preset/secret.hcl`, which is the only file of the preset that affects applications. The command
  /// line has no chart to read it from, so a test compares the two.
  static let presetSecrets: String = """
    mount "secret" { type = "kv-v2" }

    app_defaults { kv_mount = "secret" }
    secret_versions {
      mount = "secret"
      path  = "coffer/versions"
    }
    """

  let files: [SourceFile]
  let variables: StringMap<String>

  static func isYAML(_ path: String) -> Bool { [".yaml", ".yml"].contains { path.lowercased().hasSuffix($0) } }

  /// Merges the files as Helm does: a later one overrides single entries, and null removes an entry.
  init(paths: [String], _ environment: CommandEnvironment) throws(CommandFailure) {
    var hasPreset = false
    var texts: StringMap<String> = [:]
    var variables: StringMap<String> = [:]
    for path in paths {
      for values in try Self.values(in: try ConfigurationFolder.file(environment.expanded(path), environment)) {
        hasPreset = values["preset"]?["enabled"]?.boolValue ?? hasPreset
        if values["configuration"]?["extraArgs"]?.arrayValue?.contains(where: { $0.cell.contains("-var") }) == true {
          throw .local(
            "Error reading \(path): move the variables of configuration.extraArgs to configuration.variables")
        }
        for file in values["configuration"]?["files"]?.objectValue?.members ?? [] {
          guard file.value.isNull || file.value.stringValue != nil else {
            throw .local("Error reading \(path): configuration.files.\(file.name) must be a text")
          }
          texts[file.name] = file.value.stringValue
        }
        for variable in values["configuration"]?["variables"]?.objectValue?.members ?? [] {
          variables[variable.name] = variable.value.isNull ? nil : variable.value.cell
        }
      }
    }
    if texts.isEmpty { throw .local("There is no configuration.files in \(paths.joined(separator: ", "))") }
    if hasPreset, texts["preset-secret.hcl"] == nil { texts["preset-secret.hcl"] = Self.presetSecrets }
    files = texts.keys.sorted().map { SourceFile(path: $0, text: texts[$0] ?? "") }
    self.variables = variables
  }

  /// The documents of a file. Of a resource of Flux, k3s or Argo CD, only the values in it.
  private static func values(in file: SourceFile) throws(CommandFailure) -> [JSONValue] {
    var found: [JSONValue] = []
    var parameters: [String] = []
    do throws(YAMLError) {
      for document in YAMLDocument.all(in: Array(file.text.utf8)) {
        let root = try YAMLReader.read(Array(document.text))
        guard let spec = root["spec"] else {
          found.append(root)
          continue
        }
        let helm = ([spec["source"]] + (spec["sources"]?.arrayValue ?? [])).compactMap { $0?["helm"] }
        parameters += helm.flatMap { $0["parameters"]?.arrayValue ?? [] }.compactMap { $0["name"]?.stringValue }
        parameters += spec["set"]?.objectValue?.names ?? []
        for values in [spec["values"], spec["valuesContent"]] + helm.map({ $0["valuesObject"] ?? $0["values"] }) {
          guard let values else { continue }
          if let text = values.stringValue {
            found.append(try YAMLReader.read(Array(text.utf8)))
          } else {
            found.append(values)
          }
        }
      }
    } catch { throw .local("Error reading \(file.path): \(error)") }
    if let name = parameters.first(where: { $0.hasPrefix("configuration.") || $0 == "preset.enabled" }) {
      throw .local("Error reading \(file.path): move the parameter \(name) into the values")
    }
    return found
  }
}
