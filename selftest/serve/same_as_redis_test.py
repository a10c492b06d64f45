#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Sends the same random commands to our cluster and to a real redis-server, and compares the bytes of the replies.

  same_as_redis_test.py RAFTLAB_SERVE LAB ROUNDS [SEED]

A command that we refuse does not go to Redis. So a refusal that has changed something shows in later replies.
"""

import random
import subprocess
import sys
import tempfile

from cluster import CLOSED, OK, Client, Cluster, await_true, encode, free_port

RECORD = b"\xf5\xc0rlab\xc1\x01t12345678\x01\0\0\0x"  # as in serve/labs/stored_value.cc
KEYS = [b"", b"a", b"b", b"A", b"a b", b"\0", b"\r\n", b"\xff" * 300]
VALUES = [b"", b"", b"1", b"text", b"two words", b"\"'\\", b"\r\n+OK\r\n", bytes(range(256)), b"x" * 20000,
          RECORD, RECORD[:5], RECORD[5:], RECORD[:8]]
BROKEN = [b"*x\r\n", b"*01\r\n", b"*+1\r\n", b"*99999999999\r\n", b"*1\r\n$-5\r\n", b"*1\r\n$999999999\r\n", b"*1\r\n:4\r\n",
          b'SET a "b\r\n', b"SET a 'b'c\r\n", b"QUIT\r\n", b"POST / HTTP/1.1\r\n", b"Host: x\r\n"]


def draw_command(chance):
    key, value = chance.choice(KEYS), chance.choice(VALUES)
    if chance.random() < 0.7:
        return chance.choice([[b"GET", key], [b"get", key], [b"SET", key, value], [b"APPEND", key, value],
                              [b"Append", key, value], [b"DEL", key], [b"EXISTS", key], [b"STRLEN", key]])
    return chance.choice([
        [b"PING"], [b"PING", value], [b"PING", key, key], [b"ECHO", value], [b"ECHO"], [b"GET"], [b"GET", key, key], [b"SET", key],
        [b"APPEND", key], [b"DEL"], [b"nothing" + key, value, key], [b""], [b"SELECT", chance.choice([b"0", b"-1", b"99", b"x", b"00"])],
        [b"CLIENT"], [b"CLIENT", b"SETNAME", key], [b"client", b"getname"], [b"CLIENT", b"ID", key], [b"CONFIG", b"GET", b"sav?"],
        [b"HELLO", b"4"], [b"HELLO", b"x"], [b"HELLO", b"3", b"x"], [b"EXEC"], [b"DISCARD"], [b"EXEC", key]])


def draw_refused(chance):
    """A command that Redis would execute."""
    key, other = chance.choice(KEYS), chance.choice(KEYS)
    return chance.choice([[b"SET", key, b"1", b"NX"], [b"SET", key, b"1", b"EX", b"99"], [b"DEL", key, other], [b"EXISTS", key, other],
                          [b"INCR", key], [b"MSET", key, b"1"], [b"FLUSHALL"], [b"CONFIG", b"SET", b"save", b""], [b"SELECT", b"1"]])


def typed(word, chance):
    """The word as a person could type it."""
    if word.isalnum() and chance.random() < 0.5:
        return word
    if word.isascii() and word.decode().isprintable() and not word.endswith(b"\\") and chance.random() < 0.5:
        return b"'" + word.replace(b"'", b"\\'") + b"'"
    short = {10: b"\\n", 13: b"\\r", 9: b"\\t", 34: b'\\"', 92: b"\\\\"}
    return b'"' + b"".join(short.get(byte, bytes([byte]) if 32 <= byte < 127 else b"\\x%02x" % byte) for byte in word) + b'"'


def on_the_wire(words, chance):
    nothing = chance.choice([b""] * 8 + [b"\r\n", b"\n", b"*0\r\n", b"*-1\r\n", b"  \r\n"])
    if chance.random() < 0.7:
        return nothing + encode(*words)
    return nothing + chance.choice([b" ", b" \t "]).join(typed(word, chance) for word in words) + chance.choice([b"\n", b"\r\n"])


def draw_pipeline(chance):
    commands = []
    for _ in range(chance.choice([1, 1, 3, 10])):
        if chance.random() < 0.85:
            commands.append(draw_command(chance))
        else:
            inside = chance.choice([[], [[b"MULTI"]], [draw_command(chance)], [draw_command(chance)]])
            commands += [[b"MULTI"], *inside, [chance.choice([b"EXEC", b"EXEC", b"DISCARD"])]]
    return commands


def compare(ours, theirs, commands, chance):
    data = b"".join(on_the_wire(words, chance) for words in commands)
    for client in ours, theirs:
        client.socket.sendall(data)
    for words in commands:
        got, wanted = ours.read(), theirs.read()
        assert got == wanted, f"{words!r:.300} in {commands!r:.600}\n  ours:  {got!r:.300}\n  Redis: {wanted!r:.300}"


def use_connection(ours, theirs, chance):
    """Returns the number of compared replies."""
    protocol, compared = chance.choice([b"2", b"3"]), 0
    hellos = [client(b"HELLO", protocol) for client in (ours, theirs)]
    assert hellos[0][:4] == hellos[1][:4] and all(b"proto\r\n:" + protocol in hello for hello in hellos), hellos
    for _ in range(10):
        commands = draw_pipeline(chance)
        compare(ours, theirs, commands, chance)
        compared += len(commands)
        refused = draw_refused(chance)
        assert ours(*refused).startswith(b"-ERR "), refused
    key = chance.choice(KEYS)
    assert [ours(b"MULTI"), ours(b"SET", key, b"1"), ours(b"DEL", key)[:4], ours(b"EXEC")[:10]] == [OK, b"+QUEUED\r\n", b"-ERR", b"-EXECABORT"]
    compare(ours, theirs, [[b"GET", key] for key in KEYS], chance)
    last = chance.choice(BROKEN) + b"SET a lost\r\n"
    for client in ours, theirs:
        client.socket.sendall(last)
    got, wanted = (list(iter(client.read, CLOSED)) for client in (ours, theirs))
    assert got == wanted, (last, got, wanted)
    return compared + len(KEYS)


def connects(port):
    try:
        Client(port).close()
        return True
    except ConnectionRefusedError:
        return False


def main(program, lab, rounds, seed="1"):
    chance, port, compared = random.Random(int(seed)), free_port(), 0
    with tempfile.TemporaryDirectory() as folder, Cluster(program, "--lab", lab) as cluster:
        command = ["redis-server", "--bind", "127.0.0.1", "--save", "", "--dir", folder, "--port", str(port)]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL) as redis:
            try:
                await_true("redis-server runs", lambda: connects(port))
                for _ in range(int(rounds)):
                    with cluster.client(chance.randrange(3)) as ours, Client(port) as theirs:
                        compared += use_connection(ours, theirs, chance)
            finally:
                redis.kill()
    print(f"lab {lab}, seed {seed}: {compared} replies are equal")


if __name__ == "__main__":
    main(*sys.argv[1:])
