internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import KubernetesClient
internal import Primitives

/// Where a watch finds the files.
enum WatchedFiles {
  case folders([String])
  case configMap(ObjectName, any KubernetesAPI)

  private static let settlingTime = TimeSpan.milliseconds(500)
  private static let maxReadings = 10

  /// - Parameters:
  ///   - known: the files of the last run.
  ///   - subject: what Events are about. Becomes the ConfigMap as it is now.
  func read(
    known: [SourceFile]?, _ environment: CommandEnvironment, subject: inout KubernetesObject?
  ) throws(CommandFailure) -> [SourceFile] {
    switch self {
    case .folders(let paths): return try Self.settled(paths, known: known, environment)
    case .configMap(let name, let api):
      let found: KubernetesObject?
      do throws(KubernetesError) { found = try api.get(.configMap, name) } catch {
        throw .remote("Error reading the ConfigMap \(name): \(error)")
      }
      guard let found else { throw .remote("The ConfigMap \(name) does not exist") }
      subject = found
      return try Self.files(in: found)
    }
  }

  /// A checkout changes one file after the other, and with an owner or `-prune` half of it would delete objects.
  private static func settled(
    _ paths: [String], known: [SourceFile]?, _ environment: CommandEnvironment
  ) throws(CommandFailure) -> [SourceFile] {
    var previous = known
    for _ in 0..<maxReadings {
      let files = try ConfigurationFolder.files(paths, environment)
      if files == previous { return files }
      previous = files
      environment.sleep(settlingTime)
    }
    throw .local("The files keep changing")
  }

  static func files(in configMap: KubernetesObject) throws(CommandFailure) -> [SourceFile] {
    func entries(_ member: String) -> [(key: String, text: String)] {
      (configMap[member]?.objectValue?.sorted.members ?? []).map { ($0.name, $0.value.stringValue ?? "") }
        .filter { $0.key.lowercased().hasSuffix(".hcl") && !$0.key.hasPrefix(".") }
    }
    // kubectl puts files there that are not UTF-8. Without them, their objects would look undeclared.
    if let binary = entries("binaryData").first {
      throw .local("\(binary.key) in the ConfigMap \(configMap.name) is not text in UTF-8")
    }
    var files: [SourceFile] = []
    for (key, text) in entries("data") {
      do throws(FileError) {
        files.append(SourceFile(path: key, text: try TextFile.hcl(Array(text.utf8))))
      } catch {
        throw .local("Error reading \(key): \(error)")
      }
    }
    if files.isEmpty { throw .local("There are no .hcl files in the ConfigMap \(configMap.name)") }
    return files
  }
}
