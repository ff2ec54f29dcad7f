internal import AccessPolicy
internal import CommandFramework
internal import HCL
internal import JSONText
internal import Primitives

struct PolicyFormatCommand: Command {
  let words = ["policy", "fmt"]
  let synopsis = "Format a policy file"
  let usage = "FILE"
  let details = """
    Formats a policy file in place. If the file is not a valid policy, it stays unchanged. Needs no
    server.

        $ coffer policy fmt team.hcl
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.file]
  let sharedFlags: SharedFlags = []

  func run(_ call: Invocation) throws(CommandFailure) {
    let path = call.environment.expanded(call.argument(0))
    let written: String
    do throws(FileError) {
      written = try TextFile.hcl(try call.environment.files.read(path).get())
    } catch {
      throw .local("Error reading source file: \(error)")
    }
    do throws(PolicyError) { _ = try Policy(name: "", text: written) } catch { throw .local("\(error)") }
    let text: String
    do throws(HCLError) { text = try HCLFormatter.format(written) } catch {
      throw .local("Error printing result: \(error)")
    }
    if case .failure(let error) = call.environment.files.write(path, Array(text.utf8), nil) {
      throw .local("Error writing result: \(error)")
    }
    call.print("Success! Formatted policy: \(call.argument(0))")
  }
}
