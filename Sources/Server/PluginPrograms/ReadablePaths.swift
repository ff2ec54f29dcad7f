internal import Files
internal import Primitives

/// What a plugin may read besides its program and its private folder. Links can change, so each start works it out
/// again.
struct ReadablePaths {
  /// What programs need to load, to resolve names, to verify certificates and to tell the time.
  static let ofSystem: [String] = [
    "/lib", "/lib64", "/usr/lib", "/usr/lib64", "/usr/local/lib", "/etc/ld.so.cache",
    "/etc/resolv.conf", "/etc/hosts", "/etc/host.conf", "/etc/nsswitch.conf", "/etc/gai.conf", "/etc/services",
    "/etc/protocols",
    // The resolvers that own these folders often replace their files, which would otherwise need a new process.
    "/run/systemd/resolve", "/run/resolvconf",
    "/etc/ssl/certs", "/etc/ssl/cert.pem", "/etc/ssl/ca-bundle.pem", "/etc/pki/tls/certs", "/etc/pki/ca-trust",
    "/etc/ca-certificates", "/usr/share/ca-certificates", "/usr/local/share/ca-certificates",
    "/var/lib/ca-certificates",
    "/etc/localtime", "/usr/share/zoneinfo",
    "/dev/random", "/dev/urandom", "/dev/zero",
  ]

  private struct Forbidden {
    let name: String
    let location: FileLocation
    var mayBeListed: Bool = false
    var contentsMayBeListed: Bool = false

    func overlaps(_ other: FileLocation) -> Bool {
      if location.covers(other) { return other.covers(location) ? !mayBeListed : !contentsMayBeListed }
      return other.covers(location)
    }
  }

  let system: [String]
  let listed: [String]

  init(_ settings: PluginSettings, systemPaths: [String] = ofSystem) throws(PluginStartError) {
    let forbidden = Self.forbidden(by: settings)
    var listed: [String] = []
    for path in settings.readablePaths {
      guard path.hasPrefix("/"), !path.utf8.contains(0) else {
        throw PluginStartError("plugin_readable_paths has \(path), which is not an absolute path")
      }
      let location = FileLocation(path)
      if let conflict = forbidden.first(where: { $0.overlaps(location) }) {
        throw PluginStartError(
          "plugin_readable_paths has \(path), which would let plugins read \(conflict.name) "
            + "(\(conflict.location.path)): list only what plugins need")
      }
      listed.append(location.path)
    }
    self.listed = listed
    system = systemPaths.flatMap { Self.parts(of: FileLocation($0), without: forbidden) }
  }

  private static func forbidden(by settings: PluginSettings) -> [Forbidden] {
    let protected = settings.protectedPaths.map {
      let isOptional = $0.kind == .readableIfListed
      return Forbidden(
        name: $0.name, location: FileLocation($0.path), mayBeListed: isOptional, contentsMayBeListed: isOptional)
    }
    return protected + [
      Forbidden(name: "the server's process", location: FileLocation("/proc")),
      Forbidden(name: "the machine's disks", location: FileLocation("/dev"), contentsMayBeListed: true),
      Forbidden(
        name: "the folders of other plugins", location: FileLocation(settings.temporaryFolder),
        contentsMayBeListed: true),
    ]
  }

  /// Landlock has no exceptions within a folder. So a folder with something forbidden in it is replaced by its other
  /// entries. Links among those need no rule, because only their targets count.
  private static func parts(of location: FileLocation, without forbidden: [Forbidden]) -> [String] {
    guard location.exists else { return [] }
    let conflicts = forbidden.filter { $0.overlaps(location) || location.covers($0.location) }
    if conflicts.isEmpty { return [location.path] }
    if conflicts.contains(where: { $0.location.covers(location) }) { return [] }
    return ((try? Folder.names(in: location.path)) ?? [])
      .map { location.path + "/" + $0 }
      .filter { FileLocation.linkTarget($0) == nil }
      .flatMap { parts(of: FileLocation($0), without: conflicts) }
  }
}
