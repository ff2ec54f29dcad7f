internal import AWSClient
internal import AWSSignature
internal import AzureSnapshotStorage
internal import CloudCredentials
internal import Commands
internal import GCSSnapshotStorage
internal import HTTPClientAPI
internal import JSONText
internal import LocalSnapshotStorage
internal import Primitives
internal import RequestRetries
internal import S3SnapshotStorage
internal import SecretMemory
internal import SnapshotStorageAPI

/// Where this program can store snapshots.
struct SnapshotStorages {
  let environment: StringMap<String>
  let http: any HTTPClient
  /// Whether the bucket's name belongs into the path, for endpoints that may name it. The keys are URLs of buckets.
  private let namesInPath: Locked<StringMap<Bool>> = Locked([:])

  var all: [SnapshotStorageType] { [LocalSnapshots.type, s3, gcs, azure] }

  private var s3: SnapshotStorageType {
    SnapshotStorageType(name: "aws-s3") { settings throws(SnapshotStorageError) in
      func text(_ name: String) -> String { settings[name]?.stringValue ?? "" }
      func flag(_ name: String) -> Bool { settings[name]?.boolValue ?? false }
      guard !text("aws_s3_bucket").isEmpty else { throw SnapshotStorageError("aws_s3_bucket is required") }
      let endpoint = url(text("aws_s3_endpoint"), settings["aws_s3_disable_tls"], "")
      var keys: AWSKeys?
      if !text("aws_access_key_id").isEmpty {
        keys = AWSKeys(
          accessKeyID: text("aws_access_key_id"), secretKey: SecretBytes(copying: text("aws_secret_access_key").utf8),
          sessionToken: text("aws_session_token"))
      }
      var encryption: [(name: String, value: String)] = []
      if flag("aws_s3_enable_kms") {
        encryption.append(("x-amz-server-side-encryption", "aws:kms"))
        let key = text("aws_s3_kms_key")
        if !key.isEmpty { encryption.append(("x-amz-server-side-encryption-aws-kms-key-id", key)) }
      } else if flag("aws_s3_server_side_encryption") {
        encryption.append(("x-amz-server-side-encryption", "AES256"))
      }
      if text("path_prefix").split(separator: "/").contains(where: { $0 == "." || $0 == ".." }) {
        throw SnapshotStorageError("path_prefix must not have . or .. as a folder")
      }
      let bucket = bucket(
        text("aws_s3_bucket"), region: text("aws_s3_region"), endpoint: endpoint,
        isInPath: flag("aws_s3_force_path_style"), keys: keys, encryption: encryption)
      return S3Snapshots(bucket: bucket, folder: text("path_prefix"))
    }
  }

  private var gcs: SnapshotStorageType {
    SnapshotStorageType(name: "google-gcs") { settings throws(SnapshotStorageError) in
      func text(_ name: String) -> String { settings[name]?.stringValue ?? "" }
      guard !text("google_gcs_bucket").isEmpty else { throw SnapshotStorageError("google_gcs_bucket is required") }
      let access = GoogleAccess(environment: environment, http: http)
      let tokens: AccessTokens
      do throws(AccessTokenError) {
        tokens = try access.tokens(accountKey: text("google_service_account_key"), scope: "devstorage.read_write")
      } catch { throw SnapshotStorageError("\(error)") }
      return GCSSnapshots(
        bucket: text("google_gcs_bucket"), folder: text("path_prefix"),
        endpoint: url(text("google_endpoint"), settings["google_disable_tls"], GoogleAccess.storage),
        tokens: tokens, http: http)
    }
  }

  private var azure: SnapshotStorageType {
    SnapshotStorageType(name: "azure-blob") { settings throws(SnapshotStorageError) in
      func text(_ name: String) -> String { settings[name]?.stringValue ?? "" }
      guard !text("azure_container_name").isEmpty else {
        throw SnapshotStorageError("azure_container_name is required")
      }
      let account = try AzureAccount(
        name: text("azure_account_name"), key: text("azure_account_key"),
        endpoint: url(
          text("azure_endpoint"), nil, "https://\(text("azure_account_name")).blob.core.windows.net"), http: http,
        clock: .system)
      return AzureSnapshots(account: account, container: text("azure_container_name"), folder: text("path_prefix"))
    }
  }

  /// The endpoint in the settings, which may lack its scheme, or the provider's own.
  private func url(_ configured: String, _ disablesTLS: JSONValue?, _ fallback: String) -> String {
    if configured.isEmpty { return fallback }
    if ParsedURL(configured).isHTTP { return configured }
    return (disablesTLS?.boolValue == true ? "http://" : "https://") + configured
  }

  /// - Parameters:
  ///   - region: empty for that of the environment.
  ///   - endpoint: empty for that of the environment or of AWS.
  ///   - keys: nil for those of the environment, the pod or the machine.
  private func bucket(
    _ name: String, region: String, endpoint: String, isInPath: Bool, keys: AWSKeys?,
    encryption: [(name: String, value: String)] = []
  ) -> Bucket {
    func first(_ candidates: String?...) -> String { candidates.compactMap { $0 }.first { !$0.isEmpty } ?? "" }
    let aws = AWSAddresses(environment: environment)
    let region = first(region, environment["AWS_REGION"], environment["AWS_DEFAULT_REGION"], aws.region(), "us-east-1")
    let custom = Self.withoutBucket(
      name, first(endpoint, environment["AWS_ENDPOINT_URL_S3"], environment["AWS_ENDPOINT_URL"]))
    // The certificate of AWS does not cover bucket names with dots.
    let isInPath = isInPath || !custom.isEmpty || name.utf8.contains(UInt8(ascii: "."))
    let address = custom.isEmpty ? aws.service(isInPath ? "s3" : name + ".s3", region: region) : custom
    let credentials =
      keys.map { FixedCredentials($0) }
      ?? aws.credentials(region: region, http: http).source()
    var service = AWSService(
      "s3", region: region, endpoint: address, credentials: credentials, http: http, clock: .system)
    service.retries = .persistent
    // Some providers show an endpoint whose host begins with the bucket.
    let mayBeInHost = custom.split(separator: "/").dropFirst().first?.hasPrefix(name + ".") == true
    let key = "\(address)/\(name)"
    return Bucket(
      name: name, service: service, isInPath: mayBeInHost ? namesInPath.withLock { $0[key] } : isInPath,
      encryption: encryption, remember: { [namesInPath] found in namesInPath.withLock { $0[key] = found } })
  }

  /// Some providers show an endpoint that ends with the bucket. Objects would get its name as a folder.
  private static func withoutBucket(_ name: String, _ endpoint: String) -> String {
    let parts = endpoint.split(separator: "/")
    guard parts.count > 2, parts.last.map(String.init) == name else { return endpoint }
    return parts[0] + "//" + parts.dropFirst().dropLast().joined(separator: "/")
  }

  /// The keys for a restore. AWS's own variables would also replace the keys of the seal.
  private func restoreKeys() throws -> AWSKeys? {
    func variable(_ name: String) -> String { environment["COFFER_RESTORE_S3_" + name] ?? "" }
    let id = variable("ACCESS_KEY_ID")
    let secret = variable("SECRET_ACCESS_KEY")
    guard id.isEmpty == secret.isEmpty else {
      throw SnapshotStorageError("set both COFFER_RESTORE_S3_ACCESS_KEY_ID and COFFER_RESTORE_S3_SECRET_ACCESS_KEY")
    }
    if id.isEmpty { return nil }
    return AWSKeys(
      accessKeyID: id, secretKey: SecretBytes(copying: secret.utf8), sessionToken: variable("SESSION_TOKEN"))
  }

  /// - Parameter path: the bucket, and the folders in it.
  func folder(_ path: [String], region: String, endpoint: String) throws -> any SnapshotStorage {
    guard let name = path.first else { throw SnapshotStorageError("the URL must have the form s3://BUCKET/NAME") }
    let bucket = bucket(
      name, region: region, endpoint: url(endpoint, nil, ""), isInPath: false, keys: try restoreKeys())
    return S3Snapshots(bucket: bucket, folder: path.dropFirst().joined(separator: "/"))
  }
}
