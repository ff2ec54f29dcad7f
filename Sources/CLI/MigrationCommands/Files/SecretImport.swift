internal import Client
internal import CommandFramework
internal import Commands
internal import JSONText
internal import Primitives

/// Writes imported secrets. Without `overwrites` it changes nothing that exists, so it can be repeated.
struct SecretImport {
  let call: Invocation
  let client: APIClient
  let root: KVPath
  let overwrites: Bool
  /// Only shows what would be written.
  let isDryRun: Bool
  private var different = 0
  private var tooLarge: Int = 0

  init(_ call: Invocation, to root: KVPath, _ client: APIClient, overwrites: Bool, isDryRun: Bool) {
    self.call = call
    self.root = root
    self.client = client
    self.overwrites = overwrites
    self.isDryRun = isDryRun
  }

  mutating func write(_ data: JSONObject, to key: String) throws(CommandFailure) {
    let path = root.api("data", key)
    // A real import lets the server decide, because a converted storage takes more than its setting says.
    if isDryRun, let violation = root.limits.violation(storing: data) {
      tooLarge += 1
      return report("Too large: \(path): \(violation)")
    }
    if isDryRun { return report("\(path): \(data.names.joined(separator: ", "))") }
    let copier = KVCopier(
      call: call, client: client, source: root, destination: root, isNewestOnly: true, overwrites: overwrites)
    if try copier.writeIfAllowed(KVCopier.Content(versions: [data]), to: key) {
      report("Written: \(path) (\(data.count) field\(data.count == 1 ? "" : "s"))")
    } else if let existing = try? copier.read(key), existing.versions == [data] {
      report("Unchanged: \(path)")
    } else {
      different += 1
      report("Not written: \(path) exists with other values")
    }
  }

  /// Names from the file must not drive the terminal.
  func report(_ line: String) { call.print(Table.printable(line)) }

  /// Fails if secrets were not written.
  func finish() throws(CommandFailure) {
    if isDryRun { report("Nothing was written.") }
    if tooLarge > 0 { throw .remote("\(tooLarge) secret\(tooLarge == 1 ? " is" : "s are") too large for the server") }
    if different == 0 { return }
    throw .remote(
      "\(different) secret\(different == 1 ? " exists" : "s exist") with other values: use -force to overwrite")
  }
}
