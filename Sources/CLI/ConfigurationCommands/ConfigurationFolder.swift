package import CommandFramework
package import ConfigurationAsCode
internal import JSONText
internal import Primitives

/// Reads the files of a configuration, for all commands that take them.
package enum ConfigurationFolder {
  static let variable = Flag<KeyValueFlag>(
    "var", "Value of a variable, as NAME=VALUE. Files contain it as ${var.NAME}. Repeatable.")

  static let maxDepth: Int = 16

  static func read(_ call: Invocation, _ paths: [String]) throws(CommandFailure) -> DeclaredConfiguration {
    try declared(in: files(paths, call.environment), call, warn: call.warn)
  }

  /// The files of a command that compares them with a server. Ends the command if it only has to print its policy.
  /// - Parameter makesChanges: whether the command makes the changes, which needs more rights.
  static func read(
    _ call: Invocation, for comparison: Comparison, makesChanges: Bool = false
  ) throws(CommandFailure) -> DeclaredConfiguration {
    let declared = try read(call, call.arguments)
    try warnAboutOtherOwners(declared, call)
    try warnAboutFlagsOfChart(call, comparison)
    let owner = call[WatchFlags.watch] ? try Ownership(call) : try Ownership.given(call)
    try call.showPolicy { policy in
      let rights = ConfigurationRights(declared: declared, comparison: comparison, makesChanges: makesChanges)
      rights.require(&policy)
      guard let owner else { return }
      rights.require(for: owner, &policy)
      if call[WatchFlags.watch] { policy.allow(.update, .delete, path: WatchContact.path(of: owner.name)) }
    }
    return declared
  }

  /// - Parameter paths: folders and files, or the values of the Helm chart. None means the current folder.
  package static func files(
    _ paths: [String], _ environment: CommandEnvironment
  ) throws(CommandFailure) -> [SourceFile] {
    if paths.contains(where: ChartValues.isYAML) {
      guard paths.allSatisfy(ChartValues.isYAML) else {
        throw .local("Name either the chart's values or .hcl files, not both")
      }
      return try ChartValues(paths: paths, environment).files
    }
    var files: [SourceFile] = []
    for path in paths.isEmpty ? ["."] : paths {
      let path = environment.expanded(path)
      let paths = isFile(path) ? [path] : self.paths(path, environment.files)
      if paths.isEmpty { throw .local("There are no .hcl files in \(path)") }
      for path in paths { files.append(try file(path, environment)) }
    }
    return files
  }

  static func declared(
    in files: [SourceFile], _ call: Invocation, warn: (String) -> Void
  ) throws(CommandFailure) -> DeclaredConfiguration {
    let variables = StringMap(call[variable].entries.map { ($0.key, $0.value) }) { $1 }
    let declared: DeclaredConfiguration
    do throws(ConfigurationFileError) { declared = try DeclaredConfiguration(files, variables: variables) } catch {
      throw .local("Error reading the configuration: \(error)")
    }
    for warning in declared.warnings { warn(warning) }
    return declared
  }

  /// Warns about objects that a state file of OpenTofu or Terraform beside the files lists, too.
  private static func warnAboutOtherOwners(_ declared: DeclaredConfiguration, _ call: Invocation) throws(CommandFailure)
  {
    for folder in call.arguments.isEmpty ? ["."] : call.arguments where !isFile(folder) {
      let folder = call.environment.expanded(folder)
      for path in paths(folder, call.environment.files, suffix: ".tfstate") {
        guard let state = OpenTofuState(try file(path, call.environment).text) else { continue }
        for object in declared.objects where state.manages(object) {
          call.warn("\(object.title) is also managed by OpenTofu, see \(path). Let only one of the two manage it.")
        }
      }
    }
  }

  /// A plan without them would differ from what the chart does.
  private static func warnAboutFlagsOfChart(_ call: Invocation, _ comparison: Comparison) throws(CommandFailure) {
    guard call.arguments.contains(where: ChartValues.isYAML) else { return }
    let given =
      (comparison.deletesUndeclared ? ["-prune"] : []) + (comparison.fillsPlaceholders ? ["-placeholders"] : [])
      + comparison.destroyable.map { "-allow-destroy=" + $0 } + comparison.adopting.map { "-take-over=" + $0 }
    let missing = try ChartValues(paths: call.arguments, call.environment).flags.filter { !given.contains($0) }
    if missing.isEmpty { return }
    call.warn(PlainText.oneLine("The chart applies these files with further flags: " + missing.joined(separator: " ")))
  }

  /// Whether an argument cannot be the name of an application.
  static func isPath(_ text: String) -> Bool { text.contains(".") || text.hasSuffix("/") }

  static func isFile(_ path: String) -> Bool { path.lowercased().hasSuffix(".hcl") }

  /// The files below a folder. Hidden ones belong to other programs.
  static func paths(_ folder: String, _ files: FileAccess, depth: Int = 0, suffix: String = ".hcl") -> [String] {
    guard depth < maxDepth else { return [] }
    let folder = folder.withoutTrailingSlash
    return files.names(folder).sorted().filter { !$0.hasPrefix(".") }.flatMap { name in
      if name.hasSuffix("/") { return paths("\(folder)/\(name)", files, depth: depth + 1, suffix: suffix) }
      return name.lowercased().hasSuffix(suffix) ? [folder == "." ? name : "\(folder)/\(name)"] : []
    }
  }

  static func file(_ path: String, _ environment: CommandEnvironment) throws(CommandFailure) -> SourceFile {
    do throws(FileError) {
      return SourceFile(
        path: path, text: try TextFile.hcl(try environment.files.read(path).get()))
    } catch { throw .local("Error reading \(path): \(error)") }
  }
}
