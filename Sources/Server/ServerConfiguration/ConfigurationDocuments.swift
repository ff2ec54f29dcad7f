internal import HCL
internal import JSONText
internal import Primitives

/// Parses the files and folders of `-config`, in HCL or JSON.
package enum ConfigurationDocuments {
  /// The top level of each file, in the given order. The files of a folder are sorted by name. A file that is
  /// named twice counts at its last place: an image's entrypoint adds its folder to the flags that name a file in it.
  package static func read(
    paths: [String], _ files: ConfigurationFiles = .system
  ) throws(ConfigurationError) -> [Stanza] {
    if paths.isEmpty { throw ConfigurationError(message: "no configuration: use -config with a file or a folder") }
    var documents: [Stanza] = []
    for path in paths {
      switch try files.open(path) {
      case .file(let bytes): documents.append(try document(path, bytes))
      case .folder(let names):
        let configurationFiles = names.filter(isConfiguration).sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
        if configurationFiles.isEmpty {
          throw ConfigurationError(file: path, message: "there is no .hcl or .json file in this folder")
        }
        for name in configurationFiles {
          let inner = path.hasSuffix("/") ? path + name : path + "/" + name
          // Folders in this folder are skipped.
          if case .file(let bytes) = try files.open(inner) { documents.append(try document(inner, bytes)) }
        }
      }
    }
    var seen = StringSet()
    var unique: [Stanza] = []
    for document in documents.reversed() where !seen.contains(normalized(document.file)) {
      seen.insert(normalized(document.file))
      unique.insert(document, at: 0)
    }
    return unique
  }

  /// Whether the path is a folder without configuration files.
  static func isEmptyFolder(_ path: String, _ files: ConfigurationFiles) -> Bool {
    guard case .folder(let names)? = try? files.open(path) else { return false }
    return !names.contains(where: isConfiguration)
  }

  private static func normalized(_ path: String) -> String {
    let names = path.split(separator: "/").map { String($0) }.filter { $0 != "." }
    return (path.hasPrefix("/") ? "/" : "") + names.joined(separator: "/")
  }

  private static func isConfiguration(_ name: String) -> Bool {
    !name.hasPrefix(".") && !name.hasPrefix("#") && (name.hasSuffix(".hcl") || name.hasSuffix(".json"))
  }

  private static func document(_ path: String, _ bytes: [UInt8]) throws(ConfigurationError) -> Stanza {
    let text: String
    do { text = try InputText.readHCL(bytes) } catch {
      throw ConfigurationError(file: path, message: error.description)
    }
    do throws(HCLError) {
      let body = try HCLParser.parse(text)
      if let duplicate = body.duplicateAttribute {
        throw HCLError(message: "\"\(duplicate.key)\" is set twice", line: duplicate.line, column: duplicate.column)
      }
      return Stanza(file: path, body: body)
    } catch { throw ConfigurationError(file: path, line: error.line, message: error.message) }
  }
}
