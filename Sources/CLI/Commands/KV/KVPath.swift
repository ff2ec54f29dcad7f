package import Client
package import CommandFramework
internal import JSONText
internal import Primitives

/// The mount of a KV engine, its version, and a key in it.
package struct KVPath {
  /// Without a trailing slash.
  package let mount: String
  package let isVersioned: Bool
  /// The path of the key below the mount.
  package let key: String
  /// What the preflight has said about scans, and about which key.
  private var scan: (key: String, extent: ScanExtent?)?
  package private(set) var limits: SizeLimits = .init()

  package init(mount: String, isVersioned: Bool, key: String) {
    self.mount = mount
    self.isVersioned = isVersioned
    self.key = key
  }

  /// Asks the server for the engine at the path, or at the mount in `-mount`.
  ///
  /// - Parameter isExact: keeps spaces around the key. Only for reading: for a command that changes data, an accidental
  ///   space could select the wrong key.
  package init(
    _ call: Invocation, _ client: APIClient, mount flag: String, argument: String, isExact: Bool = false
  ) throws(CommandFailure) {
    let typed = isExact ? Self.exact(argument) : Invocation.trimmed(argument)
    let requestedPath = flag.isEmpty ? typed : Invocation.trimmed(flag)
    let mountInfo = try Self.preflight(call, client, requestedPath, key: flag.isEmpty ? nil : typed)
    limits = mountInfo.limits
    isVersioned = mountInfo.isVersioned
    // Older servers do not return the mount, so the path from the flag is used.
    mount = mountInfo.mount.isEmpty && !flag.isEmpty ? requestedPath : mountInfo.mount
    if !flag.isEmpty || mount.isEmpty {
      key = typed
    } else if typed.hasPrefix(mount + "/") {
      key = String(decoding: typed.utf8.dropFirst(mount.utf8.count + 1), as: UTF8.self)
    } else {
      key = typed == mount ? "" : typed
    }
    scan = (flag.isEmpty ? key : "", mountInfo.scan)
  }

  /// Nil if the token may not scan the folder with this key, or if the server was never asked about this path.
  func scanExtent(of key: String, _ client: APIClient) throws(APIError) -> ScanExtent? {
    guard let scan else { return nil }
    return scan.key == key ? scan.extent : try client.mount(of: "\(mount)/\(key)")?.scan
  }

  /// Moves the namespaces at the start of the path to the client.
  package func inOwnNamespace(_ client: APIClient) throws(APIError) -> (path: KVPath, client: APIClient) {
    let segments = mount.split(separator: "/")
    for start in segments.indices.dropFirst().reversed() {
      let inner = client.entering(segments[..<start].joined(separator: "/"))
      let path = KVPath(mount: segments[start...].joined(separator: "/"), isVersioned: isVersioned, key: key)
      do throws(APIError) {
        if try inner.withUntrustedPaths.mount(of: path.address)?.path == path.mount + "/" { return (path, inner) }
      } catch {
        // Only a refusal says that these segments name no namespace. After an outage, that is unknown.
        guard error.isFromServer, [400, 403, 404].contains(error.status) else { throw error }
      }
    }
    return (self, client)
  }

  /// As people write it.
  package var address: String { "\(mount)/\(key)" }

  /// The API path of the key: with `area`, such as `data` or `metadata`, in version 2, and without it in version 1.
  package func api(_ area: String) -> String { api(area, key) }

  /// The API path of another key in the same mount.
  package func api(_ area: String, _ key: String) -> String {
    [mount, isVersioned ? area : "", key].filter { !$0.isEmpty }.joined(separator: "/")
  }

  /// Only removes line ends, which are never part of a key.
  private static func exact(_ argument: String) -> String {
    var scalars = argument.unicodeScalars[...]
    while let last = scalars.last, last == "\n" || last == "\r" { scalars.removeLast() }
    return String(scalars).trimming("/")
  }

  /// - Parameter key: nil if the path includes the key.
  private static func preflight(
    _ call: Invocation, _ client: APIClient, _ path: String, key: String?
  ) throws(CommandFailure) -> (mount: String, isVersioned: Bool, scan: ScanExtent?, limits: SizeLimits) {
    let mount: MountLookup?
    do throws(APIError) { mount = try client.mount(of: path) } catch {
      if error.isFromServer, error.status == 403, let first = path.split(separator: "/").first {
        let rest = path.split(separator: "/").dropFirst().joined(separator: "/")
        throw .remote("\(error)").caused(
          by: .hiddenMount(error, mount: key == nil ? String(first) : path, key: key ?? rest))
      }
      mount = try call.attempt { () throws(APIError) in throw error }
    }
    return (Invocation.trimmed(mount?.path ?? ""), mount?.isVersioned ?? false, mount?.scan, mount?.limits ?? .init())
  }

  /// The failure of a command that finds no secret at an API path of this key.
  func missing(at path: String) -> CommandFailure {
    .remote("No value found at \(path)").caused(by: .missingSecret(mount: mount, key: key, isVersioned: isVersioned))
  }

  /// Why the response to a read has only the metadata of a version. Nil if it has the data.
  func absence(in secret: Secret) -> FailureCause? {
    guard isVersioned, secret.data?["data"]?.objectValue == nil, let metadata = secret.data?["metadata"],
      let version = metadata["version"]?.int64Value
    else { return nil }
    return metadata["destroyed"] == true
      ? .destroyedVersion(address: address, version: version) : .deletedVersion(address: address, version: version)
  }
}

/// Flags that the KV commands share.
package enum KVFlags {
  package static var mount: Flag<String> { .kvMount }
  package static var versions: Flag<[String]> { Flag("versions", "Version numbers, separated by commas. Repeatable.") }

  /// The `options` of a write to a versioned engine.
  static func options(_ cas: Flag<Int64>, _ call: Invocation) throws(CommandFailure) -> JSONObject {
    try number(cas, call).map { ["cas": .int($0)] } ?? [:]
  }

  /// Nil for the flag's default, which means that it is not set.
  static func number(_ flag: Flag<Int64>, _ call: Invocation) throws(CommandFailure) -> Int64? {
    if call[flag] == flag.defaultValue { return nil }
    if call[flag] < 0 { throw .local("-\(flag.name) cannot be negative. Give another number, or omit the flag") }
    return call[flag]
  }

  /// Accepts `1,2` and repeated flags.
  static func numbers(_ texts: [String]) throws(CommandFailure) -> [Int64] {
    var numbers: [Int64] = []
    for text in texts.flatMap({ $0.split(separator: ",") }).map({ Invocation.trimmed(String($0)) }) where !text.isEmpty
    {
      guard let number = Int64(text) else { throw .local("invalid version \"\(text)\"") }
      numbers.append(number)
    }
    return numbers
  }
}

extension Output {
  /// Prints the response of a write to a versioned engine: the path, and the metadata of the new version.
  func versionWritten(_ secret: Secret?, path: String) throws(CommandFailure) {
    guard let secret else { return try written(nil, path) }
    if !field.isEmpty || !isTable || secret.wrapInfo != nil { return try self.secret(secret) }
    warnings(of: secret)
    secretPath(path)
    section("Metadata", secret.data ?? [:])
  }

  func secretPath(_ path: String, title: String = "Secret Path") {
    let shown = Table.printable(path)
    line(Table.title(title, width: shown.count))
    line(shown)
    line("")
  }

  func section(_ title: String, _ data: JSONObject) {
    line(Table.title(title, over: data.names))
    self.data(data)
  }
}
