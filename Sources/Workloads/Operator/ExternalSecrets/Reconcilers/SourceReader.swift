internal import JSONText
internal import Primitives
internal import Reconciliation
internal import RegularExpression
internal import SecretMemory

/// Collects the data of an ExternalSecret from its sources.
struct SourceReader {
  /// A Secret holds 1 MiB, but a template can use a part of more.
  private static let maxBytes = 16 << 20

  let resource: ExternalSecret
  let attempt: Attempt
  let resolver: StoreResolver
  let reader: SecretReader

  init(_ resource: ExternalSecret, _ attempt: Attempt, _ resolver: StoreResolver) {
    self.resource = resource
    self.attempt = attempt
    self.resolver = resolver
    reader = SecretReader(attempt)
  }

  struct Result {
    var data: SecretData = [:]
    /// The same with counters that stand still, so that each read gives it until a secret changes.
    var steady: SecretData = [:]
    /// The part of `steady` that comes from stores.
    var stored: SecretData = [:]
    /// The keys whose values no other read returns, and that do not end by themselves.
    var irreplaceable: StringSet = []
    /// One for each generator on a server.
    var credentials: [CurrentCredential] = []
    /// The keys that each of these generators has made.
    var keysOfCredentials: [[String]] = []
    /// The complete paths on the servers that keys come from.
    var origins: [(paths: [String], keys: [String])] = []
  }

  /// First `dataFrom`, then `data`. Later keys replace earlier ones.
  func read(callsGenerators: Bool = true) throws(Interruption) -> Result {
    var result = Result()
    // Many entries can copy one response.
    var bytes = 0
    func count(_ added: Int) throws(Interruption) {
      bytes += added
      if bytes > Self.maxBytes {
        throw .failed(.reading, "the values have more than \(Self.maxBytes >> 20) MiB together")
      }
    }
    for source in resource.dataFrom {
      let values: SecretData
      let steady: SecretData
      if case .generator(let reference) = source.source {
        guard callsGenerators else { continue }
        let made = try GeneratorReader(attempt: attempt, resolver: resolver).read(
          reference, namespace: resource.name.namespace)
        func finished(_ data: SecretData) throws(Interruption) -> SecretData {
          try checked { () throws(SyncFailure) in
            try FetchedData.finish(
              data, source.rewrites, ValueRules(), of: "the generator \(reference.name)", resolver.budget)
          }
        }
        values = try finished(made.data)
        steady = if let data = made.steady { try finished(data) } else { values }
        let credential = made.credential
        if let credential {
          result.credentials.append(credential)
          result.keysOfCredentials.append(Array(values.keys))
          result.origins.append(([made.path], Array(values.keys)))
        }
        for key in values.keys {
          if credential?.isIrreplaceable ?? true {
            result.irreplaceable.insert(key)
          } else {
            result.irreplaceable.remove(key)
          }
        }
      } else {
        (values, steady) = try read(source)
        result.origins.append((reader.takeUsedPaths(), Array(values.keys)))
        result.stored.merge(steady) { $1 }
        for key in values.keys { result.irreplaceable.remove(key) }
      }
      try count(values.reduce(0) { $0 + 64 + $1.key.utf8.count + $1.value.count })
      result.data.merge(values) { $1 }
      result.steady.merge(steady) { $1 }
    }
    for entry in resource.data {
      let store = try access(entry.store)
      guard let secret = try reader.secret(entry.reference, store) else {
        try missing(entry.reference.key, store)
        continue
      }
      let (value, steady) = try select(secret) { (secret) throws(SyncFailure) in
        try entry.reference.values.applied(
          to: try secret.value(entry.reference, resolver.budget), of: "\(entry.secretKey), \(entry.reference.name),")
      }
      try count(value.count)
      result.origins.append((reader.takeUsedPaths(), [entry.secretKey]))
      result.data[entry.secretKey] = value
      result.steady[entry.secretKey] = steady
      result.stored[entry.secretKey] = steady
      result.irreplaceable.remove(entry.secretKey)
    }
    return result
  }

  /// Returns a part of a secret, and the same part with counters that stand still.
  private func select<Part>(_ secret: RemoteSecret, _ part: (RemoteSecret) throws(SyncFailure) -> Part)
    throws(Interruption) -> (Part, steady: Part)
  {
    let selected = try checked { () throws(SyncFailure) in try part(secret) }
    guard let steady = secret.steady else { return (selected, selected) }
    return (selected, (try? part(steady)) ?? selected)
  }

  private func read(_ source: DataSource) throws(Interruption) -> (SecretData, steady: SecretData) {
    switch source.source {
    case .extract(let reference):
      let store = try access(source.store)
      guard let secret = try reader.secret(reference, store) else {
        try missing(reference.key, store)
        return ([:], [:])
      }
      return try select(secret) { (secret) throws(SyncFailure) in
        try FetchedData.finish(
          try secret.values(reference, resolver.budget), source.rewrites, reference.values, of: reference.name,
          resolver.budget)
      }
    case .find(let search):
      let found = try find(search, try access(source.store))
      let values = try checked { () throws(SyncFailure) in
        try FetchedData.finish(found, source.rewrites, search.values, of: "the found secrets", resolver.budget)
      }
      return (values, values)
    case .generator: return ([:], [:])
    }
  }

  private func access(_ store: StoreReference?) throws(Interruption) -> StoreAccess {
    guard let store = store ?? resource.store else {
      throw .failed(.reading, "secretStoreRef is missing: name a SecretStore or ClusterSecretStore")
    }
    return try resolver.access(store, for: resource.name.namespace)
  }

  /// With `deletionPolicy: Retain`, an absent secret is an error. Otherwise the Secret goes on without it.
  private func missing(_ key: String, _ store: StoreAccess) throws(Interruption) {
    let path = (try checked { () throws(SyncFailure) in try store.paths.secret(key) }).first?.data ?? key
    let text = "\(store.name) has no secret \"\(key)\": nothing is at \(path)"
    if resource.target.deletionPolicy == .retain {
      let cause = attempt.causeOfAbsence(store.request("GET", path))
      throw .failed(.reading, "\(text); \(cause ?? "correct the key, or write the secret")")
    }
    try attempt.report(ObjectEvent(reason: "MissingProviderSecret", message: text))
  }

  // MARK: Searches

  private func find(_ search: Search, _ store: StoreAccess) throws(Interruption) -> SecretData {
    let expression = try search.name.map { (name) throws(Interruption) in
      try checked { () throws(SyncFailure) in try resolver.budget.compile(name) }
    }
    guard let secrets = try reader.list(search.path ?? "", store) else {
      throw .failed(.reading, "\(store.name) has no folder \"\(search.path ?? "")\"")
    }
    var data = SecretData()
    for place in secrets {
      if let expression {
        let isFound = try checked { () throws(SyncFailure) in try resolver.budget.finds(expression, in: place.name) }
        guard isFound else { continue }
      } else if !search.tags.isEmpty {
        guard store.provider.version == .v2 else {
          throw .failed(.reading, "find by tags needs version v2 of the KV engine, and \(store.name) has v1")
        }
        guard try reader.metadata([place], store)?.has(search.tags) == true else { continue }
      }
      // A deleted secret is still listed.
      if let secret = try reader.secret([place], store) { data[place.name] = secret.json }
    }
    return data
  }
}
