"""The cases that all clients share, which clients/README.md describes."""

import json
from collections import Counter

import pytest
from google.protobuf.json_format import ParseDict
from store_client import Get, StoreError
from store_client.v1 import discovery_pb2 as pb
from support import PROJECT, eventually

CASES = json.loads((PROJECT.parent / "cases" / "answers.json").read_text("utf-8"))
PICKS = 10_000


def cases(kind):
    return pytest.mark.parametrize("case", CASES[kind], ids=lambda case: case["name"])


@cases("values")
def test_values(admin, case):
    admin.publish(case["content"], type=f"CONFIG_TYPE_{case['type'].upper()}")
    version, expected = admin.client.config("g", "n").current, case["documents"]
    assert version.documents() == expected
    if len(expected) == 1:
        assert version.document() == expected[0]
    elif "values" in case:
        assert version.document() == case["values"]
    else:
        with pytest.raises(ValueError, match="documents"):
            version.document()


def test_data_keeps_the_empty_document_after_a_final_separator(admin):
    admin.publish("a: 1\n---\n", type="CONFIG_TYPE_YAML")
    assert admin.client.config("g", "n").current.data() == [{"a": 1}, None]


@cases("reads")
def test_reads(admin, case):
    for key, value in case["stored"].items():
        admin.client.put(key, value)
    entries = admin.client.txn([], [Get(key) for key in case["keys"]]).entries
    assert [entry and entry.value.decode() for entry in entries] == case["values"]


def set_up(admin, case):
    for fields in case["instances"]:
        defaults = {"service": "s", "node": "n", "address": "127.0.0.1", "ports": [{"number": 80}]}
        instance = ParseDict(defaults | fields, pb.Instance())
        instance.checks.add(name="up", reported={}, initial=pb.HEALTH_STATUS_PASSING)
        admin.call("Discovery.Register", instance=instance)
    if "service_policy" in case:
        admin.call("Discovery.SetPolicy", service="s", policy=ParseDict(case["service_policy"], pb.ServicePolicy()))
    for id in case.get("failing", []):
        ref = {"service": "s", "node": "n", "id": id}
        admin.call("Discovery.UpdateCheck", ref=ref, check="up", status=pb.HEALTH_STATUS_CRITICAL)
    for service, policy in case.get("policies", {}).items():
        admin.publish(policy, service, "store.traffic", type="CONFIG_TYPE_YAML")
    if canary := case.get("canary"):
        key = {"group": "store.traffic", "name": "s"}
        draft = {"key": key, "type": "CONFIG_TYPE_YAML", "content": canary["policy"].encode()}
        admin.call("Config.StartGray", draft=draft, rule={"labels": canary["labels"]})


@cases("picks")
def test_picks(admin, case):
    set_up(admin, case)
    instances = admin.client.instances("s", **case.get("caller", {}))

    def pick():
        try:
            instance = instances.pick()
            return f"{instance.id}:{instance.port}"
        except StoreError as error:
            return "none" if error.code == "INSTANCE_NOT_FOUND" else error.code

    def shares():
        return {name: 100 * count / PICKS for name, count in Counter(pick() for _ in range(PICKS)).items()}

    eventually(lambda: shares() == pytest.approx(case["shares"], abs=2))
