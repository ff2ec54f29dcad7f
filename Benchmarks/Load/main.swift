internal import Glibc

let usage = """
  usage: coffer-bench --bin COFFER [--against BINARY] [--seconds 1] [--rounds 5] [--connections 32] [--secrets 100000]
    [--tokens 100000] [--leases 200000] [--certificates 20000] [--only "KV v2 read"]

  --only cluster measures three nodes beside a single one, --only large a node with many secrets and tokens, and
  --only reports what reports and revoke-prefix cost with many tokens and entities.
  Measures a durable server as users run it (Raft storage, audit to a file, a static seal) and prints each figure as a
  share of what nginx does on this machine with a fixed answer. The load comes from wrk, which takes its part of the
  machine.
  With --against, it measures another build in turns with this one instead and prints how the figures differ.
  """

var options = [
  "bin": "", "against": "", "seconds": "1", "rounds": "5", "connections": "32", "secrets": "100000", "leases": "200000",
  "tokens": "100000", "certificates": "20000", "only": "",
]
var words = CommandLine.arguments.dropFirst()
while let word = words.popFirst() {
  guard word.hasPrefix("--"), options[String(word.dropFirst(2))] != nil, let value = words.popFirst() else {
    fail(usage)
  }
  options[String(word.dropFirst(2))] = value
}
let other = options["against"] ?? ""
guard let binary = options["bin"], !binary.isEmpty,
  let seconds = options["seconds"].flatMap(Double.init), let rounds = options["rounds"].flatMap(Int.init), rounds > 0,
  let connections = options["connections"].flatMap(Int.init), connections > 0,
  let secrets = options["secrets"].flatMap(Int.init), let leases = options["leases"].flatMap(Int.init),
  let tokens = options["tokens"].flatMap(Int.init), let certificates = options["certificates"].flatMap(Int.init)
else {
  fail(usage)
}
do {
  var template = Array("/tmp/coffer-bench-XXXXXX".utf8CString)
  guard let made = mkdtemp(&template) else { throw Problem("no temporary folder") }
  let folder = String(cString: made)
  defer { removeFolder(folder) }
  let bench = Bench(
    binary: binary, folder: folder, seconds: seconds, rounds: rounds, connections: connections, secrets: secrets,
    tokens: tokens, leases: leases, certificates: certificates, only: options["only"] ?? "")
  if other.isEmpty { try bench.run() } else { try bench.compare(with: other) }
} catch {
  fail("coffer-bench: \(error)")
}

func fail(_ text: String) -> Never {
  let line = Array((text + "\n").utf8)
  write(STDERR_FILENO, line, line.count)
  exit(1)
}
