internal import CAWSCertificates
internal import Primitives
internal import X509

/// The certificates of the keys with which AWS signs the identity documents of machines, as its EC2 User Guide listed
/// them in May 2023. Those that have expired since then are left out. Others can be added by `config/certificate/NAME`.
enum PublishedCertificates {
  static let all = (try? Certificate.all(pem: String(cString: coffer_aws_certificates()))) ?? []
}
