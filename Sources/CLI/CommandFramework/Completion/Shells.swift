internal import Primitives

/// The shells that call this program for completion.
extension Completion {
  enum Shell: String, CaseIterable {
    case bash, zsh, fish

    /// The script that makes the shell call this program.
    func script(name: String, path: String) -> String {
      switch self {
      case .bash: "complete -o nospace -C \(path) \(name)"
      case .zsh: "autoload -U +X bashcompinit && bashcompinit\ncomplete -o nospace -C \(path) \(name)"
      case .fish:
        """
        function __complete_\(name)
            set -lx COMP_LINE (commandline -cp)
            test -z (commandline -ct)
            and set COMP_LINE "$COMP_LINE "
            \(path)
        end
        complete -f -c \(name) -a "(__complete_\(name))"
        """
      }
    }

    /// The shell's startup file, relative to the home folder.
    func startupFile(name: String) -> String {
      switch self {
      case .bash: ".bashrc"
      case .zsh: ".zshrc"
      case .fish: ".config/fish/completions/\(name).fish"
      }
    }
  }

  /// Adds the script to the startup files of the installed shells, or removes it.
  static func install(
    _ environment: CommandEnvironment, name: String, removing: Bool
  ) throws(CommandFailure) -> [String] {
    guard let home = environment.variables["HOME"], !home.isEmpty else { throw .local("HOME is not set") }
    var changed: [String] = []
    for shell in Shell.allCases {
      let path = home + "/" + shell.startupFile(name: name)
      let before: String?
      switch environment.files.read(path) {
      case .success(let bytes): before = String(decoding: bytes, as: UTF8.self)
      case .failure: before = nil
      }
      let uses = before != nil || environment.variables["SHELL"]?.hasSuffix(shell.rawValue) == true
      guard uses || (shell == .fish && folderExists(home + "/.config/fish", environment)) else { continue }
      let script = shell.script(name: name, path: environment.programPath)
      let lines = script.split(separator: "\n")
      let old = before ?? ""
      var kept = old.split(separator: "\n", omittingEmptySubsequences: false)
        .filter { line in !lines.contains { $0 == line && (shell != .zsh || !$0.hasPrefix("autoload")) } }
        .joined(separator: "\n")
      if shell == .fish { kept = "" }
      let new = removing ? kept : (kept.isEmpty || kept.hasSuffix("\n") ? kept : kept + "\n") + script + "\n"
      if new == old { continue }
      if shell == .fish && removing {
        _ = environment.files.remove(path)
      } else if case .failure(let error) = environment.files.write(path, Array(new.utf8), nil) {
        throw .local("Error changing \(path): \(error)")
      }
      changed.append(path)
    }
    return changed
  }

  private static func folderExists(_ path: String, _ environment: CommandEnvironment) -> Bool {
    if case .success = environment.files.read(path + "/config.fish") { return true }
    return false
  }
}

struct CompletionCommand: Command {
  let words = ["completion"]
  let synopsis = "Print the script for shell completion"
  let usage = "bash | zsh | fish"
  let details = """
    The flag -autocomplete-install adds the script to the startup files of your shells.

        $ coffer completion bash >> ~/.bashrc
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.word(["bash", "fish", "zsh"])]
  let sharedFlags: SharedFlags = []

  func run(_ call: Invocation) throws(CommandFailure) {
    guard let shell = Completion.Shell(rawValue: call.argument(0)) else {
      throw .local("Unknown shell \"\(call.argument(0))\" (expected bash, zsh or fish)")
    }
    call.print(shell.script(name: call.programName, path: call.environment.programPath))
  }
}

extension CommandTopic {
  package static var completion: CommandTopic { CommandTopic(CompletionCommand()) }
}
