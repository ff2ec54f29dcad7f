import AWSSignature
import Primitives
import Testing

@Suite struct AWSPartitionTests {
  @Test(arguments: [
    ("eu-central-1", "us-east-1", "iam.amazonaws.com", "kms.eu-central-1.amazonaws.com"),
    ("us-gov-east-1", "us-gov-west-1", "iam.us-gov.amazonaws.com", "kms.us-gov-east-1.amazonaws.com"),
    ("cn-northwest-1", "cn-north-1", "iam.cn-north-1.amazonaws.com.cn", "kms.cn-northwest-1.amazonaws.com.cn"),
    ("eusc-de-east-1", "eusc-de-east-1", "iam.eusc-de-east-1.amazonaws.eu", "kms.eusc-de-east-1.amazonaws.eu"),
    ("us-isob-east-1", "us-isob-east-1", "iam.us-isob-east-1.sc2s.sgov.gov", "kms.us-isob-east-1.sc2s.sgov.gov"),
  ])
  func eachPartitionHasItsOwnHosts(region: String, usersRegion: String, users: String, keys: String) {
    #expect(AWSPartition(region: region).usersRegion == usersRegion)
    #expect(AWSPartition.host(of: "iam", region: region) == users)
    #expect(AWSPartition.host(of: "kms", region: region) == keys)
  }

  @Test(arguments: [
    ("kms", "us-gov-west-1", "kms-fips.us-gov-west-1.amazonaws.com"), ("iam", "us-west-2", "iam-fips.amazonaws.com"),
    ("sts", "us-gov-west-1", "sts.us-gov-west-1.amazonaws.com"),
  ])
  func certifiedHostsCanBeChosen(service: String, region: String, host: String) {
    #expect(AWSPartition.host(of: service, region: region, usesFIPS: true) == host)
  }

  @Test(arguments: [
    ("kms", "eu-central-1", false, "kms.eu-central-1.api.aws"),
    ("kms", "cn-northwest-1", false, "kms.cn-northwest-1.api.amazonwebservices.com.cn"),
    ("sts", "us-gov-east-1", true, "sts-fips.us-gov-east-1.api.aws"), ("sts", "", false, "sts.us-east-1.api.aws"),
    ("iam", "eu-central-1", false, "iam.global.api.aws"), ("iam", "us-gov-east-1", true, "iam.us-gov.api.aws"),
    ("backups.s3", "eu-central-1", false, "backups.s3.dualstack.eu-central-1.amazonaws.com"),
    ("s3", "us-east-2", true, "s3-fips.dualstack.us-east-2.amazonaws.com"),
  ])
  func hostsWithIPv6CanBeChosen(service: String, region: String, usesFIPS: Bool, host: String) {
    let environment: StringMap<String> = ["AWS_USE_DUALSTACK_ENDPOINT": "true", "AWS_USE_FIPS_ENDPOINT": "\(usesFIPS)"]
    #expect(AWSPartition.host(of: service, region: region, environment: environment) == host)
  }
}
