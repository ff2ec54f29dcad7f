"""Two seals of one type that an environment variable has given the same key."""

# The type, the setting in which the two stanzas differ, the value of the second, and the variable that overrides it.
VARIABLES = [
    ("awskms", "region", "eu-west-1", "AWS_REGION"),
    ("awskms", "region", "eu-west-1", "AWS_DEFAULT_REGION"),
    ("awskms", "kms_key_id", "alias/spare", "VAULT_AWSKMS_SEAL_KEY_ID"),
    ("gcpckms", "region", "asia", "GOOGLE_REGION"),
    ("gcpckms", "project", "other", "GOOGLE_PROJECT"),
    ("gcpckms", "key_ring", "other", "VAULT_GCPCKMS_SEAL_KEY_RING"),
    ("gcpckms", "crypto_key", "spare", "VAULT_GCPCKMS_SEAL_CRYPTO_KEY"),
    ("azurekeyvault", "key_name", "spare", "VAULT_AZUREKEYVAULT_KEY_NAME"),
    ("transit", "key_name", "spare", "VAULT_TRANSIT_SEAL_KEY_NAME"),
    ("pkcs11", "key_label", "spare", "VAULT_HSM_KEY_LABEL"),
    ("static", "current_key", "ab" * 32, "VAULT_STATIC_SEAL_CURRENT_KEY"),
]


def pair(system, **spare):
    return system.stanza(name="main") + system.stanza(name="spare", **spare)


def assert_merged_seals_work_until_a_rekey(site, stanzas):
    site.restart(stanzas)
    before = site.check()
    assert [each["usable"] for each in before] == [True, True]
    assert before[0]["key_id"] == before[1]["key_id"]
    assert 'the seal "spare" opens this node with the values of environment variables' in site.warnings()
    assert "use the same key" in site.warnings()
    snapshot = site.newest_snapshot
    site.restore(snapshot)

    # Removing a set of unseal keys replaces the root key.
    path, approval = "sys/unseal-keys/extra", {"key": site.server.recovery_key}
    for begin, fields in ((path, {"secret_shares": 1, "secret_threshold": 1}), (path + "/remove", {})):
        site.root.write(path + "/approve", nonce=site.root.write(begin, **fields)["nonce"], **approval)
    assert site.check() == before

    assert site.rekey().status == 200
    assert [each["usable"] for each in site.check()] == [True, True]
    assert site.warnings() == ""
    site.restart()
    site.restore(snapshot)
