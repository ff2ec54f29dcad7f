import AWSSignature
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
}
