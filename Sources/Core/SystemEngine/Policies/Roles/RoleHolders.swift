internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

/// The holders that make up an application: its role, the entities that log in with it, and the tokens that descend
/// from its logins. It only selects among the holders of `who-can`, and leaves their access to the same code.
struct RoleHolders {
  /// What a token has to do with the role.
  enum Relation {
    case login
    /// A child or an orphan of a login, at any depth.
    case created
    /// One of the role's entities has it from another login.
    case other
    /// An orphan that has not recorded its login. It could be from the role.
    case unknown
  }

  let role: PolicyHolder
  let directory: HolderDirectory
  /// False for a role that was deleted. Its tokens outlast it.
  let exists: Bool
  private let mount: Mount
  private let fields: JSONObject
  private let identity: IdentityStore
  private let call: Call
  /// The entities that are known to log in with the role.
  private var certain: StringSet = []
  /// Those of which only another system knows it.
  private var possible: StringSet = []
  private var isComplete: Bool = true

  /// - Parameter fields: those of the role; nil if it does not exist.
  init(_ named: PolicyHolder, of mount: Mount, _ fields: JSONObject?, _ call: Call) throws {
    directory = try HolderDirectory(method: mount, call)
    role = directory.all.first { $0.path == named.path } ?? named
    exists = fields != nil
    self.mount = mount
    self.fields = fields ?? [:]
    self.call = call
    identity = try call.namespace.identity
    findEntities()
    if possible.isEmpty { return }
    var seen: StringSet = []
    // The scan for the tokens themselves reports the same gaps.
    _ = try LiveTokens(call).forEach { holder in
      if let token = holder.token, let id = holder.entity?.id, possible.contains(id),
        try isFromRole(token, call.tokens) == true
      {
        seen.insert(id)
      }
    }
    certain.formUnion(seen)
    possible = possible.subtracting(seen)
  }

  /// Sorted, and none for a deleted role.
  func entities(areCertain: Bool) -> [Entity] {
    exists ? (areCertain ? certain : possible).sorted().compactMap { identity.entity(id: $0) } : []
  }

  /// The ways in which the entity gets policies with this role. One that is known to use the role can also use its
  /// other roles and request temporary access.
  func combinations(of entity: PolicyHolder) -> [PolicyCombination] {
    let own = PolicyCombination(sources: [entity] + directory.groups(ofEntity: entity.id) + [role])
    guard certain.contains(entity.id) else { return [own] }
    return [own]
      + directory.combinations(of: entity).filter { one in
        guard let uncertain = one.uncertain else { return one.sources.contains { $0.kind == .role && $0 !== role } }
        return uncertain.kind == .accessRole
      }.map { PolicyCombination(sources: $0.all) }
  }

  /// Includes the tokens of the namespaces below.
  /// - Parameter body: gets the question as it would be asked in the token's namespace.
  /// - Returns: all that is unknown about the role's holders.
  func forEachToken(_ body: (PolicyHolder, Relation, _ there: Call) throws -> Void) throws -> [String] {
    var unknown = 0
    func visit(_ holder: PolicyHolder, _ relation: Relation, _ there: Call) throws {
      if relation == .unknown { unknown += 1 } else { try body(holder, relation, there) }
    }
    let live = try LiveTokens(call)
    var gaps = try live.forEach { holder in
      if let token = holder.token, let relation = try relation(of: token, call.tokens) {
        try visit(holder, relation, call)
      }
    }
    gaps += try live.forEachBelow(relation: relation) { try visit(PolicyHolder($0, entity: nil), $1, $2) }
    if issuesBatchTokens {
      gaps.append(
        "The role issues batch tokens. They cannot be listed or revoked, and keep their policies until they expire.")
    }
    if unknown > 0 { gaps.append("Older orphan tokens (\(unknown)) do not name their login, and may be the role's.") }
    if !isComplete { gaps.append("Not all entities were examined in time.") }
    return gaps + directory.gaps
  }

  private mutating func findEntities() {
    let deadline = Deadline(after: HolderDirectory.timeLimit)
    for id in identity.entityIDs {
      if deadline.hasPassed {
        isComplete = false
        return
      }
      for alias in identity.entity(id: id)?.aliases ?? [] where alias.mountAccessor == mount.entry.accessor {
        let logins = directory.logins(of: alias)
        let lastRole = alias.metadata?["role_name"] ?? alias.metadata?["role"]
        if logins.contains(where: { $0.sources.contains { $0 === role } }) || lastRole?.lowercased() == role.name {
          certain.insert(id)
        } else if exists ? logins.contains(where: { $0.uncertain === role }) && admits(alias) : lastRole == nil {
          possible.insert(id)
        }
      }
    }
    possible = possible.subtracting(certain)
  }

  /// False if the role binds the claim that names its aliases to other values.
  private func admits(_ alias: Alias) -> Bool {
    guard let claim = fields["user_claim"]?.stringValue else { return true }
    if claim == "sub", let subject = fields["bound_subject"]?.stringValue, !subject.isEmpty {
      return subject.lowercased() == alias.name.lowercased()
    }
    guard let bound = fields["bound_claims"]?[claim] else { return true }
    return (bound.arrayValue ?? [bound]).contains { value in
      value.stringValue.map { Glob.matches($0.lowercased(), alias.name.lowercased()) } ?? true
    }
  }

  private func relation(of token: TokenEntry, _ tokens: NamespaceTokens) throws -> Relation? {
    let creator = token.creatorID.flatMap { identity.entity(ofTokens: $0)?.id } ?? ""
    if let isOwn = try isFromRole(token, tokens) {
      if isOwn { return token.isMadeByToken ? .created : .login }
    } else if certain.contains(creator) {
      // As in an offboarding, the entity that has created it decides.
      return .created
    } else if token.orphan, token.creatorID == nil || possible.contains(creator) || mayBeOfSharedAccount(token) {
      return .unknown
    }
    let own = identity.entity(ofTokens: token.entityID)?.id ?? ""
    return exists && (certain.contains(own) || certain.contains(creator)) ? .other : nil
  }

  /// The logins of a shared account have no entity.
  private func mayBeOfSharedAccount(_ token: TokenEntry) -> Bool {
    fields["shared_account"] == true && token.creatorID == "" && !token.isRoot
  }

  /// Nil if the token has not recorded its login.
  private func isFromRole(_ token: TokenEntry, _ tokens: NamespaceTokens) throws -> Bool? {
    guard let login = try tokens.originalLogin(of: token) else { return nil }
    let home = try call.namespace.id
    return login.namespaceID == home && login.path.hasPrefix(mount.entry.requestPath)
      && login.role.lowercased() == role.name.lowercased()
  }

  private var issuesBatchTokens: Bool {
    let ofRole = fields["token_type"]?.stringValue ?? ""
    let ofMount = mount.entry.configuration.tokenType
    return ofMount == "batch" || ofMount != "service" && ofRole == "batch"
      || ofMount == "default-batch" && ofRole != "service"
  }
}
