#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Real Redis clients use a cluster, with their default settings.

  real_clients_test.py RAFTLAB_SERVE tools|python|node [FOLDER]

The packages of npm go to FOLDER. Exit code 77 says that a client is not available.
"""

import os
import pathlib
import shutil
import subprocess
import sys

from cluster import PATIENCE, Cluster, encode, text

HERE = pathlib.Path(__file__).resolve().parent
DEBIANS_PYTHON = "/usr/bin/python3"  # python3-redis belongs to this one
PYTHON_CLIENT = """
import redis, sys
client = redis.Redis("127.0.0.1", int(sys.argv[1]))
assert client.ping() and client.get("p") is None and client.set("p", b"\\0\\xff") and client.get("p") == b"\\0\\xff"
assert "term" in "".join(client.info().values())
assert client.pipeline().append("p", "x").execute() == [3]
assert client.pipeline(transaction=False).set("q", "").exists("q").delete("q").delete("q").execute() == [True, 1, 1, 0]
try:
    client.pipeline().set("p", "1").set("q", "2").execute()
    sys.exit("a transaction of two commands was accepted")
except redis.ResponseError as error:
    assert "only one command" in str(error), error
assert client.strlen("p") == 3 and client.get("q") is None
"""


def skip(why):
    print("skipped:", why)
    sys.exit(77)


def run(*command, given=b"", **options):
    """Returns all that the command prints. It must succeed."""
    done = subprocess.run(command, input=given, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=5 * PATIENCE, **options)
    assert done.returncode == 0, (command, done.stdout)
    return done.stdout.decode()


def use_tools(program):
    with Cluster(program) as cluster:
        address = ("-h", "127.0.0.1", "-p", str(cluster.port))
        assert run("redis-cli", *address, "set", "x", "1") == "OK\n"
        assert run("redis-cli", *address, "-3", "get", "x") == "1\n"
        assert run("redis-cli", *address, "-3", "--no-raw", "get", "y") == "(nil)\n"
        assert run("redis-cli", *address, given=b'set y "a b"\nget y\n') == "OK\na b\n"
        assert f"redis-cli -p {cluster.port} commands" in cluster.said()
        assert "APPEND key value" in run("redis-cli", *address, "commands")
        assert "SET key value" in run("redis-cli", *address, "help", "set")
        assert "at most 1048576 bytes" in run("redis-cli", *address, "-x", "set", "x", given=bytes(2_000_000))
        many = b"".join(encode("SET", f"k{i}", i) for i in range(100))
        assert "errors: 0, replies: 100" in run("redis-cli", *address, "--pipe", given=many)
        assert cluster.ask(1, "GET", "k99") == text(99)
        said = run("redis-benchmark", *address, "-t", "ping,set,get", "-n", "200", "--csv")
        assert [line.split(",")[0] for line in said.splitlines()] == ['"test"', '"PING_INLINE"', '"PING_MBULK"', '"SET"', '"GET"'], said


def use_python(program):
    if not os.path.exists(DEBIANS_PYTHON) or subprocess.run([DEBIANS_PYTHON, "-c", "import redis"], capture_output=True).returncode:
        skip("python3-redis is not installed")
    with Cluster(program) as cluster:
        run(DEBIANS_PYTHON, "-c", PYTHON_CLIENT, str(cluster.port))


def install_from_npm(folder):
    wanted, installed = HERE / "package.json", folder / "installed.json"
    if installed.exists() and installed.read_bytes() == wanted.read_bytes():
        return
    if os.environ.get("LAB_NO_INSTALL"):
        skip("the clients of npm are not installed, and LAB_NO_INSTALL is set")
    folder.mkdir(parents=True, exist_ok=True)
    shutil.copy(wanted, folder)
    try:
        run("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--fetch-retries=0", "--cache", "cache", cwd=folder)
    except (AssertionError, subprocess.TimeoutExpired) as error:
        skip(f"npm cannot install redis and ioredis: {error}")
    shutil.copy(wanted, installed)


def use_node(program, folder):
    folder = pathlib.Path(folder).resolve()
    install_from_npm(folder)
    with Cluster(program) as cluster:
        for name in "redis", "ioredis":
            run("node", HERE / "node_clients.js", name, str(cluster.port), env=os.environ | {"NODE_PATH": str(folder / "node_modules")})


if __name__ == "__main__":
    {"tools": use_tools, "python": use_python, "node": use_node}[sys.argv[2]](sys.argv[1], *sys.argv[3:])
    print("all passed")
