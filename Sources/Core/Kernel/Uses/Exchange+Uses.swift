internal import EngineAPI
internal import Primitives
internal import Tokens

/// Finds the secrets and roles that a request has used.
extension Exchange {
  func noteUses(_ outcome: Outcome) {
    guard outcome.status < 400 else { return }
    if let mountSnapshot, let found = mountSnapshot.useLayout?.effect(of: operation, rest, captures: captures) {
      note(found.effect, found.name, of: mountSnapshot, in: namespace)
    }
    guard operation != .read else { return }
    if let token = outcome.issued?.entry { noteRoles(of: token) }
    if traits.contains(.followsLease), !outcome.leaseID.isEmpty { noteRenewal(ofLease: outcome.leaseID) }
  }

  private func note(_ effect: UseLayout.Effect, _ name: String, of mount: MountSnapshot, in home: Namespace) {
    state.useLedger.note(effect, name, of: mount, in: home, at: request.received) {
      effect != .used || !request.isProbe && request.headers.values("x-coffer-check").isEmpty
    }
  }

  /// For a token that was issued or renewed.
  private func noteRoles(of token: TokenEntry) {
    guard let home = try? state.namespace(of: token) else { return }
    if !token.role.isEmpty, let mount = home.mounts.mount(.auth, "token/") {
      note(.used, "roles/" + token.role, of: mount.snapshot, in: home)
    }
    guard let login = try? NamespaceTokens(state.tokens, in: home.id).originalLogin(of: token), !login.role.isEmpty,
      let place = home.enclosing(login.namespaceID), let mount = place.mounts.resolve(login.path)?.mount,
      let folder = AuthMethodLayout(mount)?.roleFolder
    else { return }
    note(.used, folder + login.role.lowercased(), of: mount.snapshot, in: place)
  }

  /// The ID of a lease begins with the path of its request.
  private func noteRenewal(ofLease id: String) {
    guard let slash = id.lastIndex(of: "/"), let (mount, below) = namespace.mounts.resolve(String(id[..<slash])),
      let match = try? mount.engine.match(below, isList: false),
      let found = mount.useLayout?.effect(of: .read, match.path, captures: match.captures)
    else { return }
    note(found.effect, found.name, of: mount.snapshot, in: namespace)
  }
}
