internal import CommandFramework
internal import Primitives

/// How a command names its files. That decides whether an object that they lack counts as removed.
enum FileSelection: Equatable {
  /// Also a ConfigMap, and the chart's values.
  case folders
  /// Single files that leave out none of those beside them, as with `*.hcl`.
  case allFiles
  case someFiles
  /// Folders, with one below them that may have further files.
  case unreadable(String)

  /// Why an object that the files lack may still be declared elsewhere.
  var gap: String? {
    switch self {
    case .folders: nil
    case .allFiles, .someFiles: "the command names single files"
    case .unreadable(let folder): "\(folder) cannot be read"
    }
  }

  init(_ call: Invocation) {
    let files = call.environment.files
    let paths = call.arguments.map { call.environment.expanded($0) }
    let named = paths.filter(ConfigurationFolder.isFile)
    guard !named.isEmpty else {
      let folders =
        call.isSet(WatchFlags.configMap) || paths.contains(where: ChartValues.isYAML)
        ? [] : paths.isEmpty ? ["."] : paths
      self = folders.compactMap { Self.unreadableFolder(in: $0, files) }.first.map { .unreadable($0) } ?? .folders
      return
    }
    let namesByFolder = named.reduce(into: StringMap<StringSet>()) { names, path in
      let segments = path.split(separator: "/", omittingEmptySubsequences: false)
      let folder = segments.count == 1 ? "." : segments.dropLast().joined(separator: "/")
      names[folder, default: []].insert(String(segments.last ?? ""))
    }
    let isComplete = namesByFolder.allSatisfy { folder, names in
      ConfigurationFolder.paths(folder, files).count == names.count
    }
    self = isComplete ? .allFiles : .someFiles
  }

  /// Such a folder lists no names, like an empty one. But it does not say that a file in it is missing.
  private static func unreadableFolder(in folder: String, _ files: FileAccess, depth: Int = 0) -> String? {
    let names = files.names(folder)
    if names.isEmpty, case .failure(let error) = files.read(folder + "/.hcl"), !error.isNotFound { return folder }
    guard depth < ConfigurationFolder.maxDepth else { return nil }
    return names.filter { $0.hasSuffix("/") && !$0.hasPrefix(".") && $0 != "lost+found/" }.compactMap {
      unreadableFolder(in: folder.withoutTrailingSlash + "/" + $0.withoutTrailingSlash, files, depth: depth + 1)
    }.first
  }
}
