internal import Glibc
internal import Primitives

/// The arguments and variables of this process. Swift replaces bytes that are not UTF-8 without an error, so a command
/// would store another secret than it was given.
package enum ProcessText {
  package static let advice = "save text as UTF-8, and encode other data as base64"

  /// Why the process cannot run with its arguments and variables. It never contains their values.
  /// - Parameter prefixes: of the variables that the program reads.
  package static func problem(prefixes: [String]) -> String? {
    for place in 1..<max(1, Int(CommandLine.argc)) {
      guard let argument = CommandLine.unsafeArgv[place], String(validatingCString: argument) == nil else { continue }
      return "argument \(place) is not UTF-8 text: \(advice)"
    }
    for variable in variableLines() where prefixes.contains(where: { strncmp(variable, $0, $0.utf8.count) == 0 }) {
      guard String(validatingCString: variable) == nil else { continue }
      return "\(String(cString: variable).prefix { $0 != "=" }) is not UTF-8 text"
    }
    return nil
  }

  /// Each has the form NAME=VALUE.
  static func variableLines() -> [UnsafePointer<CChar>] {
    var lines: [UnsafePointer<CChar>] = []
    // Some versions of the C library declare `environ` without an optional type.
    var entry: UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>? = environ
    while let pointer = entry, let line = pointer.pointee {
      lines.append(UnsafePointer(line))
      entry = pointer + 1
    }
    return lines
  }
}
