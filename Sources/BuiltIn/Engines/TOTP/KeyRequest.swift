internal import EngineAPI
internal import JSONText
internal import OneTimePasswords
internal import Primitives
internal import QRCode
internal import SecretMemory

/// A request to create or import a key.
struct KeyRequest: Record {
  static let maximumKeyBytes = 512
  static let maximumImage = 2048

  private var settings: TOTPKeyRecord = TOTPKeyRecord()
  private var generates: Bool = false
  private var isExported: Bool = true
  private var keySize: Int64 = 20
  private var qrSize: Int64 = 200
  private var url: String = ""
  private var keyText: String = ""

  static let schema: RecordSchema<KeyRequest> = RecordSchema("a request for a TOTP key") { request in
    request.include(\.settings)
    request.field(\.generates, "generate", "Whether to generate the key.").shown(.never)
    request.field(\.isExported, "exported", "Whether the response contains a generated key. The default is true.")
      .shown(.never)
    // The sizes must be valid even if the key is imported and they are not needed.
    request.field(
      \.keySize, "key_size", "The length of a generated key in bytes. The default is 20, and the maximum 512."
    )
    .atLeast(1, "the key_size value must be greater than zero").shown(.never)
    request.field(
      \.qrSize, "qr_size",
      "The width of the QR code in pixels. The default is 200, and the maximum 2048. 0 for no QR code."
    )
    .atLeast(0, "the qr_size value must be greater than or equal to zero").shown(.never)
    request.field(\.url, "url", "An existing key as an otpauth:// URL.").secret().freeText()
    request.field(\.keyText, "key", "An existing key in base32.").secret()
  }

  /// The key to store and the response.
  func outcome(random: RandomSource) throws(EngineError) -> (key: KeyURI, reply: Reply) {
    guard generates else { return (try imported(), .none) }
    let key = try generated(random)
    if qrSize > Self.maximumImage { throw .invalid("the qr_size value can only be up to \(Self.maximumImage)") }
    guard isExported else { return (key, .none) }
    var data: JSONObject = ["url": .string(key.text)]
    if qrSize > 0 { data["barcode"] = .string(Base64.encode(try Self.barcode(of: key, pixels: Int(qrSize)))) }
    return (key, .data(data))
  }

  private func uri(with secret: SecretBytes) throws(EngineError) -> KeyURI {
    let key = OneTimePasswordKey(secret: secret, parameters: try settings.parameters())
    return KeyURI(issuer: settings.issuer, accountName: settings.accountName, key: key)
  }

  private func generated(_ random: RandomSource) throws(EngineError) -> KeyURI {
    guard keySize <= Self.maximumKeyBytes else {
      throw .invalid("the key_size value can only be up to \(Self.maximumKeyBytes)")
    }
    if !keyText.isEmpty { throw .invalid("a key should not be passed if generate is true") }
    if !url.isEmpty { throw .invalid("a url should not be passed if generate is true") }
    if settings.accountName.isEmpty { throw .invalid("the account_name value is required for generated keys") }
    if settings.issuer.isEmpty { throw .invalid("the issuer value is required for generated keys") }
    return try uri(with: SecretBytes(count: Int(keySize)) { random.fill($0) })
  }

  private func imported() throws(EngineError) -> KeyURI {
    let url = url.trimmingWhitespace()
    if !url.isEmpty { return try imported(url: url) }
    let letters = keyText.withoutWhitespace
    if letters.isEmpty { throw .invalid("the key value is required") }
    let secret: [UInt8]
    do { secret = try Base32.decode(letters) } catch { throw Self.badKey(error) }
    guard (1...Self.maximumKeyBytes).contains(secret.count) else {
      throw .invalid("invalid key value: must have 1 to \(Self.maximumKeyBytes) bytes")
    }
    return try uri(with: SecretBytes(copying: secret))
  }

  /// The error contains the position of the first invalid byte, which reveals nothing about the key.
  private static func badKey(_ error: Base32.Corrupt) -> EngineError {
    .invalid("invalid key value: illegal base32 data at input byte \(error.offset)")
  }

  /// Values that the URL does not contain come from the other fields.
  private func imported(url: String) throws(EngineError) -> KeyURI {
    let parameters = try settings.parameters()
    var key: KeyURI
    do throws(KeyURIError) { key = try KeyURI(parsing: url, defaults: parameters) } catch {
      throw Self.engineError(error)
    }
    if key.issuer.isEmpty { key.issuer = settings.issuer }
    if key.accountName.isEmpty { key.accountName = settings.accountName }
    guard key.key.secret.count <= Self.maximumKeyBytes, key.issuer.utf8.count <= TOTPKeyRecord.maximumTextBytes,
      key.accountName.utf8.count <= TOTPKeyRecord.maximumTextBytes
    else { throw Self.engineError(.tooLong) }
    return key
  }

  private static func engineError(_ error: KeyURIError) -> EngineError {
    switch error {
    case .invalidURI: .invalid("an error occurred while parsing url string")
    case .tooLong: .invalid("the url value is too long")
    case .noSecret: .invalid("the key value is required")
    case .secret(let error): badKey(error)
    case .algorithm: .invalid("the algorithm value is not valid")
    case .digits: .invalid("the digits value can only be 6 or 8")
    case .digitsNotANumber: .invalid("an error occurred while parsing digits value in url")
    case .period: .invalid(TOTPKeyRecord.noPeriod)
    case .periodTooLong: .invalid(TOTPKeyRecord.periodTooLong)
    case .periodNotANumber: .invalid("an error occurred while parsing period value in url")
    }
  }

  private static func barcode(of key: KeyURI, pixels: Int) throws(EngineError) -> [UInt8] {
    guard let code = QRCode(Array(key.text.utf8)) else {
      throw .invalid("the key is too long for a QR code; set qr_size to 0")
    }
    guard let image = code.png(pixels: pixels) else {
      throw .invalid("the QR code of this key needs a qr_size of at least \(code.smallestImage)")
    }
    return image
  }
}
