internal import AWSSignature
internal import JSONText
internal import Primitives
internal import SecretMemory

/// The credentials that a profile in the shared files contains or leads to.
extension CredentialChain {
  private static let programLimit = TimeSpan.seconds(30)
  /// Other programs can replace the keys in a file, so it is read again.
  private static let fileLifetime = TimeSpan.minutes(10)

  func profileName(_ settings: CredentialSettings) -> String {
    variable("AWS_PROFILE")
      ?? (settings.profile.isEmpty ? variable("AWS_DEFAULT_PROFILE") ?? "default" : settings.profile)
  }

  func profiles(_ settings: CredentialSettings) throws(AWSError) -> SharedProfiles {
    func path(_ name: String, _ file: String) -> String? {
      guard let path = variable(name) ?? variable("HOME").map({ $0 + "/.aws/" + file }) else { return nil }
      return path.hasPrefix("~/") ? (variable("HOME") ?? "~") + path.dropFirst() : path
    }
    var profiles = SharedProfiles()
    if let path = path("AWS_CONFIG_FILE", "config"), let bytes = readFile(path) {
      try profiles.add(bytes, .config, path: path)
    }
    if !settings.file.isEmpty {
      guard let bytes = readFile(settings.file) else {
        throw AWSError(.unavailable, "the file with AWS credentials \(settings.file) cannot be read")
      }
      try profiles.add(bytes, .credentials, path: settings.file)
    } else if let path = path("AWS_SHARED_CREDENTIALS_FILE", "credentials"), let bytes = readFile(path) {
      try profiles.add(bytes, .credentials, path: path)
    }
    return profiles
  }

  /// Nil if the profile says nothing about credentials.
  func profileLease(_ settings: CredentialSettings) throws(AWSError) -> Lease? {
    let name = profileName(settings)
    let profiles = try profiles(settings)
    if name == "default", settings.file.isEmpty, profiles[name] == nil { return nil }
    return try lease(of: name, in: profiles, after: [])
  }

  /// - Parameter visited: the profiles whose `source_profile` has led here.
  private func lease(of name: String, in profiles: SharedProfiles, after visited: [String]) throws(AWSError) -> Lease? {
    func refusal(_ reason: String) -> AWSError { AWSError(.refused, "the AWS profile \"\(name)\" \(reason)") }
    guard let profile = profiles[name] else { throw refusal("does not exist") }
    let id = profile["aws_access_key_id"]
    let secret = profile["aws_secret_access_key"]
    // The keys of a source come before its role. So a profile can be its own source.
    if let role = profile["role_arn"], visited.isEmpty || id == nil {
      if visited.contains(name) || visited.count >= 8 { throw refusal("is in a loop of source_profile") }
      if profile["mfa_serial"] != nil { throw refusal("needs a code for mfa_serial, which nobody can enter") }
      let session = profile["role_session_name"] ?? Self.defaultSession
      let source: Lease?
      switch (profile["source_profile"], profile["credential_source"], profile["web_identity_token_file"]) {
      case (let other?, nil, nil): source = try lease(of: other, in: profiles, after: visited + [name])
      case (nil, "Environment"?, nil): source = environmentKeys.map { Lease(keys: $0, expires: nil) }
      case (nil, "EcsContainer"?, nil): source = try containerLease()
      case (nil, "Ec2InstanceMetadata"?, nil): source = try instanceLease()
      case (nil, nil, let file?): return try webIdentity(role, session: session, tokenFile: file)
      default: throw refusal("needs exactly one valid source_profile, credential_source or web_identity_token_file")
      }
      guard let source else { throw refusal("has a source without credentials") }
      var assumed = AssumedRole(arn: role, session: session, externalID: profile["external_id"] ?? "")
      assumed.seconds = profile["duration_seconds"] ?? ""
      return try assumed.lease(from: tokenService(source.keys))
    }
    if id != nil || secret != nil {
      guard let id, let secret else { throw refusal("needs both aws_access_key_id and aws_secret_access_key") }
      let token = profile["aws_session_token"] ?? profile["aws_security_token"] ?? ""
      return Lease(
        keys: AWSKeys(accessKeyID: id, secretKey: SecretBytes(copying: secret.utf8), sessionToken: token),
        expires: clock.now() + Self.fileLifetime)
    }
    if let command = profile["credential_process"] {
      // Neither the command nor its output is in the message, because both can contain secrets.
      let failed = "the credential_process of the AWS profile \"\(name)\" has failed"
      let output: [UInt8]?
      do { output = try runProgram(["/bin/sh", "-c", command], Self.programLimit) } catch {
        throw AWSError(.unavailable, "\(failed): \(error)")
      }
      guard let output else { throw AWSError(.unavailable, failed) }
      guard let lease = Self.lease(printed: output) else {
        throw refusal("has a credential_process that prints no credentials of version 1")
      }
      return lease
    }
    if ["sso_session", "sso_start_url", "login_session"].contains(where: { profile[$0] != nil }) {
      throw refusal("needs a login in a browser: let a credential_process run \"aws configure export-credentials\"")
    }
    return nil
  }

  private static func lease(printed output: [UInt8]) -> Lease? {
    guard output.count <= 64 << 10, let body = try? JSONParser.parse(output), body["Version"] == 1,
      let id = body["AccessKeyId"]?.stringValue, let secret = body["SecretAccessKey"]?.stringValue, !id.isEmpty,
      !secret.isEmpty
    else { return nil }
    let expiration = body["Expiration"]?.stringValue
    let expires = expiration.flatMap { Timestamp(rfc3339: $0) }
    if expiration != nil, expires == nil { return nil }
    let token = body["SessionToken"]?.stringValue ?? ""
    return Lease(
      keys: AWSKeys(accessKeyID: id, secretKey: SecretBytes(copying: secret.utf8), sessionToken: token),
      expires: expires)
  }
}
