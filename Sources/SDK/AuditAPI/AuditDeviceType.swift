package import Primitives

/// The parameters for creating a device.
package struct AuditDeviceContext: Sendable {
  /// The path of the device, such as `file/`.
  package let path: String
  /// The operator's options, including the general ones such as `log_raw` and `format`.
  package let options: StringMap<String>
  /// True if a stanza of the server's configuration declares the device. Only then may options refer to the server's
  /// environment and files.
  package let isDeclared: Bool
  /// Nil if the device cannot store a state.
  package let memory: AuditDeviceState?
  /// Writes to the server's log, for a failure that no request is waiting for.
  package let warn: @Sendable (String) -> Void

  package init(
    path: String, options: StringMap<String>, isDeclared: Bool = false, memory: AuditDeviceState? = nil,
    warn: @escaping @Sendable (String) -> Void = { _ in }
  ) {
    self.path = path
    self.options = options
    self.isDeclared = isDeclared
    self.memory = memory
    self.warn = warn
  }
}

/// Stores a few bytes for a device, separately from its entries. After a restart, the device uses them to check whether
/// its target is unchanged. The server encrypts them, like everything in its storage.
package struct AuditDeviceState: Sendable {
  /// Nil before the first `save`, and if the state cannot be read.
  package let load: @Sendable () -> [UInt8]?
  /// If saving fails, the previous state remains.
  package let save: @Sendable ([UInt8]) -> Void

  package init(load: @escaping @Sendable () -> [UInt8]?, save: @escaping @Sendable ([UInt8]) -> Void) {
    self.load = load
    self.save = save
  }
}

/// A type of device that operators can enable. `Sources/Program/Parts.swift` lists all types.
package struct AuditDeviceType: Sendable {
  /// The `type` of `sys/audit`, such as `file`.
  package let name: String
  /// Reads from the options where the device writes, without opening anything. Nil for a type with a fixed target.
  package let target: (@Sendable (StringMap<String>) throws(AuditDeviceError) -> String)?
  /// Validates the options and opens the device.
  package let make: @Sendable (AuditDeviceContext) throws(AuditDeviceError) -> any AuditDevice

  package init(
    name: String, target: (@Sendable (StringMap<String>) throws(AuditDeviceError) -> String)? = nil,
    make: @escaping @Sendable (AuditDeviceContext) throws(AuditDeviceError) -> any AuditDevice
  ) {
    self.name = name
    self.target = target
    self.make = make
  }
}
