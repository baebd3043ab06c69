"""Controls the client processes. Each instruction and each result is one line of JSON."""
import json
import subprocess
import sys


class Clients:
    """The running client processes, each started from a command line."""

    def __init__(self, commands):
        self.failed = []
        self.running = {
            name: subprocess.Popen(command, shell=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
            for name, command in commands.items()}

    def order(self, during=None, **order):
        """Sends one instruction to all clients at the same time, and returns each client's result."""
        for client in self.running.values():
            client.stdin.write(json.dumps(order) + "\n")
            client.stdin.flush()
        if during:
            during()
        return {name: self.heard(name) for name in self.running}

    def heard(self, name):
        line = self.running[name].stdout.readline()
        if not line:
            sys.exit(f"{name} has exited")
        return json.loads(line)

    def step(self, what, expected, during=None, but=None, **order):
        """Checks each client's responses against a rule. `but` has other rules for clients that are known to differ."""
        for name, reply in self.order(during, **order).items():
            rule = (but or {}).get(name, expected)
            self.judge(name, what, rule(reply["answers"]), reply["answers"])

    def judge(self, name, what, good, seen):
        print(f"{'ok  ' if good else 'FAIL'} {name:7} {what}: {seen}", flush=True)
        if not good:
            self.failed.append(f"{name}: {what}")

    def end(self):
        for client in self.running.values():
            client.stdin.close()
        for client in self.running.values():
            try:
                client.wait(10)
            except subprocess.TimeoutExpired:
                client.kill()


def failures(answers):
    """The number of calls that failed with a status code. Status codes are upper case, unlike instance names."""
    return sum(count for answer, count in answers.items() if answer.isupper())


def share(answers, name):
    return 100 * answers.get(name, 0) / sum(answers.values())
