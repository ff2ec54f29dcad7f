internal import Files
internal import Glibc
internal import HTTPClient
package import Primitives
internal import SocketStream

extension CommandEnvironment {
  /// The terminal, files, variables and network of this process.
  package static func system(version: String, programName: String = "") -> CommandEnvironment {
    let openBao = OpenBaoVariables(programName: programName, given: processVariables())
    let variables = openBao.resolved
    var environment = CommandEnvironment(
      variables: variables, writeOutput: StandardOutput.write, writeErrorBytes: { writeAll(2, $0[...]) },
      readInput: { InputLimit.read(OpenFile(borrowing: 0), name: "standard input") },
      readLine: { readTerminalLine(hidden: $0) }, files: .system,
      http: CurlHTTPClient(variables: variables),
      sleep: { WallClock.blockThread(for: $0) }, random: .system, clock: .system,
      runProgram: { path, argument, input in
        HelperProgram.run([path, argument], input: Array(input.utf8)).map { String(decoding: $0, as: UTF8.self) }
      },
      programPath: executablePath(), version: version)
    environment.openBao = openBao
    environment.runInteractively = { InteractiveProgram.run($0, $1, variables: openBao.forChild($2)) }
    environment.runWords = { words, input in
      HelperProgram.run(words, input: Array(input.utf8)).map { String(decoding: $0, as: UTF8.self) }
    }
    environment.runFilter = { HelperProgram.run($0, input: $1, limit: $2) }
    environment.browser = .system(variables: environment.variables)
    environment.resolveAddress = { NameLookup.numericHosts(of: $0).first }
    environment.localAddresses = { LocalAddresses.all() }
    environment.ownsFile = { path in
      var status = stat()
      return lstat(path, &status) == 0 && (geteuid() == 0 || status.st_uid == geteuid())
    }
    environment.isInputTerminal = isatty(0) == 1
    environment.isOutputTerminal = isatty(1) == 1
    environment.isErrorTerminal = isatty(2) == 1
    // `… | head` closes the pipe early. This must not end the process with a signal.
    signal(SIGPIPE, SIG_IGN)
    return environment
  }

  /// The path of this program, whatever name it was called by.
  private static func executablePath() -> String {
    var buffer = [CChar](repeating: 0, count: Int(PATH_MAX))
    let count = readlink("/proc/self/exe", &buffer, buffer.count)
    return count > 0 ? String(decoding: buffer.prefix(count).map { UInt8(bitPattern: $0) }, as: UTF8.self) : "coffer"
  }

  package static func processVariables() -> StringMap<String> {
    var variables: StringMap<String> = [:]
    for line in ProcessText.variableLines().map({ String(cString: $0) }) {
      if let equals = line.firstIndex(of: "=") {
        variables[String(line[..<equals])] = String(line[line.utf8.index(after: equals)...])
      }
    }
    return variables
  }

  private static func readTerminalLine(hidden: Bool) -> String? {
    guard let bytes = readTerminalBytes(hidden: hidden) else { return nil }
    let line = String(validating: bytes, as: UTF8.self)
    if line == nil { writeAll(2, Array("The input is not UTF-8 text.\n".utf8)[...]) }
    return line
  }

  /// Disables the terminal's echo while it reads a hidden line.
  private static func readTerminalBytes(hidden: Bool) -> [UInt8]? {
    var before = termios()
    let quiet = hidden && tcgetattr(0, &before) == 0
    if quiet {
      var silent = before
      silent.c_lflag &= ~tcflag_t(ECHO)
      tcsetattr(0, TCSANOW, &silent)
    }
    defer {
      if quiet {
        tcsetattr(0, TCSANOW, &before)
        writeAll(2, [10])
      }
    }
    var line: [UInt8] = []
    var byte: UInt8 = 0
    while true {
      let n = Glibc.read(0, &byte, 1)
      if n < 0 && errno == EINTR { continue }
      if n <= 0 { return line.isEmpty ? nil : line }
      if byte == 10 { return line }
      if line.count == InputLimit.bytes {
        writeAll(2, Array("\(InputLimit.error("The line")).\n".utf8)[...])
        return nil
      }
      if byte != 13 { line.append(byte) }
    }
  }
}

private func writeAll(_ descriptor: Int32, _ bytes: ArraySlice<UInt8>) {
  try? OpenFile(borrowing: descriptor).write(bytes)
}

extension FileAccess {
  package static var system: FileAccess {
    FileAccess(
      read: { path in
        // Without O_NONBLOCK, because the path can be a pipe whose writer is slow.
        attempt(path) { try OpenFile(path, flags: O_RDONLY) }.flatMap { InputLimit.read($0, name: path) }
      },
      create: { path, mode in
        let mode = mode ?? File.status(path).map { $0.st_mode & 0o7777 } ?? 0o644
        do throws(FileError) { return .success(try SystemOutputFile(path, mode: mode)) } catch {
          return .failure(error)
        }
      },
      remove: { path in Glibc.remove(path) == 0 || errno == ENOENT ? .success(()) : .failure(failure("remove", path)) },
      makeFolder: { path in
        var made = path.hasPrefix("/") ? "" : "."
        for part in path.split(separator: "/") {
          made += "/" + part
          if mkdir(made, 0o755) != 0 && errno != EEXIST { return .failure(failure("mkdir", made)) }
        }
        return .success(())
      },
      stream: { path, take in
        attempt(path) {
          let file = path == "-" ? OpenFile(borrowing: 0) : try OpenFile(path, flags: O_RDONLY)
          while let piece = try file.nextPiece(), take(piece[...]) {}
        }
      },
      names: { path in
        let names = (try? Folder.names(in: path)) ?? []
        return names.map { File.status("\(path)/\($0)")?.isFolder == true ? $0 + "/" : $0 }
      })
  }

  /// Gives the errors of `body` Go's form.
  private static func attempt<Value>(_ path: String, _ body: () throws -> Value) -> Result<Value, FileError> {
    Result(catching: body).mapError { error in
      guard let cause = error as? FileFailure else { return FileError("\(path): \(error)") }
      return FileError(cause, path)
    }
  }

  private static func failure(_ what: String, _ path: String, code: Int32 = errno) -> FileError {
    FileError("\(what) \(path): \(SystemError.goText(code))", isNotFound: code == ENOENT)
  }
}
