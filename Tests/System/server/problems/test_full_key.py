"""A transit key whose versions fill a storage entry."""

from harness.client import Client
from harness.faults import Clock


def test_a_full_key_pauses_its_rotation_and_is_a_problem_until_it_is_trimmed(servers):
    server = servers.prepare(storage="max_entry_size = 10240")
    clock = Clock(server)
    server.start()
    root = Client(server, server.root)
    root.write("sys/mounts/transit", type="transit")
    root.write("transit/keys/full", type="hmac", key_size=512, auto_rotate_period="1h")
    latest = next(n for n in range(1, 100) if root.answer("POST", "transit/keys/full/rotate").status != 200)

    def attempts():
        for _ in range(3):
            assert root.write("transit/hmac/full", input="YQ==")["hmac"].startswith(f"vault:v{latest}:")
        return server.log_tail().count("cannot rotate a key automatically")

    def problems():
        return {each["id"]: each["cause"] for each in root.read("sys/problems")["problems"] if "transit" in each["id"]}

    clock.shift(3700)
    assert attempts() == 1
    clock.shift(3800)
    assert attempts() == 2
    root.write("transit/keys/full/config", min_decryption_version=3, min_encryption_version=3)
    assert "keys/full/trim" in problems()["rotation_failed:transit/keys/full"]
    root.write("transit/keys/full/trim", min_available_version=3)
    assert root.read("transit/keys/full")["latest_version"] == latest + 1
    assert problems() == {}
