internal import EngineAPI
internal import JSONText
internal import Primitives

extension MountedEngine.BoundRoute {
  /// Nil unless the operation lists names. A few folders, such as `sys/policy`, respond to a read with their list.
  func listing(for operation: Operation) -> Operation? {
    if operation.listsNames { return operation }
    return operation == .read && slashIsOptional && operations.contains(.list) ? .list : nil
  }
}

extension Reply {
  /// Removes the hidden names from a list whose handler has not done so.
  /// - Throws: if the list has a form in which names could remain, or was cut before the filter.
  func applyingFilter(of call: Call, on route: MountedEngine.BoundRoute) throws -> Reply {
    guard let filter = call.nameFilter, !isFiltered else { return self }
    let refusal: EngineError = .invalid("the filter of your policy cannot be applied to this list")
    if route.fieldNames.contains("limit"), call.fields["limit"] != nil { throw refusal }
    if case .none = content { return self }
    guard case .data(let text) = content else { throw refusal }
    guard var data = try text.parsed().objectValue else { return self }
    let keys = data["keys"]?.arrayValue ?? []
    let shown = try keys.compactMap(\.stringValue).filter(filter.shows)
    let isShown = StringSet(shown)
    for member in data.members {
      switch (member.name, member.value) {
      // Some lists repeat their keys under an older name.
      case (_, .array(keys)): data[member.name] = .strings(shown)
      case ("key_info", .object(let info)):
        data[member.name] = .object(JSONObject(members: info.members.filter { isShown.contains($0.name) }))
      case (_, .null), (_, .bool): break
      default: throw refusal
      }
    }
    var reply = self
    reply.content = shown.isEmpty ? .none : .data(JSONText(data))
    return reply
  }
}
