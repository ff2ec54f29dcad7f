internal import JSONText
internal import KubernetesClient
package import Primitives

/// An entry of `spec.data`: one value of the store, and its key in the Secret.
package struct DataEntry: Sendable, Equatable {
  package let secretKey: String
  package let reference: RemoteReference
  /// Nil for the store of the whole ExternalSecret.
  package let store: StoreReference?

  init(_ fields: JSONObject) throws(SyncFailure) {
    guard let key = fields.text("secretKey"), let reference = fields.object("remoteRef") else {
      throw SyncFailure("each entry of data needs secretKey and remoteRef")
    }
    secretKey = key
    self.reference = try RemoteReference(reference)
    store = try StoreReference(fields.object("sourceRef")?.object("storeRef"))
  }
}

/// An entry of `spec.dataFrom`, which can give many keys.
package struct DataSource: Sendable, Equatable {
  package enum Source: Sendable, Equatable {
    case extract(RemoteReference)
    case find(Search)
    case generator(GeneratorReference)
  }

  package var source: Source
  package let rewrites: [RewriteRule]
  package let store: StoreReference?

  init(_ fields: JSONObject) throws(SyncFailure) {
    let generator = fields.object("sourceRef")?.object("generatorRef")
    guard [fields.object("extract"), fields.object("find"), generator].count(where: { $0 != nil }) == 1 else {
      throw SyncFailure("each entry of dataFrom needs exactly one of extract, find and sourceRef.generatorRef")
    }
    if let extract = fields.object("extract") {
      source = .extract(try RemoteReference(extract))
    } else if let find = fields.object("find") {
      source = .find(try Search(find))
    } else {
      source = .generator(GeneratorReference(generator ?? [:]))
    }
    var rewrites: [RewriteRule] = []
    for rule in fields.objects("rewrite") { rewrites.append(try RewriteRule(rule)) }
    self.rewrites = rewrites
    store = try StoreReference(fields.object("sourceRef")?.object("storeRef"))
  }
}

/// `dataFrom[].find`: all secrets below a path with a matching name, with these tags, or else all of them.
package struct Search: Sendable, Equatable {
  package let path: String?
  /// A regular expression. If there is one, tags do not count.
  package let name: String?
  package let tags: StringMap<String>
  package let values: ValueRules

  init(_ fields: JSONObject) throws(SyncFailure) {
    path = fields.text("path")
    name = fields.object("name")?.text("regexp")
    tags = fields.textMap("tags")
    values = try ValueRules(fields)
  }
}
