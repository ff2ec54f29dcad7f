"""The preset on its bad days, in a cluster of its own for each test. With `-s`, the tests show their figures."""

import contextlib
import json
import re
import subprocess
import time

import pytest

from harness.cluster import running_cluster
from harness.minio import running_minio
from harness.postgresql import Cluster

from .installation import BUCKET_KEYS, CHART, Installation, secret

pytestmark = [pytest.mark.long, pytest.mark.timeout(3000)]

STORE_WITHOUT_CA = """
apiVersion: external-secrets.io/v1
kind: SecretStore
metadata: {name: coffer, namespace: shop}
spec:
  provider:
    vault:
      server: https://coffer.coffer.svc:8200
      path: secret
      auth: {kubernetes: {mountPath: kubernetes, role: shop, serviceAccountRef: {name: shop, audiences: [vault]}}}
"""


@pytest.fixture
def coffer(binary, tmp_path):
    with running_cluster() as cluster, running_minio(cluster.node, tmp_path) as minio:
        cluster.use_disposable_volumes(80)
        installation = Installation(binary, cluster, cluster.load_image(binary), tmp_path)
        installation.bucket = {"bucket": "backups", "endpoint": minio, "secretName": "bucket"}
        yield installation
        print(cluster.describe("coffer"))  # pytest shows this if the test fails.


def snapshots(coffer):
    return sorted(path.name for path in (coffer.folder / "data/backups").glob("coffer/coffer/*.snap"))


def add_bucket(coffer):
    """Its first snapshot has all that exists now."""
    coffer.values["preset"]["snapshots"] = coffer.bucket
    coffer.apply(secret("bucket", BUCKET_KEYS))
    coffer.eventually(lambda: snapshots(coffer), "the bucket has a snapshot")


@contextlib.contextmanager
def surroundings(binary, folder, database):
    """A new Kubernetes cluster, beside the bucket and the database of earlier ones. At the end, all are killed."""
    with running_cluster() as cluster, running_minio(cluster.node, folder) as minio:
        cluster.use_disposable_volumes(20)
        installation = Installation(binary, cluster, cluster.load_image(binary), folder)
        installation.bucket = {"bucket": "backups", "endpoint": minio, "secretName": "bucket"}
        database.start()
        database.admit_pods(cluster.node)
        try:
            yield installation
        except BaseException:
            print(cluster.describe("coffer"))
            raise
        finally:
            database.kill()
            database.addresses = Cluster.addresses


def test_a_new_cluster_has_everything_until_fifteen_seconds_before_the_loss(binary, tmp_path, request):
    database, names, times = Cluster(), [f"app{number}" for number in range(10)], []
    request.addfinalizer(database.remove)
    database.query("create role manager login superuser password 'first'; create role fixed login")
    database.kill()

    def change(coffer, round):
        """Returns what only the last seconds have."""
        names.append(f"late{round}")
        coffer.declare(names[-1:], database)
        coffer.apply()
        key = coffer.eventually(lambda: coffer.output("kv", "get", "-field=key", f"secret/{names[-1]}/config"), "a key")
        coffer.await_ready()
        manifests = coffer.manifests(names)
        coffer.output("kv", "put", "secret/last", f"round={round}")
        coffer.output("write", "-f", "own/rotate-role/fixed")
        coffer.output("write", "-f", "own/rotate-root/main")
        password = coffer.output("read", "-field=password", "own/static-creds/fixed")
        time.sleep(15)
        return keys | {names[-1]: key}, password, manifests

    with surroundings(binary, tmp_path, database) as coffer:
        coffer.declare(names, database)
        coffer.values["preset"]["snapshots"] = coffer.bucket
        coffer.apply(secret("postgres", {"PASSWORD": "rootpw"}), secret("bucket", BUCKET_KEYS))
        coffer.await_ready()
        coffer.deploy(coffer.manifests(names))
        keys, saved = coffer.eventually(coffer.keys, "all have their keys"), coffer.saved_secret()
        url = f"postgresql://{{{{username}}}}:{{{{password}}}}@{coffer.cluster.node}:{database.port}/postgres"
        coffer.output("secrets", "enable", "-path=own", "database")
        account = ["username=manager", "password=first", "allowed_roles=*", f"connection_url={url}"]
        coffer.output("write", "own/config/main", "plugin_name=postgresql-database-plugin", *account)
        coffer.output("write", "own/static-roles/fixed", "db_name=main", "username=fixed", "rotation_period=24h")
        keys, password, manifests = change(coffer, 0)
        values = coffer.values

    for round in range(3):
        with surroundings(binary, tmp_path, database) as coffer:
            coffer.values, coffer.applications, start = values, list(names), time.monotonic()
            coffer.apply(saved)
            coffer.await_ready()
            coffer.deploy(manifests)

            def all_work(coffer=coffer, keys=keys):
                logins = [login for name, login in coffer.secrets().items() if name.endswith("-database")]
                assert coffer.keys() == keys and len(logins) == len(names)
                return all(database.query("select 1", user=one["username"], password=one["password"]) for one in logins)

            coffer.eventually(all_work, "all applications work")
            times.append(time.monotonic() - start)
            print(f"a new cluster: {times[-1]:.0f} s", flush=True)
            assert coffer.output("kv", "get", "-field=round", "secret/last") == str(round)
            assert "a copy was verified" in coffer.run("doctor", "-all").stdout
            assert coffer.output("read", "-field=password", "own/static-creds/fixed") == password
            assert database.query("select 1", user="fixed", password=password)
            problems = json.loads(coffer.output("read", "-format=json", "sys/problems"))["data"]["problems"]
            assert [each["kind"] for each in problems if each["kind"] not in ("keys", "node_unhealthy")] == ["restored"]
            # This also needs the rotated root password.
            keys, password, manifests = change(coffer, round + 1)
    assert max(times) < 300


def test_a_second_installation_beside_a_living_one_changes_nothing(coffer, request):
    database = Cluster()
    request.addfinalizer(database.remove)
    database.admit_pods(coffer.cluster.node)
    coffer.declare(["shop"], database)
    coffer.values["preset"]["nodes"] = 1
    coffer.apply(secret("postgres", {"PASSWORD": "rootpw"}))
    coffer.await_ready()
    coffer.deploy(coffer.manifests(["shop"]))
    key = coffer.eventually(coffer.keys, "the shop has its key")["shop"]
    coffer.deploy(STORE_WITHOUT_CA)
    coffer.kubectl("-n shop wait secretstore/coffer --for=condition=Ready --timeout=120s")
    add_bucket(coffer)
    coffer.output("auth", "enable", "userpass")
    coffer.output("write", "auth/userpass/users/admin", "password=a-long-password", "token_policies=coffer-admin")
    coffer.output("write", "-f", "sys/storage/raft/snapshot-auto/save/preset")
    users = "select rolname, rolpassword from pg_authid order by 1"
    before, saved = (database.query(users), snapshots(coffer)), coffer.saved_secret()

    def install(*flags):
        """In another namespace, with the same folder."""
        flags = [*flags, "--set=preset.snapshots.folder=coffer/coffer", f"--values={coffer.folder}/values.yaml"]
        done = coffer.cluster.attempt("helm", "upgrade", "--install", "coffer", CHART, "-n", "second", *flags)
        assert done.returncode == 0, done.stderr

    def second(*words):
        return coffer.cluster.attempt("kubectl", "-n", "second", "exec", "coffer-0", "--", "coffer", *words).stdout

    coffer.cluster.kubectl("create", "namespace", "second")
    saved["metadata"]["namespace"] = "second"
    coffer.cluster.kubectl("apply", "-f", "-", input=json.dumps(saved))
    install("--set=server.restore.drill=true", "--wait")
    second("login", "-method=userpass", "username=admin", "password=a-long-password")
    assert second("kv", "get", "-field=key", "secret/shop/config") == key
    install("--set=operator.enabled=false,injector.enabled=false")
    coffer.eventually(lambda: "was running while this node waited" in second("status"), "the second one refuses")
    assert (database.query(users), snapshots(coffer)) == before
    assert "second_cluster" not in coffer.kubectl("logs coffer-0")


def test_one_saved_secret_brings_fifty_applications_back(coffer, request):
    database, names = Cluster(), [f"app{number}" for number in range(50)]
    request.addfinalizer(database.remove)
    database.admit_pods(coffer.cluster.node)
    coffer.declare(names, database)
    coffer.apply(secret("postgres", {"PASSWORD": "rootpw"}))
    coffer.await_ready()
    manifests = coffer.manifests(names)
    coffer.deploy(manifests)
    keys, saved = coffer.eventually(coffer.keys, "all have their keys"), coffer.saved_secret()
    add_bucket(coffer)

    def all_work():
        # The status of a resource can be from before the loss, so the server has to know each login.
        leased = json.loads(coffer.output("read", "-format=json", "postgres/users/main"))["data"]["leased"]
        logins = [login for name, login in coffer.secrets().items() if name.endswith("-database")]
        assert coffer.keys() == keys and len(logins) == len(names)
        assert all(login["username"] in leased for login in logins)
        assert all(database.query("select 1", user=each["username"], password=each["password"]) for each in logins)
        return coffer.run("kubernetes", "status").returncode == 0

    for is_total in [False, True]:
        coffer.lose(*(["coffer-login-coffer-coffer", *names] if is_total else []))
        start = time.monotonic()
        coffer.apply(saved)
        coffer.deploy(manifests)
        coffer.await_ready()
        coffer.eventually(all_work, "all applications work")
        print(f"{'all namespaces' if is_total else 'its namespace'}: {time.monotonic() - start:.0f} s", flush=True)


@pytest.mark.timeout(3500)
def test_an_installation_at_rest_has_no_problem_and_writes_little(coffer, request):
    """The time includes one renewal of each login and lease."""
    database, names, seconds = Cluster(), [f"app{number}" for number in range(50)], 45 * 60
    request.addfinalizer(database.remove)
    database.admit_pods(coffer.cluster.node)
    coffer.declare(names[:25], database)
    coffer.declare(names[25:])
    coffer.values["preset"]["nodes"] = 1
    coffer.apply(secret("postgres", {"PASSWORD": "rootpw"}))
    coffer.await_ready()
    coffer.deploy(coffer.manifests(names))
    coffer.eventually(coffer.keys, "all have their keys")
    add_bucket(coffer)
    (coffer.folder / "saved.key").write_text(coffer.saved_secret()["stringData"]["key"])
    coffer.output("operator", "verify-seal-key", coffer.folder / "saved.key")
    assert "No problem found" in coffer.output("doctor")

    def written():
        return int(coffer.kubectl("exec coffer-0 -- stat -c %s /vault/audit/audit.log"))

    # The watch compares once more after these writes.
    time.sleep(130)
    before = written()
    time.sleep(seconds)
    daily = (written() - before) / seconds * 86400 / 1e6
    before = written()
    coffer.output("delete", "auth/kubernetes/role/app7")
    coffer.eventually(lambda: "app7" in coffer.kubectl("get events --field-selector=reason=DriftCorrected"), "undone")
    print(f"{daily:.1f} MB a day at rest; {(written() - before) / 1e6:.1f} MB to undo a change")
    assert "No problem found" in coffer.output("doctor")


def test_nothing_is_founded_or_overwritten_without_a_decision(coffer):
    coffer.declare(["shop"])
    coffer.apply()
    coffer.await_ready()
    coffer.deploy(coffer.manifests(["shop"]))
    coffer.eventually(coffer.keys, "the shop has its key")
    coffer.bucket["followChanges"] = False
    add_bucket(coffer)
    coffer.declare(["wiki"])
    coffer.apply()
    coffer.await_ready()
    coffer.deploy(coffer.manifests(["wiki"]))
    keys, saved, files = coffer.eventually(coffer.keys, "both have keys"), coffer.saved_secret(), snapshots(coffer)
    authority = coffer.kubectl("get secret coffer-ca-key -o=jsonpath={.data}")

    coffer.kubectl(
        "patch pv",
        coffer.kubectl("get pvc data-coffer-1 -o=jsonpath={.spec.volumeName}"),
        "-p",
        '{"spec": {"persistentVolumeReclaimPolicy": "Retain"}}',
    )
    coffer.lose()
    coffer.apply()
    coffer.await_warning("the bucket's keys is missing. To restore, apply the saved Secret coffer-seal-key")
    coffer.apply(secret("bucket", BUCKET_KEYS))
    volume = re.search(r"survive: ([\w-]+)", coffer.await_warning("volumes of an earlier one survive"))[1]
    coffer.kubectl("delete pv", volume)
    coffer.await_warning("put the Secret coffer/coffer-seal-key back")
    assert (coffer.keys(), snapshots(coffer)) == (keys, files)

    coffer.apply(saved)
    coffer.await_ready()
    assert coffer.kubectl("get secret coffer-ca-key -o=jsonpath={.data}") == authority
    coffer.eventually(
        lambda: "Held" in coffer.run("kubernetes", "status", "-namespace=wiki").stdout, "the wiki is held"
    )
    coffer.eventually(lambda: "secret/wiki/config#key" in coffer.output("read", "sys/problems"), "the new key is told")
    coffer.output("kubernetes", "import-secrets", "-force")
    assert coffer.keys() == keys and coffer.output("kv", "get", "-field=key", "secret/wiki/config") == keys["wiki"]

    del coffer.values["preset"]["snapshots"]
    coffer.lose()
    files = snapshots(coffer)
    coffer.apply()
    code = coffer.await_warning("there is no snapshot to restore").split()[-1]
    assert (coffer.keys(), snapshots(coffer)) == (keys, files)
    coffer.values["preset"]["beginAnew"] = code
    coffer.apply()
    coffer.await_ready()
    coffer.eventually(lambda: coffer.run("kubernetes", "status").stdout.count(" Held ") == 2, "both are held")
    assert coffer.keys() == keys
    coffer.lose()
    coffer.apply()
    assert code not in coffer.await_warning("there is no snapshot to restore")


def test_helm_keeps_the_majority_and_the_runbooks_work(coffer):
    def upgrade(*flags):
        done = coffer.helm("upgrade", "--install", "--create-namespace", "coffer", CHART, *flags)
        assert done.returncode == 0, done.stderr

    def replace(*pods, volumes=False):
        if volumes:
            coffer.kubectl("delete pvc --wait=false", *(f"{kind}-{pod}" for pod in pods for kind in ("data", "audit")))
        coffer.kubectl("delete pod", *pods)

    def recover(pod, flag):
        coffer.eventually(lambda: coffer.kubectl(f"exec {pod} -- coffer operator recover {flag} /vault/data"), flag)
        replace(pod)

    def restart_count(pod):
        return int(coffer.kubectl(f"get pod {pod} -o=jsonpath={{.status.containerStatuses[0].restartCount}}"))

    def await_secret():
        coffer.eventually(lambda: coffer.output("kv", "get", "-field=key", "secret/kept") == "kept", "two nodes serve")

    upgrade("--wait")
    coffer.output("kv", "put", "secret/kept", "key=kept")
    assert "Prune=false" in coffer.kubectl("get pvc data-coffer-2 -o=jsonpath={.metadata.annotations}")
    assert re.search(r"(?s)run on the machine node.*nodes: 1", coffer.run("doctor").stdout)

    upgrade('--set=server.extraConfig=default_lease_ttl = "12 hours"', "--set=server.upgradeCheck.settings=false")
    coffer.eventually(lambda: "extra.hcl:1" in coffer.kubectl("logs coffer-2"), "the new revision fails")
    drain = ["drain", "node", "--pod-selector=statefulset.kubernetes.io/pod-name=coffer-1", "--delete-emptydir-data"]
    assert "disruption budget" in coffer.cluster.attempt("kubectl", *drain, "--dry-run=server", "--timeout=5s").stderr
    restarts = restart_count("coffer-1")
    coffer.kubectl("exec coffer-1 -- sh -c", "kill 1")
    coffer.eventually(lambda: restart_count("coffer-1") > restarts, "the container restarts")
    await_secret()
    replace("coffer-0")
    await_secret()
    # Kubernetes gives the new revision to the pod that is next in the rollout, so the correction has to repair two.
    replace("coffer-1")
    coffer.eventually(lambda: "extra.hcl:1" in coffer.kubectl("logs coffer-1"), "the next pod fails, too")
    coffer.kubectl("wait --for=condition=Ready=false pod/coffer-0 --timeout=120s")
    upgrade()
    coffer.await_ready()
    coffer.await_voters(3)

    refusal = coffer.helm("upgrade", "coffer", CHART, "--set=preset.nodes=1").stderr
    commands = re.findall(r"coffer (operator raft remove-peer coffer-\d)", refusal)
    assert len(commands) == 2, refusal
    for command in commands:
        coffer.output(*command.split())
    coffer.eventually(lambda: upgrade("--set=preset.nodes=1") or True, "the cluster may shrink")
    coffer.await_ready()
    coffer.await_voters(1)
    upgrade("--wait")
    coffer.await_voters(3)

    replace("coffer-1", volumes=True)
    coffer.await_ready()
    coffer.await_voters(3)
    recover("coffer-2", "-rejoin")
    coffer.await_ready()
    coffer.await_voters(3)
    replace("coffer-1", "coffer-2", volumes=True)
    recover("coffer-0", "-alone")
    coffer.await_ready()
    coffer.await_voters(3)
    assert coffer.output("kv", "get", "-field=key", "secret/kept") == "kept"

    done = coffer.cluster.attempt("helm", "rollback", "coffer", "1", "-n", "coffer")
    assert done.returncode == 0, done.stderr


def test_a_single_node_that_cannot_start_is_salvaged(coffer):
    coffer.values["preset"]["nodes"] = 1
    coffer.apply()
    coffer.await_ready()
    coffer.output("kv", "put", "secret/kept", "key=kept")
    volume = coffer.kubectl("get pvc data-coffer-0 -o=jsonpath={.spec.volumeName}")
    path = coffer.kubectl(f"get pv {volume} -o=jsonpath={{.spec.local.path}}")
    coffer.kubectl("scale statefulset coffer --replicas=0")
    coffer.kubectl("wait --for=delete pod/coffer-0 --timeout=120s")
    subprocess.run(
        ["bash", "-c", "dd if=/dev/zero of=$(ls $0/log/*.log | head -1) bs=8 seek=2 count=2 conv=notrunc", path],
        check=True,
    )
    coffer.kubectl("scale statefulset coffer --replicas=1")
    coffer.eventually(lambda: "damaged" in coffer.kubectl("logs coffer-0"), "the server finds the damage")
    coffer.kubectl("debug coffer-0 --copy-to=salvage --container=coffer --profile=restricted -- sleep 600")
    salvage = "exec salvage -- coffer operator recover -salvage /vault/data"
    coffer.eventually(lambda: coffer.kubectl(salvage), "the copy of the pod runs the command")
    coffer.kubectl("delete pod salvage coffer-0 --grace-period=1")
    coffer.await_ready()
    assert coffer.output("kv", "get", "-field=key", "secret/kept") == "kept"
