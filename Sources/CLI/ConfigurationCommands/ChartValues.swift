internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives
internal import YAML

/// The configuration files and variables that the Helm chart makes of its values.
struct ChartValues {
  let files: [SourceFile]
  /// The flags that the chart gives to `config apply`, apart from variables.
  let flags: [String]

  static func isYAML(_ path: String) -> Bool { [".yaml", ".yml"].contains { path.lowercased().hasSuffix($0) } }

  /// Merges the files as Helm does: a later one overrides single entries, and null removes an entry.
  init(paths: [String], _ environment: CommandEnvironment) throws(CommandFailure) {
    var hasPreset = false
    var bucket = ""
    var prunes = false
    var extraFlags: [String] = []
    var texts: StringMap<String> = [:]
    var variables: StringMap<String> = [:]
    for path in paths {
      for values in try Self.values(in: try ConfigurationFolder.file(environment.expanded(path), environment)) {
        hasPreset = values["preset"]?["enabled"]?.boolValue ?? hasPreset
        bucket = values["preset"]?["snapshots"]?["bucket"].map { $0.stringValue ?? "" } ?? bucket
        prunes = values["configuration"]?["prune"]?.boolValue ?? prunes
        extraFlags = values["configuration"]?["extraArgs"]?.arrayValue?.map(\.cell) ?? extraFlags
        if extraFlags.contains(where: { $0.contains("-var") }) {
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
    let preset = hasPreset ? PresetFiles.all(hasSnapshots: !bucket.isEmpty).filter { texts[$0.path] == nil } : []
    // The chart's watch takes no other files.
    let own = texts.filter { ConfigurationFolder.isFile($0.key) }.map { SourceFile(path: $0.key, text: $0.value) }
    files = (preset + own).sorted { $0.path < $1.path }.map { file in
      var file = file
      file.variables = variables
      return file
    }
    if files.isEmpty { throw .local("There is no configuration.files in \(paths.joined(separator: ", "))") }
    flags = (prunes ? ["-prune"] : []) + extraFlags
  }

  /// The documents of a file. Of a resource of Flux, k3s or Argo CD, only the values in it.
  private static func values(in file: SourceFile) throws(CommandFailure) -> [JSONValue] {
    var found: [JSONValue] = []
    var parameters: [String] = []
    do throws(YAMLError) {
      for document in YAMLDocument.all(in: file.text) {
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
    if let name = parameters.first(where: {
      $0.hasPrefix("configuration.") || ["preset.enabled", "preset.snapshots.bucket"].contains($0)
    }) {
      throw .local("Error reading \(file.path): move the parameter \(name) into the values")
    }
    return found
  }
}
