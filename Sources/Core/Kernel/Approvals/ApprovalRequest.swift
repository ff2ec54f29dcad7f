internal import EngineAPI
internal import Primitives

/// A request that waits for approval. It only notes who has said what. `ApprovalTally` decides what that is worth now.
struct ApprovalRequest: Record {
  /// Who has asked, approved or denied.
  struct Signature: Record {
    var namespace: NamespaceID = .root
    var entityID: String = ""
    var displayName: String = ""
    var time: Timestamp = Timestamp(seconds: 0)
    var reason: String = ""

    static let schema: RecordSchema<Signature> = RecordSchema("a signature of a request") { signature in
      signature.state(\.namespace, "namespace")
      signature.state(\.entityID, "entity_id")
      signature.state(\.displayName, "display_name")
      signature.state(\.time, "time")
      signature.state(\.reason, "reason")
    }
  }

  struct Factor: Record {
    var name: String = ""
    var namespace: NamespaceID = .root
    var groupNames: [String] = []
    /// What the names meant when the request came. A group that gets such a name later has no say.
    var groupIDs: [String] = []
    var approvals: Int = 1

    static let schema: RecordSchema<Factor> = RecordSchema("a factor of a request") { factor in
      factor.state(\.name, "name")
      factor.state(\.namespace, "namespace")
      factor.state(\.groupNames, "group_names")
      factor.state(\.groupIDs, "group_ids")
      factor.state(\.approvals, "approvals")
    }

    /// Whether this asks for at least as much as `other`, as the two are written.
    func covers(_ other: Factor) -> Bool {
      namespace == other.namespace && approvals >= other.approvals
        && StringSet(other.groupNames).isSuperset(of: StringSet(groupNames))
    }
  }

  /// What a request for temporary access will get.
  struct Access: Record {
    var role: String = ""
    var policies: [String] = []
    var ttl: TimeSpan = .zero

    static let schema: RecordSchema<Access> = RecordSchema("a request for access") { access in
      access.state(\.role, "role")
      access.state(\.policies, "policies")
      access.state(\.ttl, "ttl")
    }
  }

  var id: String = ""
  var accessor: String = ""
  var operation: String = ""
  /// The normal form, relative to the namespace.
  var path: String = ""
  var requester: Signature = Signature()
  var expires: Timestamp = Timestamp(seconds: 0)
  var factors: [Factor] = []
  var access: Access?
  var authorizations: [Signature] = []
  var denial: Signature?
  var isWithdrawn: Bool = false

  static let schema: RecordSchema<ApprovalRequest> = RecordSchema("a request that waits for approval") { request in
    request.state(\.id, "id")
    request.state(\.accessor, "accessor")
    request.state(\.operation, "operation")
    request.state(\.path, "path")
    request.state(\.requester, "requester")
    request.state(\.expires, "expires")
    request.state(\.factors, "factors")
    request.state(\.access, "access")
    request.state(\.authorizations, "authorizations")
    request.state(\.denial, "denial")
    request.state(\.isWithdrawn, "withdrawn")
    request.damaged { $0.factors.isEmpty }
  }
}
