package import EngineAPI
package import JSONText
package import Primitives

extension Namespace {
  /// Asks a mount for something that the server itself needs to respond to a request.
  ///
  /// No policy is checked and nothing is recorded, so pass on only what the caller may know. Ask only for things that
  /// change nothing.
  /// - Returns: nil if there is no such path, or nothing at it.
  package func ask(
    _ operation: Operation, _ path: String, _ fields: JSONObject = [:], filter: (any NameFilter)? = nil, for call: Call
  ) throws -> JSONObject? {
    try ask(
      operation, path, fields, id: call.id, remoteAddress: call.remoteAddress, now: call.now, filter: filter,
      origin: call.origin)
  }

  /// Gives a new mount a setting that the server's configuration demands.
  package func configure(_ path: String, _ fields: JSONObject, for call: Call) throws {
    _ = try ask(.update, path, fields, for: call)
  }

  /// Asks without a request, for the node's own work.
  package func ask(_ operation: Operation, _ path: String, now: Timestamp) throws -> JSONObject? {
    struct NodeItself: CallOrigin {}
    return try ask(operation, path, [:], id: random.uuid(), remoteAddress: "", now: now, origin: NodeItself())
  }

  private func ask(
    _ operation: Operation, _ path: String, _ fields: JSONObject, id: String, remoteAddress: String, now: Timestamp,
    filter: (any NameFilter)? = nil, origin: any CallOrigin
  ) throws -> JSONObject? {
    guard let (mount, _, rest) = mounts.enter(path) else { return nil }
    defer { mount.leave() }
    guard let match = try mount.engine.match(rest, isList: operation.listsNames),
      match.route.operations.contains(operation), !match.route.traits.contains(.external)
    else { return nil }
    let question = Call(
      id: id, operation: operation, mountPoint: mount.entry.requestPath, path: match.path, captures: match.captures,
      fields: fields, rawBody: [], headers: [:], remoteAddress: remoteAddress, now: now, principal: nil,
      wrapTTL: nil, nameFilter: filter, origin: origin)
    let reply: Reply
    do { reply = try match.route.run(question).applyingFilter(of: question, on: match.route) } catch let error
      as EngineError where error.status == 404
    { return nil }
    guard case .data(let text) = reply.content, reply.status != 404 else { return nil }
    return try text.parsed().objectValue
  }
}
