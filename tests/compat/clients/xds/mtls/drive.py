"""Migrates a service from plaintext to mutual TLS while its instances call each other, and checks the results.

drive.py DIRECTORY PORT NAME=COMMAND...
DIRECTORY is the working directory, and PORT the first free port. Each COMMAND starts one application.
"""
import atexit
import json
import os
import signal
import socket
import ssl
import subprocess
import sys
import time

SERVICE = "names"
# The Node.js server crashes with a TypeError when a listener changes from plaintext to TLS.
CALLS_ONLY = {"node"}
folder, next_port = sys.argv[1], int(sys.argv[2])
store, apps, ports, failed = os.environ["STORE"], {}, {}, []


def run(*command):
    subprocess.run([store, *command, "--timeout", "60s"] if command[0] != "cert" else [store, *command],
                   check=True, stdout=subprocess.DEVNULL)


def bootstrap(name, *files):
    """Writes an application's bootstrap file, which determines the certificate that it presents."""
    path = f"{folder}/{name}.json"
    with open(path, "w") as file:
        subprocess.run([store, "xds", "bootstrap", "--for", "grpc", "--node", name, "--timeout", "60s", *files],
                       check=True, stdout=file)
    return path


def own(authority, certificate):
    return ["--app-ca", f"{folder}/{authority}/ca.pem", "--app-cert", f"{folder}/{certificate}.pem",
            "--app-key", f"{folder}/{certificate}-key.pem", "--app-refresh", "1s"]


def start(command, file, *arguments):
    app = subprocess.Popen(
        f"exec {command} {SERVICE} {' '.join(map(str, arguments))}", shell=True, text=True, stdin=subprocess.PIPE,
        stdout=subprocess.PIPE, stderr=open(f"{folder}/errors", "a"), env=dict(os.environ, GRPC_XDS_BOOTSTRAP=file))
    atexit.register(app.kill)
    return app


def tell(app, until):
    """Makes an application call until a stop file exists, and at least once."""
    app.stdin.write(json.dumps({"until": until}) + "\n")
    app.stdin.flush()


def judge(name, what, answers, good):
    print(f"{'ok  ' if good else 'FAIL'} {name:7} {what}: {answers}", flush=True)
    if not good:
        failed.append(f"{name}: {what}")


def step(what, good, during=None):
    """Makes all instances call, and checks the responses of each against a rule."""
    end = f"{folder}/end"
    for app in apps.values():
        tell(app, end)
    if during:
        time.sleep(1)
        during()
    time.sleep(float(os.environ.get("SECONDS_AFTER", 5)))
    open(end, "w").close()
    for name, app in apps.items():
        answers = json.loads(app.stdout.readline())
        judge(name, what, answers, good(answers))
    os.remove(end)


def only(how):
    return lambda answers: {answer.split()[-1] for answer in answers} == {how}


def both(answers):
    return {answer.split()[-1] for answer in answers} == {"plain", "tls"}


def refused(answers):
    return all(answer.isupper() for answer in answers)


def outsiders(what, file, good):
    """Starts the same programs again as pure clients, with a different bootstrap file."""
    for name, command in commands.items():
        app = start(command, file, name)
        tell(app, folder)
        answers = json.loads(app.stdout.readline())
        app.stdin.close()
        app.wait()
        judge(name, what, answers, good(answers))


def policy(mode):
    with open(f"{folder}/{SERVICE}.yaml", "w") as file:
        file.write(f"service: {SERVICE}\n" + (f"tls: {{mode: {mode}}}\n" if mode else ""))
    run("traffic", "apply", "-f", file.name, "--allow", "lost-protection")


def shown(port):
    """The certificate that a server currently presents."""
    caller = ssl.create_default_context(cafile=f"{folder}/own/ca.pem")
    caller.load_cert_chain(f"{folder}/own/{SERVICE}.pem", f"{folder}/own/{SERVICE}-key.pem")
    caller.set_alpn_protocols(["h2"])
    with socket.create_connection(("127.0.0.1", port)) as plain, \
            caller.wrap_socket(plain, server_hostname=SERVICE) as connection:
        return ssl.DER_cert_to_PEM_cert(connection.getpeercert(binary_form=True)).split()


def renew():
    run("cert", "renew", f"{folder}/own/{SERVICE}.pem")
    with open(f"{folder}/own/{SERVICE}.pem") as file:
        renewed = file.read().split()
    for name, (_, port) in ports.items():
        end = time.time() + 20
        while shown(port) != renewed and time.time() < end:
            time.sleep(0.2)
        judge(name, "the renewed certificate is presented", port, time.time() < end)


# Otherwise the applications would outlive this process.
signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
for authority in "own", "other":
    run("cert", "ca", "--dir", f"{folder}/{authority}")
    run("cert", "service", SERVICE, "--dir", f"{folder}/{authority}")
instances = bootstrap("instance", "--serves", SERVICE, *own("own", f"own/{SERVICE}"))
without = bootstrap("without")
others = bootstrap("other", *own("own", f"other/{SERVICE}"))
commands = dict(argument.split("=", 1) for argument in sys.argv[3:])
for name, command in commands.items():
    if name not in CALLS_ONLY:
        ports[name] = next_port, next_port + 1
        next_port += 2
    apps[name] = start(command, instances, name, *ports.get(name, ()))
for name, (plain, encrypted) in ports.items():
    for port in plain, encrypted:
        end = time.time() + 60
        while socket.socket().connect_ex(("127.0.0.1", port)) and time.time() < end:
            time.sleep(0.1)
    run("service", "register", SERVICE, f"127.0.0.1:{plain}", "--port", f"grpcs={encrypted}")

step("without a policy", only("plain"))
step("to permissive, and no call fails", both, during=lambda: policy("permissive"))
step("permissive", only("tls"))
outsiders("permissive, without a certificate", without, only("plain"))
step("to mutual, and no call fails", only("tls"), during=lambda: policy("mutual"))
outsiders("mutual, without a certificate", without, refused)
outsiders("mutual, with a certificate from another CA", others, refused)
step("a certificate is renewed, and no call fails", only("tls"), during=renew)
policy("mutual, names: [somebody]")
outsiders("instances with the wrong name are rejected", instances, refused)
policy("permissive")
step("back to permissive", only("tls"))
step("back to no encryption, and no call fails", both, during=lambda: policy(None))
print("failed: " + ", ".join(failed) if failed else "all as documented")
sys.exit(1 if failed else 0)
