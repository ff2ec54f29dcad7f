internal import Cryptography
internal import GoTemplate
internal import Primitives

/// What the functions of one rendering see, and what they ask for.
final class RenderContext: Sendable {
  struct Requests: Sendable {
    /// Each query once, in the order of the template.
    var queries: [SecretQuery] = []
    var known: Set<SecretQuery> = []
    /// Whether a query has no response yet. The output is incomplete then.
    var isIncomplete = false
    /// The files that the template reads.
    var files: StringMap<FileVersion?> = [:]
    /// Whether the template has seen anything that can be secret.
    var readsData = false
    /// What programs have printed, and the machine's addresses. Only another rendering shows whether these differ.
    var systemOutputs: [[UInt8]] = []
    /// Files that the template writes. They are written only if the rendering is complete.
    var writes: [FileWrite] = []
    /// The certificates that came from the destination.
    var kept: [SecretQuery: KeptCertificate] = [:]
  }

  private let variables: StringMap<String>
  let sandbox: String?
  /// The file that the template writes; empty for variables.
  let destination: String
  private let secrets: [SecretQuery: QueryResponse]
  private let state = Locked(Requests())

  init(
    secrets: [SecretQuery: QueryResponse], variables: StringMap<String>, sandbox: String?, destination: String
  ) {
    self.secrets = secrets
    self.variables = variables
    self.sandbox = sandbox
    self.destination = destination
  }

  var requests: Requests { state.withLock { $0 } }

  /// The response to a query. Nil if there is none yet.
  func respond(_ query: SecretQuery) -> TemplateValue? {
    let secret = secrets[query]
    state.withLock { state in
      state.readsData = true
      if state.known.insert(query).inserted { state.queries.append(query) }
      if secret == nil { state.isIncomplete = true }
    }
    guard let secret, secret.isFromFile else { return secret?.value(for: query.kind) }
    let kept = requests.kept[query] ?? KeptCertificate(secret.secret)
    state.withLock { $0.kept[query] = kept }
    return .object(kept)
  }

  /// The variables of the agent's process.
  func readVariables() -> StringMap<String> {
    state.withLock { $0.readsData = true }
    return variables
  }

  func reads(_ path: String) {
    state.withLock { state in
      state.readsData = true
      state.files[path] = .some(AgentFile.version(path))
    }
  }

  /// Keeps only a digest, because the output can be secret or long.
  func systemReturned(_ output: [UInt8]) {
    let digest = HashFunction.sha256.digest(of: output)
    state.withLock { $0.systemOutputs.append(digest) }
  }

  func writes(_ write: FileWrite) { state.withLock { $0.writes.append(write) } }
}

/// A file that a template writes with `writeToFile`.
struct FileWrite: Sendable, Equatable {
  let path: String
  let user: String
  let group: String
  let mode: UInt32
  let appends: Bool
  let content: [UInt8]
}
