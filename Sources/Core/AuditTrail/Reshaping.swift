internal import JSONText
internal import Primitives

extension AuditDeviceHandle {
  /// Removes the excluded fields and converts the entry to the configured format. The default format without
  /// exclusions needs no parsing, so it does not use this function.
  func reshaped(_ json: [UInt8], _ subject: AuditField.Subject) -> [UInt8] {
    guard var value = try? JSONText(trusted: json).parsed() else { return json }
    for exclusion in options.exclusions where exclusion.condition?.matches(subject) ?? true {
      for field in exclusion.fields { value = value.removing(field[...]) }
    }
    switch options.format {
    case .json: return JSONText(value).bytes
    case .jsonx: return JSONX.encode(value)
    }
  }
}
