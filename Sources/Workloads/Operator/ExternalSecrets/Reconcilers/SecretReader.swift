internal import JSONText
internal import Primitives
internal import Reconciliation

/// Reads secrets of stores in one attempt. Several entries of a resource that name the same secret share one request.
final class SecretReader {
  private let attempt: Attempt
  private var responses: StringMap<JSONObject?> = [:]
  private var hasListed: Bool = false
  private var lastRequest: ServerRequest?
  private var usedPaths: [String] = []

  init(_ attempt: Attempt) { self.attempt = attempt }

  /// The complete paths of the responses that were used since the last call.
  func takeUsedPaths() -> [String] {
    defer { usedPaths = [] }
    return usedPaths
  }

  /// Nil if there is no such secret.
  func secret(_ reference: RemoteReference, _ store: StoreAccess) throws(Interruption) -> RemoteSecret? {
    if reference.fetchesMetadata {
      let places = try checked { () throws(SyncFailure) in try store.paths.metadata(reference.key) }
      return try metadata(places, store)
    }
    let places = try checked { () throws(SyncFailure) in try store.paths.secret(reference.key) }
    return try secret(places, store, version: reference.version)
  }

  func secret(
    _ places: [SecretPlace], _ store: StoreAccess, version: String? = nil
  ) throws(Interruption) -> RemoteSecret? {
    try first(places) { (place) throws(Interruption) in
      guard let data = try read(place.data, store, query: version.map { [("version", $0)] } ?? []) else { return nil }
      if store.provider.version == .v2, data["data"]?.objectValue == nil, data["metadata"]?["version"] == nil {
        throw .failed(
          .reading, "\(store.name): the response for \(place.data) is not one of version 2 of the KV engine")
      }
      return RemoteSecret(data: data, version: store.provider.version)
    }
  }

  func metadata(_ places: [SecretPlace], _ store: StoreAccess) throws(Interruption) -> RemoteSecret? {
    try first(places) { (place) throws(Interruption) in
      try read(place.metadata, store).map { RemoteSecret(metadata: $0) }
    }
  }

  /// All secrets below a folder.
  /// - Returns: nil if the folder does not exist.
  func list(_ path: String, _ store: StoreAccess) throws(Interruption) -> [SecretPlace]? {
    let places = try checked { () throws(SyncFailure) in try store.paths.folder(path) }
    return try first(places) { (place) throws(Interruption) in try list(place, store) }
  }

  private func list(_ folder: SecretPlace, _ store: StoreAccess) throws(Interruption) -> [SecretPlace]? {
    if try mayScan(folder, store), let names = try scan(folder, store) {
      return names.isEmpty ? nil : names.map { folder.appending($0) }.sorted { $0.name < $1.name }
    }
    var folders = [folder]
    var secrets: [SecretPlace] = []
    while let next = folders.popLast() {
      guard let names = try names(in: next, store, method: "LIST") else {
        // The last secret of an inner folder can be deleted in the meantime.
        if next == folder { return nil }
        continue
      }
      folders += names.filter { $0.hasSuffix("/") }.map { next.appending($0) }
      secrets += names.filter { !$0.hasSuffix("/") }.map { next.appending($0) }
    }
    return secrets.sorted { $0.name < $1.name }
  }

  /// The question needs no policy, so a login without `scan` causes no refusal. A scan that can leave out denied
  /// folders will not do: their keys would vanish from the Secret without an error.
  private func mayScan(_ folder: SecretPlace, _ store: StoreAccess) throws(Interruption) -> Bool {
    var question = store.request("GET", "sys/internal/ui/mounts/" + folder.nameWithMount)
    question.isOptional = true
    do throws(Interruption) { return try attempt.sendUnexplained(question).data?["scan"] == "complete" } catch {
      guard case .server = error else { throw error }
      return false
    }
  }

  /// Nil if the scan is refused where lists may work: by a slow filter, a proxy or Vault.
  private func scan(_ folder: SecretPlace, _ store: StoreAccess) throws(Interruption) -> [String]? {
    let pageSize = 1000
    var found: [String] = []
    while true {
      let query: [(name: String, value: String)] = [("after", found.last ?? ""), ("limit", String(pageSize))]
      let page: [String]
      do throws(Interruption) { page = try names(in: folder, store, method: "SCAN", query: query) ?? [] } catch {
        if case .server(let cause) = error, [400, 403, 405, 501].contains(cause.status) { return nil }
        throw error
      }
      found += page
      if page.count != pageSize { return found }
    }
  }

  private func names(
    in folder: SecretPlace, _ store: StoreAccess, method: String, query: [(name: String, value: String)] = []
  ) throws(Interruption) -> [String]? {
    guard let data = try read(folder.metadata, store, method: method, query: query) else { return nil }
    guard let keys = data["keys"]?.arrayValue else {
      throw .failed(.reading, "\(store.name): the response for \(folder.metadata) is not a list")
    }
    hasListed = true
    return keys.compactMap(\.stringValue)
  }

  /// Tries the places in turn. If none has a result, a refusal counts where the secret should be, and where it was
  /// last time.
  private func first<Result>(
    _ places: [SecretPlace], _ read: (SecretPlace) throws(Interruption) -> Result?
  ) throws(Interruption) -> Result? {
    var refusals: [(place: SecretPlace, error: Interruption, request: ServerRequest)] = []
    let ordered = PathMemory.order(places, attempt.memory.places)
    for place in ordered {
      do throws(Interruption) {
        guard let result = try read(place) else { continue }
        PathMemory.remember(place, of: places, in: &attempt.memory.places)
        return result
      } catch {
        guard let request = lastRequest else { throw error }
        guard case .server(.refused(403, _)) = error else { throw attempt.explained(error, of: request) }
        refusals.append((place, error, request))
      }
    }
    guard let refusal = refusals.first(where: { $0.place == places.first || $0.place == ordered.first }) else {
      return nil
    }
    // A store's path that ends with `data` works, so the cause is the policy for the place that was meant.
    let meant = refusal.place.mount.last == "data" ? refusals.first { $0.place.mount.last != "data" } : nil
    throw attempt.explained((meant ?? refusal).error, of: (meant ?? refusal).request)
  }

  /// The member `data` of the response; nil if the server says that nothing is there.
  private func read(
    _ path: String, _ store: StoreAccess, method: String = "GET", query: [(name: String, value: String)] = []
  ) throws(Interruption) -> JSONObject? {
    let key = CompoundKey.of(
      [store.id, store.provider.namespace, method, path] + query.flatMap { [$0.name, $0.value] })
    var request = store.request(method, path)
    usedPaths.append(request.completePath)
    if let known = responses[key] { return known }
    request.query = query
    request.hasUntrustedPath = hasListed
    lastRequest = request
    let response: JSONObject?
    do throws(Interruption) { response = try attempt.sendUnexplained(request).requiredData(of: path) } catch {
      guard case .server(.absent) = error else { throw error.about(store.name) }
      response = nil
    }
    responses.updateValue(response, forKey: key)
    return response
  }
}
