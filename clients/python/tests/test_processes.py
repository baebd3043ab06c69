"""Exit, signals, forks and gunicorn, in real processes."""

import os
import re
import signal
import socket
from contextlib import contextmanager
from urllib.request import urlopen

import pytest
from support import LONG, PROJECT, eventually, python

PROGRAMS = PROJECT / "tests/programs"
PRELUDE = """
import signal, sys, threading, time, store_client
signal.signal(signal.SIGINT, signal.default_int_handler)
client = store_client.Client()
"""
RESOURCES = "client.watch('k'), client.lock('l', ttl=90), client.instances('s'), client.observe('l')\n"


def test_a_process_exits_without_close(admin, capfd):
    admin.publish("1")
    blocked_callback = """
entered = threading.Event()
apply = lambda version: (entered.set(), threading.Event().wait())
threading.Thread(target=client.config, args=["g", "n", apply], daemon=True).start()
entered.wait()
"""
    # An exit during the campaign's first request would leave a lease whose id is unknown. It holds nothing.
    registers = """
leads = threading.Event()
client.register('s', '127.0.0.1', 1, ttl=900), client.lead('e', '', lambda _: (leads.set(), time.sleep(900)))
leads.wait()
"""
    with python("-c", PRELUDE + RESOURCES + registers + blocked_callback) as process:
        assert process.wait(LONG) == 0
    assert not admin.registered() and not admin.call("Lease.List").leases
    assert "Traceback" not in capfd.readouterr().err


def test_an_atexit_function_can_close_the_client(admin):
    with python("-c", PRELUDE + RESOURCES + "import atexit; atexit.register(client.close)") as process:
        assert process.wait(LONG) == 0
    assert not admin.call("Lease.List").leases


def test_a_child_of_multiprocessing_releases_its_lock(admin):
    script = """
import multiprocessing
child = multiprocessing.get_context("fork").Process(target=client.lock, args=["l"], kwargs={"ttl": 900})
child.start(), child.join()
sys.exit(child.exitcode)
"""
    with python("-c", PRELUDE + script) as process:
        assert process.wait(LONG) == 0
    assert not admin.call("Lease.List").leases


def test_close_leaves_no_thread():
    join = "client.close()\nfor thread in set(threading.enumerate()) - {threading.main_thread()}: thread.join()"
    with python("-c", PRELUDE + RESOURCES + join) as process:
        assert process.wait(LONG) == 0


def test_keyboard_interrupt_leaves_the_queue_and_a_working_client(admin, proxy):
    script = """
for call in (client.lock, client.delete):
    try:
        call("l")
    except KeyboardInterrupt:
        client.put("interrupts", "")
"""
    hung = []
    proxy.fault = lambda method: (hung.append(method) or "hang") if method == "Delete" else None
    admin.client.lock("l", ttl=LONG)
    with python("-c", PRELUDE + script, STORE_ENDPOINTS=proxy.endpoint, STORE_CA=None) as process:
        eventually(admin.waiters)
        process.send_signal(signal.SIGINT)
        eventually(lambda: hung and not admin.waiters())
        process.send_signal(signal.SIGINT)
        assert process.wait(LONG) == 0
    assert admin.client.get("interrupts").version == 2


@pytest.mark.parametrize("support", [None, "0", "1"])
def test_a_child_leaves_the_parents_resources_alone(support, history, capfd):
    with python(PROGRAMS / "forks.py", 2, **({"GRPC_ENABLE_FORK_SUPPORT": support} if support else {})) as process:
        assert process.wait(LONG) == 0
    assert "Traceback" not in capfd.readouterr().err


@pytest.fixture
def gunicorn(admin, tmp_path):
    """Runs gunicorn, stops three workers in turn, and yields the responses."""

    @contextmanager
    def run(before_fork, *options):
        admin.publish("hello")
        log = tmp_path / "log"
        log.touch()
        options += ("--chdir", PROGRAMS, "-b", "127.0.0.1:0", "-w", 2, "-t", LONG, "--log-file", log, "application")
        # A worker that is still booting misses SIGTERM, and the master then waits for the graceful timeout.
        with python(
            "-m", "gunicorn", "--graceful-timeout=1", *options, BEFORE_FORK=before_fork, HOME=str(tmp_path)
        ) as master:
            url = eventually(lambda: re.search(r"Listening at: (\S+) ", log.read_text()))[1]
            stopped, responses = set(), []
            while len(stopped) < 3:
                with urlopen(url, timeout=LONG) as response:
                    pid, content = response.read().decode().split(" ", 1)
                responses.append(content)
                if pid not in stopped:
                    stopped.add(pid)
                    os.kill(int(pid), signal.SIGTERM)
            yield responses
            master.terminate()
            assert master.wait(LONG) == 0

    return run


@pytest.mark.parametrize("arguments", [["used"], ["created", "--preload"]], ids=["no-preload", "preload"])
def test_gunicorn_with_a_client_that_the_master_has_not_used(admin, gunicorn, arguments):
    with gunicorn(*arguments) as responses:
        assert responses == ["hello"] * admin.client.get("requests").version


def test_gunicorn_with_a_master_that_calls_and_registers(admin, gunicorn):
    with gunicorn("used", "--preload", "-c", PROJECT / "examples/gunicorn_config.py") as responses:
        assert responses == ["hello"] * admin.client.get("requests").version
        eventually(lambda: admin.registered("checkout"))
    assert not admin.registered("checkout")


def test_the_pytest_plugin_does_not_import_grpc(tmp_path):
    (test := tmp_path / "test_other.py").write_text("import sys\ndef test(): assert 'grpc' not in sys.modules")
    with python("-m", "pytest", "-p", "store_client.pytest_plugin", test) as process:
        assert process.wait(LONG) == 0


def test_gevent_is_refused(capfd):
    with python("-c", "import gevent.monkey; gevent.monkey.patch_all()" + PRELUDE + RESOURCES) as process:
        assert process.wait(LONG) == 1
    assert "needs real threads" in capfd.readouterr().err


def test_continuous_forks_starve_nothing(history, capfd):
    with python(PROGRAMS / "pool.py") as process:
        assert process.wait(2 * LONG) == 0
    assert "Traceback" not in capfd.readouterr().err


def test_a_short_lived_child_does_not_connect():
    script = """
import os
client.config("g", "n", instance="i")
if not os.fork():
    time.sleep(0.2)
    os._exit(len(store_client._process.current.connection_closers))
sys.exit(os.wait()[1])
"""
    with python("-c", PRELUDE + script) as process:
        assert process.wait(LONG) == 0


def test_the_status_waits_for_a_child_that_never_calls_the_client(admin, tmp_path):
    script = """
import os, pathlib
directory = pathlib.Path(sys.argv[1])
instances = client.instances("s")
client.config("g", "n", lambda version: (directory / f"{os.getpid()}-{version.content}").touch(), instance="i")
if child := os.fork():
    os.waitpid(child, os.WUNTRACED)
    client.put("pids", f"{os.getpid()} {child}")
else:
    os.kill(os.getpid(), signal.SIGSTOP)
    while not instances.next():
        pass
    (directory / "instances").touch()
signal.pause()
"""
    admin.publish("1")
    with python("-c", PRELUDE + script, tmp_path):
        parent, child = eventually(lambda: admin.client.get("pids")).value.decode().split()
        admin.publish("2")
        eventually((tmp_path / f"{parent}-2").exists)
        admin.client.register("s", "127.0.0.1", 1)
        assert all(admin.receipts() in ([], [(0, "")], [(1, "")]) for _ in range(50))
        os.kill(int(child), signal.SIGCONT)
        eventually(lambda: admin.receipts() == [(2, "")] * 2)
        assert (tmp_path / f"{child}-2").exists() and not (tmp_path / f"{child}-1").exists()
        eventually((tmp_path / "instances").exists)


@pytest.mark.parametrize("preload", [[], ["--preload"]], ids=str)
def test_gunicorn_workers_have_the_version_that_the_status_shows(admin, tmp_path, preload):
    admin.publish("1")
    with socket.create_server(("127.0.0.1", 0)) as reserved:
        address = f"127.0.0.1:{reserved.getsockname()[1]}"
    options = ["--chdir", PROGRAMS, "-b", address, "-w", 2, "-t", LONG, *preload, "application"]
    with python("-m", "gunicorn", *options, BEFORE_FORK="used", HOME=str(tmp_path)):
        eventually(lambda: len(admin.receipts()) == 2 + len(preload))
        admin.publish("2")
        eventually(lambda: admin.receipts() == [(2, "")] * (2 + len(preload)))
        for _ in range(20):
            with urlopen(f"http://{address}/settings", timeout=LONG) as response:
                assert response.read().endswith(b" 2")


def test_celery_tasks_have_the_version_that_the_status_shows(admin, tmp_path):
    admin.publish("1")
    (broker := tmp_path / "broker").mkdir()
    options = ["-c", 2, "-P", "prefork", "--without-mingle", "--without-gossip"]
    celery, rows = ["-m", "celery", "--workdir", PROGRAMS, "-A", "tasks"], 3
    with python(*celery, "worker", *options, BROKER=str(broker), C_FORCE_ROOT="1"):
        eventually(lambda: len(admin.receipts()) == rows)
        admin.publish("2")
        eventually(lambda: admin.receipts() == [(2, "")] * rows)
        with python(*celery, "call", "report", "--args", f'["{tmp_path}/result"]', BROKER=str(broker)) as call:
            assert call.wait(LONG) == 0
        assert eventually(lambda: (tmp_path / "result").exists() and (tmp_path / "result").read_text()) == "2"


def test_uvicorn_stays_registered_until_its_last_worker_exits(admin):
    def workers():
        return {int(entry.key.removeprefix(b"workers/")) for entry in admin.client.scan("workers/")}

    options = ["--app-dir", PROGRAMS, "--port", 0, "--workers", 2, "--lifespan", "on", "lifespan:application"]
    # If uvicorn pings a worker while that exits, it waits for the whole timeout before it starts another one.
    healthcheck = ["--timeout-worker-healthcheck", int(LONG) // 3]
    with python("-m", "uvicorn", *options, *healthcheck) as server:
        eventually(lambda: len(workers()) == 2)
        created = admin.registered()[0].create_revision
        os.kill(stopped := max(workers()), signal.SIGTERM)
        eventually(lambda: stopped not in workers())
        assert admin.registered()[0].create_revision == created
        eventually(lambda: len(workers()) == 2)
        server.terminate()
        server.wait(LONG)
    assert not admin.registered()
