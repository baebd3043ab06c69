"""Exit, signals, forks and gunicorn, in real processes."""

import os
import re
import signal
from contextlib import contextmanager
from urllib.request import urlopen

import grpc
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
    with python("-c", PRELUDE + RESOURCES + blocked_callback) as process:
        assert process.wait(LONG) == 0
    assert "Traceback" not in capfd.readouterr().err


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
    with python("-c", PRELUDE + script, STORE_ENDPOINTS=proxy.endpoint, STORE_CA="") as process:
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
        if grpc.__version__.startswith("1.49."):
            assert all("omit --preload" in response for response in responses)
        else:
            assert responses == ["hello"] * admin.client.get("requests").version
        eventually(lambda: admin.registered("checkout"))
    assert not admin.registered("checkout")


def test_the_pytest_plugin_does_not_import_grpc():
    with python("-c", "import sys, store_client.pytest_plugin; assert 'grpc' not in sys.modules") as process:
        assert process.wait(LONG) == 0


def test_gevent_is_refused(capfd):
    with python("-c", "import gevent.monkey; gevent.monkey.patch_all()" + PRELUDE + RESOURCES) as process:
        assert process.wait(LONG) == 1
    assert "needs real threads" in capfd.readouterr().err


def test_a_fork_warns_once_about_a_subscription(capfd):
    script = "import os\nclient.config('g', 'n', print)\nfor _ in range(2): os.fork() or os._exit(0)"
    with python("-c", PRELUDE + script) as process:
        assert process.wait(LONG) == 0
    assert capfd.readouterr().err.count("does not update forked workers") == 1
