internal import EngineAPI
internal import JSONText
internal import Primitives

private enum Fields {
  static let path = Field.string("path", "The URL of this mount for clients, such as https://HOST/v1/pki.")
  static let aiaPath = Field.string(
    "aia_path", "The URL of this mount in certificates. It can use plain HTTP, which some clients require."
  ).asFreeText
}

extension PKIMount {
  static let addressRoutes: [Route<PKIMount>] = [
    Route(
      "config/urls", fields: AddressFields.lists.map(\.description) + [AddressFields.templating.description],
      summary: "The URLs in certificates", help: "A write keeps the fields that it does not name.",
      [
        .read: { engine, _ in .data(try engine.authorities().addresses.members) },
        .update: { engine, call in
          let authorities = try engine.changeAuthorities { authorities, _ in
            try authorities.addresses.apply(call, templating: AddressFields.templating)
            return authorities
          }
          return .data(authorities.addresses.members, warnings: authorities.addressAdvice)
        },
      ]),
    Route(
      "config/cluster", fields: [Fields.path.description, Fields.aiaPath.description],
      summary: "The URLs of this mount",
      help: "They replace {{cluster_path}} and {{cluster_aia_path}} in config/urls. ACME needs path.",
      [
        .read: { engine, _ in .data(try engine.authorities().clusterMembers) },
        .update: { engine, call in
          let path = try PKIMount.url(call, Fields.path)
          let aiaPath = try PKIMount.url(call, Fields.aiaPath)
          return .data(
            try engine.changeAuthorities { authorities, _ in
              authorities.clusterPath = path ?? authorities.clusterPath
              authorities.clusterAIAPath = aiaPath ?? authorities.clusterAIAPath
              return authorities.clusterMembers
            })
        },
      ]),
  ]

  private static func url(_ call: Call, _ field: Field<String>) throws(EngineError) -> String? {
    guard let url = try call[field] else { return nil }
    guard URLText.isURL(url) else { throw .invalid("invalid, non-URL \(field.name) given to cluster: \(url)") }
    return url
  }
}

extension Authorities {
  fileprivate var clusterMembers: JSONObject { ["aia_path": .string(clusterAIAPath), "path": .string(clusterPath)] }

  fileprivate var addressAdvice: [String] {
    var advice: [String] = []
    if !addresses.deltaCRLDistributionPoints.isEmpty, addresses.crlDistributionPoints.isEmpty {
      advice.append("Clients ignore delta_crl_distribution_points without crl_distribution_points.")
    }
    if addresses.areTemplates, (try? resolvedAddresses(issuerID: "", own: nil)) == nil, clusterPath.isEmpty {
      advice.append("The templates need path and aia_path in config/cluster. Until then no certificate can be issued.")
    }
    return advice
  }
}
