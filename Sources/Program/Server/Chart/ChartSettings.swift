internal import CommandFramework
internal import JSONText
internal import Primitives

/// What the Helm chart would give to its pods, as the template `coffer.upgradeCheck.settings` describes it to the hook.
struct ChartSettings {
  /// A file, with the name that it has in the values.
  struct Document {
    let value: String
    let text: String
  }

  /// In the order in which the server reads them.
  let serverFiles: [Document]
  /// False if the server gets further settings that the hook cannot see, such as files in its volumes.
  let hasAllServerFiles: Bool
  /// The server's environment variables whose values are known.
  private(set) var environment: StringMap<String> = [:]
  /// The variables that only the running pod has, such as those from Secrets.
  private(set) var unknownVariables: StringSet = []
  /// The names of the values that set environment variables.
  let origins: StringMap<String>
  /// Those of `configuration.files`, and the preset's.
  let declaredFiles: [Document]
  /// For `${var.NAME}` in the declared files. Nil if they are not all known.
  let variables: StringMap<String>?

  init(path: String, _ command: CommandEnvironment) throws(CommandFailure) {
    let root: JSONValue
    do { root = try JSONParser.parse(try command.files.read(path).get()) } catch {
      throw .local("Error reading \(path): \(error)")
    }
    guard root["serverFiles"]?.arrayValue != nil else { throw .local("\(path) does not have the chart's settings") }
    serverFiles = Self.documents(root["serverFiles"])
    hasAllServerFiles = root["hasAllServerFiles"] == true
    origins = Self.texts(root["origins"]) ?? [:]
    declaredFiles = Self.documents(root["declaredFiles"])
    variables = Self.texts(root["variables"])
    for entry in root["env"]?.arrayValue ?? [] { add(entry, podName: root["podName"]?.stringValue ?? "") }
  }

  /// Adds an entry of a container's `env`, in which `$(NAME)` refers to an earlier entry.
  private mutating func add(_ entry: JSONValue, podName: String) {
    guard let name = entry["name"]?.stringValue else { return }
    var value: String?
    switch entry["valueFrom"]?["fieldRef"]?["fieldPath"]?.stringValue {
    case "metadata.name"?: value = podName
    case "status.podIP"?, "status.hostIP"?: value = "192.0.2.1"
    default: value = entry["value"]?.stringValue
    }
    for (earlier, text) in environment { value = value?.replacing("$(\(earlier))", with: text) }
    if let value, !value.contains("$(") {
      environment[name] = value
      unknownVariables.remove(name)
    } else {
      environment[name] = nil
      unknownVariables.insert(name)
    }
  }

  private static func documents(_ list: JSONValue?) -> [Document] {
    (list?.arrayValue ?? []).map {
      Document(value: $0["value"]?.stringValue ?? "", text: $0["text"]?.stringValue ?? "")
    }
  }

  private static func texts(_ object: JSONValue?) -> StringMap<String>? {
    object?.objectValue.map { StringMap($0.members.map { ($0.name, $0.value.stringValue ?? "") }) { $1 } }
  }
}
