package import Client
package import EngineAPI
package import HTTPClientAPI
package import Primitives

/// The operating system and the network, as commands use them. Tests replace this value.
package struct CommandEnvironment {
  package var variables: StringMap<String>
  package var openBao = OpenBaoVariables()
  /// The variables for programs and templates, which are not this program's settings.
  package var inheritedVariables: StringMap<String> { openBao.inherited(from: variables) }
  /// Writes to standard output.
  package var writeOutput: ([UInt8]) -> Void
  package var writeErrorBytes: ([UInt8]) -> Void
  /// Reads standard input to its end, within `InputLimit`.
  package var readInput: () -> Result<[UInt8], FileError>
  /// Reads a line from the terminal or standard input, without echo if `hidden`. Returns nil at the end of the input.
  package var readLine: (_ hidden: Bool) -> String?
  package var isInputTerminal = false
  package var isOutputTerminal = false
  package var isErrorTerminal = false
  package var files: FileAccess
  package var http: any HTTPClient
  package var sleep: (TimeSpan) -> Void
  package var random: RandomSource
  package var clock: WallClock
  /// Runs a program with one argument and the text as its standard input. Returns its output.
  package var runProgram: (_ path: String, _ argument: String, _ input: String) -> Result<String, FileError>
  /// Runs a program that uses the terminal, with these environment variables. Returns its exit status.
  package var runInteractively:
    (_ path: String, _ arguments: [String], _ variables: StringMap<String>) -> Result<Int32, FileError> = {
      path, _, _ in
      .failure(FileError("\(path): cannot be run here", isNotFound: true))
    }
  /// Runs a program with its arguments and the text as its standard input. Returns its output.
  package var runWords: (_ words: [String], _ input: String) -> Result<String, FileError> = { words, _ in
    .failure(FileError("\(words.first ?? ""): cannot be run here", isNotFound: true))
  }
  /// Does the same with bytes, and ends the program when the time is over.
  package var runFilter: (_ words: [String], _ input: [UInt8], _ limit: TimeSpan) -> Result<[UInt8], FileError> = {
    words, _, _ in
    .failure(FileError("\(words.first ?? ""): cannot be run here", isNotFound: true))
  }
  package var browser = BrowserAccess.none
  /// The numeric address of a host, or nil if the name cannot be resolved.
  package var resolveAddress: (_ host: String) -> String? = { _ in nil }
  /// The numeric addresses of this machine.
  package var localAddresses: () -> [String] = { [] }
  /// Whether this user owns the file. Always true for root.
  package var ownsFile: (_ path: String) -> Bool = { _ in true }
  /// The path of this program, for shell completion.
  package var programPath: String
  /// The version as `version` prints it, such as `1.21.0+coffer.0.1.0`.
  package var version: String
  /// The commit of a build that is not a release.
  package var commit: String = ""
  /// The engines of this program, which tell a plan what the server would refuse.
  package var engineTypes: () -> [EngineType] = { [] }
  /// Writes to the terminal without erasing the line of progress.
  var writeProgressBytes: (([UInt8]) -> Void)?
  let progressLine: ProgressLine = .init()
  let shownWarnings = ServerWarnings()

  package init(
    variables: StringMap<String>, writeOutput: @escaping ([UInt8]) -> Void,
    writeErrorBytes: @escaping ([UInt8]) -> Void,
    readInput: @escaping () -> Result<[UInt8], FileError>, readLine: @escaping (_ hidden: Bool) -> String?,
    files: FileAccess,
    http: any HTTPClient, sleep: @escaping (TimeSpan) -> Void,
    random: RandomSource, clock: WallClock,
    runProgram: @escaping (_ path: String, _ argument: String, _ input: String) -> Result<String, FileError>,
    programPath: String, version: String
  ) {
    self.variables = variables
    self.writeOutput = writeOutput
    self.writeErrorBytes = writeErrorBytes
    self.readInput = readInput
    self.readLine = readLine
    self.files = files
    self.http = http
    self.sleep = sleep
    self.random = random
    self.clock = clock
    self.runProgram = runProgram
    self.programPath = programPath
    self.version = version
  }

  package enum Color: String {
    case red = "\u{1B}[31m"
    case green = "\u{1B}[32m"
    case yellow = "\u{1B}[33m"
  }

  /// Writes a line to standard error, in colour if that is a terminal.
  package func writeError(_ line: String, color: Color? = nil) {
    writeErrorBytes(Array((colored(line, isErrorTerminal ? color : nil) + "\n").utf8))
  }

  /// A script that calls this program as `vault` or `bao` may compare all of its standard error with theirs.
  func mayAddToErrors(as programName: String) -> Bool { isErrorTerminal || !["vault", "bao"].contains(programName) }

  /// The text for standard output, in colour if that is a terminal.
  package func coloredOutput(_ text: String, _ color: Color?) -> String {
    colored(text, isOutputTerminal ? color : nil)
  }

  private func colored(_ text: String, _ color: Color?) -> String {
    let isOff = ["NO_COLOR", "VAULT_CLI_NO_COLOR"].contains { variables[$0]?.isEmpty == false }
    guard let color, !isOff, variables["TERM"] != "dumb" else { return text }
    return color.rawValue + text + "\u{1B}[0m"
  }

  /// A client that shows the warnings in the server's headers, each once in a run.
  package func client(_ configuration: ClientConfiguration) -> APIClient {
    var client = APIClient(configuration, http: http, random: random, sleep: sleep)
    // They would garble the line that a shell completes.
    if variables["COMP_LINE"] == nil { client.warn = { writeWarnings(shownWarnings.unseen($0)) } }
    return client
  }

  func writeWarnings(_ warnings: [String]) {
    if warnings.isEmpty { return }
    writeError("WARNING! The following warnings were returned from Vault:\n", color: .yellow)
    for warning in warnings {
      let lines = Paragraph.lines("* " + warning, width: 76).map { "  " + $0 }
      writeError(lines.joined(separator: "\n") + "\n", color: .yellow)
    }
  }

  /// Replaces a leading `~` by the home folder.
  package func expanded(_ path: String) -> String {
    guard path == "~" || path.hasPrefix("~/"), let home = variables["HOME"], !home.isEmpty else { return path }
    return home + path.dropFirst()
  }
}

/// Access to files.
package struct FileAccess {
  /// Refuses a file above `InputLimit`.
  package var read: (_ path: String) -> Result<[UInt8], FileError>
  /// Begins to replace the content of a path. A nil mode keeps that of the existing file.
  package var create: (_ path: String, _ mode: UInt32?) -> Result<any OutputFile, FileError>
  /// Removes a file or an empty folder. Succeeds if it does not exist.
  package var remove: (_ path: String) -> Result<Void, FileError>
  package var makeFolder: (_ path: String) -> Result<Void, FileError>
  /// Passes the file's data to `take` in chunks until it returns false. The path `-` is standard input.
  package var stream: (_ path: String, _ take: (ArraySlice<UInt8>) -> Bool) -> Result<Void, FileError>
  /// The names in a folder, with a slash after the names of folders. Empty if the folder cannot be read.
  package var names: (_ folder: String) -> [String]

  package init(
    read: @escaping (_ path: String) -> Result<[UInt8], FileError>,
    create: @escaping (_ path: String, _ mode: UInt32?) -> Result<any OutputFile, FileError>,
    remove: @escaping (_ path: String) -> Result<Void, FileError>,
    makeFolder: @escaping (_ path: String) -> Result<Void, FileError>,
    stream: @escaping (_ path: String, _ take: (ArraySlice<UInt8>) -> Bool) -> Result<Void, FileError>,
    names: @escaping (_ folder: String) -> [String]
  ) {
    self.read = read
    self.create = create
    self.remove = remove
    self.makeFolder = makeFolder
    self.stream = stream
    self.names = names
  }

  /// Replaces the content of a path in one step. A nil mode keeps that of the existing file.
  package func write(_ path: String, _ bytes: [UInt8], _ mode: UInt32?) -> Result<Void, FileError> {
    do throws(FileError) {
      let file = try create(path, mode).get()
      try file.write(bytes[...])
      return .success(try file.finish())
    } catch { return .failure(error) }
  }
}

/// Why a file operation failed, such as `open p.hcl: no such file or directory`.
package struct FileError: Error, Sendable, Equatable, CustomStringConvertible {
  package let description: String
  package let isNotFound: Bool

  package init(_ description: String, isNotFound: Bool = false) {
    self.description = description
    self.isNotFound = isNotFound
  }
}
