internal import Glibc
internal import HTTPClient
package import Primitives
internal import SocketStream

extension CommandEnvironment {
  /// The terminal, files, variables and network of this process.
  package static func system(version: String) -> CommandEnvironment {
    let variables = processVariables()
    var environment = CommandEnvironment(
      variables: variables, writeOutput: { writeAll(1, $0[...]) }, writeErrorBytes: { writeAll(2, $0[...]) },
      readInput: { readAll(0) }, readLine: { readTerminalLine(hidden: $0) }, files: .system,
      http: CurlHTTPClient(variables: variables),
      sleep: { span in
        var time = timespec(
          tv_sec: Int(span.nanoseconds / 1_000_000_000), tv_nsec: Int(span.nanoseconds % 1_000_000_000))
        var left = timespec()
        while nanosleep(&time, &left) != 0 && errno == EINTR { time = left }
      }, random: .system, clock: .system,
      runProgram: { path, argument, input in
        ChildProgram.run([path, argument], input: Array(input.utf8)).map { String(decoding: $0, as: UTF8.self) }
      },
      programPath: executablePath(), version: version)
    environment.runInteractively = { InteractiveProgram.run($0, $1, variables: $2) }
    environment.runWords = { words, input in
      ChildProgram.run(words, input: Array(input.utf8)).map { String(decoding: $0, as: UTF8.self) }
    }
    environment.runFilter = { ChildProgram.run($0, input: $1, limit: $2) }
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
      if byte != 13 { line.append(byte) }
    }
  }
}

@discardableResult
private func writeAll(_ descriptor: Int32, _ bytes: ArraySlice<UInt8>) -> Bool {
  var rest = bytes
  while !rest.isEmpty {
    let n = rest.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
    if n >= 0 { rest = rest.dropFirst(n) } else if errno != EINTR { return false }
  }
  return true
}

private func readAll(_ descriptor: Int32) -> [UInt8] {
  var all: [UInt8] = []
  var buffer = [UInt8](repeating: 0, count: 64 << 10)
  while true {
    let n = Glibc.read(descriptor, &buffer, buffer.count)
    if n > 0 { all.append(contentsOf: buffer[..<n]) } else if n == 0 || errno != EINTR { return all }
  }
}

extension FileAccess {
  package static var system: FileAccess {
    FileAccess(
      read: { path in
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        if descriptor < 0 { return .failure(failure("open", path)) }
        defer { close(descriptor) }
        var status = stat()
        if fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFDIR {
          return .failure(FileError("read \(path): is a directory"))
        }
        return .success(readAll(descriptor))
      },
      write: { path, bytes, mode in replace(path, bytes, mode: mode_t(mode)) },
      rewrite: { path, bytes in
        guard let resolved = realpath(path, nil) else { return .failure(failure("open", path)) }
        defer { free(resolved) }
        var status = stat()
        guard stat(resolved, &status) == 0 else { return .failure(failure("open", path)) }
        return replace(String(cString: resolved), bytes, mode: status.st_mode & 0o7777)
      },
      append: { path, bytes in
        let descriptor = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, mode_t(0o600))
        if descriptor < 0 { return .failure(failure("open", path)) }
        defer { close(descriptor) }
        return writeAll(descriptor, bytes) ? .success(()) : .failure(failure("write", path))
      },
      rename: { from, to in Glibc.rename(from, to) == 0 ? .success(()) : .failure(failure("rename", to)) },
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
        let descriptor = path == "-" ? 0 : open(path, O_RDONLY | O_CLOEXEC)
        if descriptor < 0 { return .failure(failure("open", path)) }
        defer { if descriptor != 0 { close(descriptor) } }
        var buffer = [UInt8](repeating: 0, count: 256 << 10)
        while true {
          let n = Glibc.read(descriptor, &buffer, buffer.count)
          if n < 0 && errno == EINTR { continue }
          if n < 0 { return .failure(failure("read", path)) }
          if n == 0 || !take(buffer[..<n]) { return .success(()) }
        }
      },
      names: { path in
        guard let folder = opendir(path) else { return [] }
        defer { closedir(folder) }
        var names: [String] = []
        while let entry = readdir(folder) {
          let name = withUnsafePointer(to: &entry.pointee.d_name) {
            $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
          }
          var status = stat()
          let isFolder = stat(path + "/" + name, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
          if name != "." && name != ".." { names.append(isFolder ? name + "/" : name) }
        }
        return names
      })
  }

  /// Writes a temporary file and renames it, so other programs never see incomplete content.
  private static func replace(_ path: String, _ bytes: [UInt8], mode: mode_t) -> Result<Void, FileError> {
    let temporary = path + ".new"
    unlink(temporary)
    let descriptor = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
    if descriptor < 0 { return .failure(failure("open", path)) }
    let done = writeAll(descriptor, bytes[...])
    let code = errno
    close(descriptor)
    if !done {
      unlink(temporary)
      return .failure(FileError("write \(path): \(errorText(code))"))
    }
    return Glibc.rename(temporary, path) == 0 ? .success(()) : .failure(failure("rename", path))
  }

  private static func failure(_ what: String, _ path: String) -> FileError {
    let code = errno
    return FileError("\(what) \(path): \(errorText(code))", isNotFound: code == ENOENT)
  }

  private static func errorText(_ code: Int32) -> String {
    guard let text = strerror(code) else { return "error \(code)" }
    let message = String(cString: text)
    return message.prefix(1).lowercased() + message.dropFirst()
  }
}
