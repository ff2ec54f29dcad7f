internal import EngineAPI
internal import Primitives

extension PKIMount {
  static let addressRoutes: [Route<PKIMount>] = [
    Route(
      "config/urls", fields: AuthorityAddresses.fields,
      summary: "The URLs in certificates", help: "A write keeps the fields that it does not name.",
      [
        .read: { engine, _ in .data(try engine.authorities().addresses.responseFields) },
        .update: { engine, call in
          try engine.changeAuthorities { authorities, _ in
            try authorities.addresses.update(from: call)
            return .data(authorities.addresses.responseFields, warnings: authorities.addressAdvice)
          }
        },
      ]),
    Route(
      "config/cluster", fields: ClusterAddresses.fields, summary: "The URLs of this mount",
      help: "They replace {{cluster_path}} and {{cluster_aia_path}} in config/urls. ACME needs path.",
      [
        .read: { engine, _ in .data(try engine.authorities().cluster.responseFields) },
        .update: { engine, call in
          try engine.changeAuthorities { authorities, _ in
            try authorities.cluster.update(from: call)
            return .data(authorities.cluster.responseFields)
          }
        },
      ]),
  ]
}

extension Authorities {
  fileprivate var addressAdvice: [String] {
    var advice: [String] = []
    if !addresses.deltaCRLDistributionPoints.isEmpty, addresses.crlDistributionPoints.isEmpty {
      advice.append("Clients ignore delta_crl_distribution_points without crl_distribution_points.")
    }
    if addresses.areTemplates, (try? resolvedAddresses(issuerID: "", own: nil)) == nil, cluster.path.isEmpty {
      advice.append("The templates need path and aia_path in config/cluster. Until then no certificate can be issued.")
    }
    return advice
  }
}
