import importlib
import os
import pkgutil
import random
from contextlib import suppress

import pytest
from store_client import Client, v1
from store_client._cache import CacheFile
from store_client._settings import parse_duration, parse_endpoints
from store_client._status import error_info
from store_client.v1.config_pb2 import ConfigEntry
from support import encoded_status


def mutations(original, count):
    for seed in range(count):
        rng = random.Random(seed)
        data = bytearray(original)
        for _ in range(rng.randint(1, 3)):
            start = rng.randint(0, len(data))
            data[start : start + rng.randint(0, 3)] = rng.choices(
                rng.choice([original, range(256)]), k=rng.randint(0, 3)
            )
        yield bytes(data)


def test_durations():
    texts = ["500ms", "90s", "1h30m", "0.5s", "5min", "7d", "PT5S", "P1DT1M", " 2 "]
    assert list(map(parse_duration, texts)) == [0.5, 90, 5400, 0.5, 300, 604800, 5, 86460, 2]
    for text in ("", "-1s", "5x", "PT", "P1M", "nan", "1" * 10_000):
        with pytest.raises(ValueError, match="STORE_TIMEOUT"):
            parse_duration(text)
    for data in mutations(b"1h30m0.5s", 2000):
        with suppress(ValueError):
            assert parse_duration(data.decode("latin-1")) >= 0


def test_endpoints():
    text = "http://a:1/, [::1]:2 ,b"
    assert parse_endpoints(text) == ["a:1", "[::1]:2", "b:7400"]
    for data in mutations(text.encode(), 2000):
        try:
            parsed = parse_endpoints(data.decode("latin-1"))
        except ValueError:
            continue
        assert parse_endpoints(parsed) == parsed


def test_error_details():
    details = {"empty": "", "long": "é" * 100}
    status = encoded_status("COMPACTED", details)
    assert error_info(status) == ("COMPACTED", details)
    for data in mutations(status, 3000):
        error_info(data)


def test_a_damaged_cache_file_is_ignored(tmp_path):
    cache, entry = CacheFile(tmp_path, "config", "../g"), ConfigEntry(version=1, content=b"text")
    cache.write(entry)
    (file,) = tmp_path.iterdir()
    original = file.read_bytes()
    for data in mutations(original, 200):
        file.write_bytes(data)
        assert cache.read(ConfigEntry) == (entry if data == original else None)


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"endpoints": []}, "number of endpoints"),
        ({"endpoints": "http://user:hunter2@a"}, "HOST:PORT"),
        ({"timeout": 0}, "timeout"),
        ({"namespace": "A"}, "namespace"),
        ({"token": "hunter2 x"}, "without spaces"),
        ({"token": "@missing"}, "cannot read"),
        ({"ca": "-----BEGIN hunter2"}, "path"),
        ({"ca": __file__}, "PEM"),
        ({"key": "file"}, "STORE_CERT"),
    ],
)
def test_bad_options(options, message):
    with pytest.raises(ValueError, match=message) as caught:
        Client(**options)
    assert "hunter2" not in str(caught.value)


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_pem_file_from_windows(node, tmp_path, encoding):
    (tmp_path / "ca").write_text(node.ca.read_text(), encoding=encoding, newline="\r\n")
    with Client(ca=tmp_path / "ca") as client:
        assert client.get("k") is None


def test_all_generated_modules_load():
    for module in pkgutil.iter_modules(v1.__path__):
        importlib.import_module(f"store_client.v1.{module.name}")


def test_only_old_temporary_files_are_removed(tmp_path):
    for name in ("store-old.part", "foreign.part"):
        (tmp_path / name).touch()
        os.utime(tmp_path / name, (1, 1))
    (tmp_path / "store-new.part").touch()
    CacheFile(tmp_path, "config", "n").write(ConfigEntry())
    assert {path.name for path in tmp_path.glob("*.part")} == {"foreign.part", "store-new.part"}
