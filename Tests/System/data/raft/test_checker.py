"""The checker of linearizability accepts legal histories, and no others."""

import subprocess

import pytest

from harness.programs import find

from .linearizability import SOURCE, Checker


@pytest.fixture(scope="module")
def checker(tmp_path_factory):
    return Checker(tmp_path_factory.mktemp("checker"))


def history(model, text):
    """Operations are "KIND OUTCOME FIELD=NUMBER…". Those joined by "|" overlap. After ";", they follow."""
    operations = []
    for number, overlapping in enumerate(text.split(";")):
        for kind, outcome, *fields in map(str.split, overlapping.split("|")):
            numbers = {name: int(value) for name, value in (field.split("=") for field in fields)}
            operations.append(
                {"kind": kind, "outcome": outcome, "call": 2 * number, "return": 2 * number + 1} | numbers
            )
    return {"model": model, "operations": operations}


WRITE_7, WRITE_8 = "write ok value=7 reported=1", "write ok value=8 reported=2"
READ_7, READ_8 = "read ok value=7 reported=1", "read ok value=8 reported=2"

LEGAL = [
    ("kv", f"read refused; {WRITE_7}; {READ_7}; {WRITE_8}; {READ_8}; {READ_7} version=1; read refused version=3"),
    ("kv", f"{WRITE_7}; {WRITE_8} | {READ_7} | {READ_8}"),
    ("kv", "check-and-set refused cas=0 | check-and-set ok cas=0 reported=1; check-and-set ok cas=1 reported=2"),
    ("kv", f"{WRITE_7}; destroy ok version=1; read refused reported=1; {WRITE_8}; read refused version=1 reported=1"),
    ("kv", f"destroy ok version=1; {WRITE_7}; {READ_7}"),
    ("kv", f"{WRITE_7}; write unknown value=8; {READ_7}"),
    ("kv", f"{WRITE_7}; write unknown value=8; {READ_7}; {READ_8}"),
    ("kv", f"{WRITE_7}; destroy unknown version=1; read unknown; {READ_7}; read refused reported=1"),
    ("token", "create ok; sign ok; write ok; lookup-self ok; revoke ok; sign refused; revoke ok"),
    ("token", "create ok; revoke-accessor ok | sign ok | write refused; revoke-accessor refused"),
    ("token", "create ok; revoke unknown; sign ok"),
    ("token", "create ok; revoke unknown; sign ok; sign refused"),
    ("token", "create ok uses=2; sign ok; lookup-self ok; write refused"),
    ("secret-id", "create ok; login ok; login ok; destroy ok; login refused; lookup refused"),
    ("secret-id", "create ok uses=2; lookup ok; login refused | login ok | login ok; lookup refused"),
    ("secret-id", "create ok uses=2; login unknown; login ok; login ok"),
    ("secret-id", "create ok uses=2; login unknown; login ok; login refused"),
    ("wrapping", "create ok; lookup ok; unwrap refused | unwrap ok; lookup refused"),
    ("wrapping", "create ok; unwrap unknown; unwrap refused"),
    ("wrapping", "create ok; revoke-accessor ok; unwrap refused"),
]

ILLEGAL = [
    ("kv", f"{WRITE_7}; read refused"),
    ("kv", f"{WRITE_7}; {WRITE_8}; {READ_7}"),
    ("kv", f"{WRITE_7}; read ok value=8 reported=1"),
    ("kv", f"{WRITE_7}; read ok value=7 reported=2"),
    ("kv", f"{WRITE_7}; read refused reported=1"),
    ("kv", f"{WRITE_7} | write ok value=8 reported=1"),
    ("kv", "write refused"),
    ("kv", "check-and-set ok cas=0 reported=1 | check-and-set ok cas=0 reported=2"),
    ("kv", f"{WRITE_7}; check-and-set refused cas=1"),
    ("kv", f"{WRITE_7}; check-and-set refused cas=0 value=8; {READ_8}"),
    ("kv", f"{WRITE_7}; check-and-set unknown cas=0 value=8; {READ_8}"),
    ("kv", f"{WRITE_7}; destroy ok version=1; {READ_7}"),
    ("kv", f"{WRITE_7}; destroy ok version=1; read refused"),
    ("kv", f"{WRITE_7}; write unknown value=8; {READ_8}; {READ_7}"),
    ("kv", f"{WRITE_7}; {READ_8}; write unknown value=8"),
    ("kv", f"write unknown value=7; {READ_7}; read ok value=7 reported=2"),
    ("token", "create ok; lookup-self refused"),
    ("token", "create ok; revoke ok; sign ok"),
    ("token", "create ok; revoke ok; write ok"),
    ("token", "create ok; revoke-accessor ok; lookup-self ok"),
    ("token", "create ok; revoke-accessor refused"),
    ("token", "create ok; revoke unknown; sign refused; sign ok"),
    ("token", "create ok uses=1; sign ok | write ok"),
    ("secret-id", "create ok; destroy ok; login ok"),
    ("secret-id", "create ok; destroy-accessor ok; lookup ok"),
    ("secret-id", "create ok uses=2; login ok | login ok | login ok"),
    ("secret-id", "create ok uses=2; login ok; login refused"),
    ("secret-id", "create ok uses=2; login unknown; login refused"),
    ("wrapping", "create ok; unwrap ok | unwrap ok"),
    ("wrapping", "create ok; unwrap refused | unwrap refused"),
    ("wrapping", "create ok; unwrap ok; lookup ok"),
    ("wrapping", "create ok; revoke-accessor ok; unwrap ok"),
]


@pytest.mark.parametrize(("model", "text"), LEGAL)
def test_a_legal_history_passes(checker, model, text):
    done = checker.run([history(model, text)])
    assert (done.returncode, done.stdout) == (0, '["legal"]\n'), done.stderr


@pytest.mark.parametrize(("model", "text"), ILLEGAL)
def test_an_illegal_history_fails(checker, model, text):
    done = checker.run([history(*LEGAL[0]), history(model, text)])
    assert (done.returncode, done.stdout) == (1, '["legal","illegal"]\n'), done.stderr


def test_an_undecided_history_fails(checker):
    """No order of the writes explains the read, and there are too many orders to try."""
    writes = " | ".join(f"write unknown value={value}" for value in range(1, 30))
    done = checker.run([history("kv", f"{writes}; read ok value=99 reported=1")], "-timeout=50ms")
    assert (done.returncode, done.stdout) == (1, '["undecided"]\n'), done.stderr


@pytest.mark.parametrize(
    ("histories", "message"),
    [
        ([], "there are no histories"),
        ([{"model": "kv", "operations": []}], "there are no operations"),
        ([history("queue", "read ok")], '"queue" is not a valid model'),
        ([history("kv", "login ok")], '"login" is not a valid operation of kv'),
        ([history("kv", "read fine")], '"fine" is not a valid outcome'),
        ([history("kv", "read ok versoin=1")], 'unknown field "versoin"'),
        ([history("kv", "read ok call=5")], "operation 0 returns before its call"),
    ],
)
def test_input_that_is_not_valid_gets_no_verdict(checker, histories, message):
    done = checker.run(histories)
    assert (done.returncode, done.stdout) == (2, "")
    assert message in done.stderr


@pytest.mark.usefixtures("checker")
def test_the_source_passes_gofmt_and_go_vet():
    """This is not part of `make lint`, which needs no Go."""
    assert subprocess.check_output([find("gofmt"), "-l", "."], cwd=SOURCE, text=True) == ""
    subprocess.run([find("go"), "vet", "."], cwd=SOURCE, check=True)
