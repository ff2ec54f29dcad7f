internal import ConfigurationAsCode
internal import HCL
internal import JSONText
internal import Kernel
internal import PluginAPI
internal import Primitives
internal import Schedules

/// Checks the files that the Helm chart gives to `config apply`, as far as that is possible without a server.
struct DeclaredFilesDiagnosis {
  /// The fields with a cron expression, by the kind of their block.
  private static let scheduleFields: StringMap<String> = [
    "snapshot_schedule": "schedule", "database_static_role": "rotation_schedule",
  ]
  private static let pluginTypes: StringMap<PluginType> = ["mount": .secret, "auth_method": .auth]

  let settings: ChartSettings

  func findings() -> [Diagnosis.Finding] {
    let files = settings.declaredFiles.map { SourceFile(path: $0.value, text: $0.text) }
    if files.isEmpty { return [] }
    guard let variables = settings.variables else { return [Self.syntax(of: files)] }
    let declared: DeclaredConfiguration
    do throws(ConfigurationFileError) { declared = try DeclaredConfiguration(files, variables: variables) } catch {
      return [Self.finding(.failure, "\(error)")]
    }
    let objects = declared.tree.flatMap(\.objects)
    if let problem = objects.lazy.compactMap(Self.invalidSchedule).first { return [Self.finding(.failure, problem)] }
    let warnings = declared.warnings + objects.compactMap { Self.unknownType(of: $0, among: objects) }
    return [Self.finding(.ok, "the files are valid")] + warnings.map { Self.finding(.warning, $0) }
  }

  private static func syntax(of files: [SourceFile]) -> Diagnosis.Finding {
    for file in files {
      do throws(HCLError) { _ = try HCLParser.parse(hcl: file.text) } catch {
        return finding(.failure, "\(file.path):\(error.line): \(error.message)")
      }
    }
    return finding(.skipped, "only the syntax was checked, because some variables are not in the values")
  }

  private static func invalidSchedule(in object: ConfigurationObject) -> String? {
    guard let field = scheduleFields[object.kind.name], let text = object.fields[field]?.stringValue, !text.isEmpty
    else { return nil }
    do throws(CronSchedule.ParseError) {
      _ = try CronSchedule(text)
      return nil
    } catch { return "\(place(of: object)): invalid \(field): \(error.reason)" }
  }

  /// An unknown type is no failure, because the server's catalog can have plugins that the files do not declare.
  private static func unknownType(of object: ConfigurationObject, among objects: [ConfigurationObject]) -> String? {
    guard let pluginType = pluginTypes[object.kind.name], let type = object.fields["type"]?.stringValue,
      !PluginCatalog.isBuiltIn(pluginType, type, among: Parts.engines),
      !objects.contains(where: { $0.kind.name == "plugin" && $0.name == object.usedPlugin })
    else { return nil }
    return "\(place(of: object)): the type \"\(type)\" is neither built in nor a declared plugin"
  }

  private static func place(of object: ConfigurationObject) -> String {
    (object.position.map { "\($0): " } ?? "") + object.title
  }

  private static func finding(_ status: Diagnosis.Status, _ message: String) -> Diagnosis.Finding {
    Diagnosis.Finding(name: "configuration.files", status: status, message: message)
  }
}
