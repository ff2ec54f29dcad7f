internal import EngineAPI
internal import Primitives

/// A key with its versions and settings. It decides which changes are valid; the caller stores it.
struct KeyRecord: Sendable, Equatable {
  /// When the key was last backed up or restored.
  struct BackupEvent: Sendable, Equatable {
    var time: Timestamp
    /// The latest version at the time.
    var version: Int64
  }

  enum Derivation: UInt8, Sendable {
    /// HMAC-SHA-256 in counter mode (NIST SP 800-108). Only restored keys from old servers use it.
    case counterMode = 0
    /// HKDF with SHA-256 (RFC 5869).
    case hkdf = 1
  }

  var type: KeyType
  var isDerived = false
  var isConvergent = false
  var derivation = Derivation.hkdf
  /// -1 if each version has its own convergence version, as in all new keys; otherwise the one of all versions.
  var convergence: Int64 = 0
  var isExportable = false
  var allowsPlaintextBackup = false
  var allowsDeletion = false
  var isImported = false
  var allowsRotationWhenImported = false
  /// False for keys from Vault and for records without this flag, whose clients may send a `context` or `associated_data`
  /// without effect. Refusing that would stop them from decrypting their data.
  var refusesUnusedBindings = false
  var keySize = 0
  var rotationPeriod = TimeSpan.zero
  var latest: Int64 = 0
  /// The lowest version that decrypts and verifies.
  var minDecryption: Int64 = 1
  /// The lowest version that clients can request for encryption and signing; 0 if they can request any.
  var minEncryption: Int64 = 0
  /// Lower versions have been deleted; 0 if none was.
  var minAvailable: Int64 = 0
  var backup: BackupEvent?
  var restoration: BackupEvent?
  var versions: [Int64: KeyVersion] = [:]

  init(type: KeyType) { self.type = type }

  /// The versions that can be used, lowest first.
  var usable: [(number: Int64, version: KeyVersion)] {
    versions.filter { $0.key >= minDecryption && $0.key <= latest }.sorted { $0.key < $1.key }
      .map { (number: $0.key, version: $0.value) }
  }

  mutating func append(_ version: KeyVersion) {
    latest += 1
    versions[latest] = version
  }

  /// The error if the server must not create a new version of this key.
  func rotationError(_ name: String) -> EngineError? {
    isImported && !allowsRotationWhenImported
      ? .invalid("imported key \(name) does not allow rotation within Vault") : nil
  }

  mutating func rotate(_ version: KeyVersion) {
    append(version)
    // The server created this version itself, so the key is no longer only an imported one.
    isImported = false
    allowsRotationWhenImported = false
  }

  /// When the next automatic rotation is due; nil if there is none.
  var rotationDue: Timestamp? {
    guard rotationPeriod > .zero, !isImported || allowsRotationWhenImported, let newest = versions[latest] else {
      return nil
    }
    return newest.created + rotationPeriod
  }

  /// Also true if the newest version was created while the clock was ahead.
  func isRotationDue(at now: Timestamp) -> Bool {
    rotationDue.map { $0 <= now || $0.isAhead(of: now + rotationPeriod) } ?? false
  }

  struct Settings: Sendable, Equatable {
    var minDecryption: Int64?
    var minEncryption: Int64?
    var allowsDeletion: Bool?
    var isExportable: Bool?
    var allowsPlaintextBackup: Bool?
    var rotationPeriod: TimeSpan?
  }

  /// Returns warnings.
  mutating func configure(_ settings: Settings) throws(EngineError) -> [String] {
    try checkPermissionsStay(despite: settings)
    var warnings: [String] = []
    if var version = settings.minDecryption {
      if version < 0 { throw .invalid("min decryption version cannot be negative") }
      if version == 0 {
        version = 1
        warnings.append("since Vault 0.3, transit key numbering starts at 1; forcing minimum to 1")
      }
      if version > latest {
        throw .invalid("cannot set min decryption version of \(version), latest key version is \(latest)")
      }
      minDecryption = version
    }
    if let version = settings.minEncryption {
      if version < 0 { throw .invalid("min encryption version cannot be negative") }
      if version > latest {
        throw .invalid("cannot set min encryption version of \(version), latest key version is \(latest)")
      }
      minEncryption = version
    }
    if minEncryption > 0 && minEncryption < minDecryption {
      throw .invalid(
        "cannot set min encryption/decryption values; min encryption version of \(minEncryption) must be greater than "
          + "or equal to min decryption version of \(minDecryption)")
    }
    if minEncryption < minAvailable {
      throw .invalid("min encryption version should not be less than min available version")
    }
    // Vault's message has this misspelling, and clients match it.
    if minDecryption < minAvailable {
      throw .invalid("min decryption version should not be less then min available version")
    }
    if let allows = settings.allowsDeletion { allowsDeletion = allows }
    if settings.isExportable == true { isExportable = true }
    if settings.allowsPlaintextBackup == true { allowsPlaintextBackup = true }
    if let period = settings.rotationPeriod { rotationPeriod = try Self.checked(period) }
    return warnings
  }

  /// Refuses to turn off a permission that cannot be taken back, because the key may already have left the server.
  func checkPermissionsStay(despite settings: Settings) throws(EngineError) {
    var names: [String] = []
    if isExportable, settings.isExportable == false { names.append(Fields.exportable.name) }
    if allowsPlaintextBackup, settings.allowsPlaintextBackup == false { names.append(Fields.plaintextBackup.name) }
    guard let first = names.first else { return }
    let cure = names.map { $0 + "=true" }.joined(separator: " ")
    throw EngineError.invalid(
      "\(names.joined(separator: " and ")) cannot be disabled, because the key may already have left the server: "
        + "write \(cure), or create a new key"
    ).concerning(first)
  }

  static func checked(_ period: TimeSpan) throws(EngineError) -> TimeSpan {
    if period != .zero && period < .hours(1) {
      throw .invalid("auto rotate period must be 0 to disable or at least an hour")
    }
    return period
  }

  /// Deletes the versions below `minimum`.
  mutating func trim(below minimum: Int64) throws(EngineError) {
    if minimum < minAvailable || minimum < 0 { throw .invalid("minimum available version cannot be decremented") }
    if minEncryption == 0 {
      throw .invalid("minimum available version cannot be set when minimum encryption version is not set")
    }
    if minimum > minEncryption {
      throw .invalid("minimum available version cannot be greater than minmum encryption version")
    }
    if minimum > minDecryption {
      throw .invalid("minimum available version cannot be greater than minimum decryption version")
    }
    if minimum == 0 { throw .invalid("minimum available version should be positive") }
    minAvailable = minimum
    versions = versions.filter { $0.key >= minimum }
  }
}
