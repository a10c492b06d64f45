# Part of Raftlab, under the MIT License (see LICENSE).
"""The clients of bench/serve.py: one event loop, which speaks Redis's protocol or etcd's gRPC.

The clients share the processors with the servers. A gRPC library would cost more than a write does, so both protocols
are written out here. As in etcd's own library, the gRPC clients of a server share one connection.
"""

import select
import socket
import struct
import time
from dataclasses import dataclass, field
from typing import Iterator, Protocol

Request = tuple[bytes, ...]  # a command of Redis: (b"SET", key, value) or (b"GET", key)
Answer = tuple[int, bytes | None]  # the client, and its reply; None is an error


def connect(port: int) -> socket.socket:
    connection = socket.create_connection(("127.0.0.1", port), timeout=60)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    connection.settimeout(None)
    return connection


class Wire(Protocol):
    """A connection."""

    socket: socket.socket
    unsent: bytearray

    def request(self, client: int, words: Request) -> None:
        """Adds a request to `unsent`."""

    def take(self, received: bytes) -> list[Answer]:
        """Returns the answers that these bytes complete."""


class RedisWire:
    """The connection of one client."""

    def __init__(self, port: int) -> None:
        self.socket = connect(port)
        self.unsent = bytearray()
        self.received = b""
        self.client = 0

    def request(self, client: int, words: Request) -> None:
        self.client = client
        self.unsent += b"*%d\r\n" % len(words) + b"".join([b"$%d\r\n%s\r\n" % (len(word), word) for word in words])

    def take(self, received: bytes) -> list[Answer]:
        self.received += received
        head, end, rest = self.received.partition(b"\r\n")
        if not end or (head[:1] == b"$" and head != b"$-1" and len(rest) < int(head[1:]) + 2):
            return []
        self.received = b""
        return [(self.client, None if head[:1] == b"-" else rest[:-2])]


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def fields_of(message: bytes) -> dict[int, int | bytes]:
    """Reads a message of protobuf that has only numbers and strings."""
    rest = iter(message)

    def number(byte: int) -> int:
        return byte if byte < 128 else byte & 127 | number(next(rest)) << 7

    fields: dict[int, int | bytes] = {}
    for byte in rest:
        tag, value = number(byte), number(next(rest))
        fields[tag >> 3] = bytes([next(rest) for _ in range(value)]) if tag & 7 == 2 else value
    return fields


class GrpcWire:
    """HTTP/2 (RFC 9113) without TLS. Each request is a stream, and an answer with a message is a success."""

    DATA, HEADERS, RESET, SETTINGS, PING, WINDOW = 0, 1, 3, 4, 6, 8
    END_STREAM, ACK, END_HEADERS = 1, 1, 4
    METHODS = {b"SET": b"KV/Put", b"GET": b"KV/Range", b"INFO": b"Maintenance/Status"}

    def __init__(self, port: int) -> None:
        self.socket = connect(port)
        self.unsent = bytearray(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
        self.received = b""
        self.last_stream = -1
        self.clients: dict[int, int] = {}  # by stream
        self.messages: dict[int, bytes] = {}
        self.headers: dict[bytes, bytes] = {}  # of the last method, as places in the table of HPACK
        self.frame(self.SETTINGS, 0, 0, b"")
        self.frame(self.WINDOW, 0, 0, struct.pack(">I", 2**31 - 2**16))

    def frame(self, kind: int, flags: int, stream: int, body: bytes) -> None:
        self.unsent += struct.pack(">IBI", len(body) << 8 | kind, flags, stream) + body

    def request(self, client: int, words: Request) -> None:
        self.last_stream += 2
        self.clients[self.last_stream] = client
        headers = self.headers.get(words[0])
        if headers is None:
            pairs = [(b":path", b"/etcdserverpb." + self.METHODS[words[0]]), (b":authority", b"etcd"),
                     (b"content-type", b"application/grpc"), (b"te", b"trailers")]
            headers = b"\x83\x86" + b"".join(b"\x40%c%s%c%s" % (len(key), key, len(text), text) for key, text in pairs)
            self.headers = {words[0]: b"\x83\x86\xc1\xc0\xbf\xbe"}
        message = b"".join([b"%c%s%s" % (i << 3 | 2, varint(len(word)), word) for i, word in enumerate(words[1:], 1)])
        self.frame(self.HEADERS, self.END_HEADERS, self.last_stream, headers)
        self.frame(self.DATA, self.END_STREAM, self.last_stream, struct.pack(">BI", 0, len(message)) + message)

    def take(self, received: bytes) -> list[Answer]:
        answers: list[Answer] = []
        received, at = self.received + received, 0
        while at + 9 <= len(received):
            size_and_kind, flags, stream = struct.unpack_from(">IBI", received, at)
            kind, end = size_and_kind & 255, at + 9 + (size_and_kind >> 8)
            if end > len(received):
                break
            if kind == self.DATA:
                self.messages[stream] = received[at + 14:end]  # behind gRPC's length
            elif (kind == self.RESET or (kind == self.HEADERS and flags & self.END_STREAM)) and stream in self.clients:
                answers.append((self.clients.pop(stream), self.messages.pop(stream, None)))
            elif kind in (self.SETTINGS, self.PING) and not flags & self.ACK:
                self.frame(kind, self.ACK, 0, received[at + 9:end] if kind == self.PING else b"")
            at = end
        self.received = received[at:]
        return answers


@dataclass
class Load:
    seconds: float = 0
    times: list[float] = field(default_factory=list)  # of the successful requests
    errors: int = 0
    last_reply: bytes | None = None


def run(wires: list[Wire], requests: Iterator[Request], patience: float = 60) -> Load:
    """Client i uses wires[i], and has one request at a time. Closes the wires. Raises OSError if nothing is answered."""
    load, begin = Load(), time.monotonic()
    began: dict[int, float] = {}
    by_file = {wire.socket.fileno(): wire for wire in wires}
    poller = select.poll()

    def go_on(wire: Wire, clients: list[int]) -> None:
        for client, words in zip(clients, requests):
            began[client] = time.monotonic()
            wire.request(client, words)
        if wire.unsent:
            wire.socket.sendall(wire.unsent)
            wire.unsent.clear()

    try:
        for client, wire in enumerate(wires):
            poller.register(wire.socket, select.POLLIN)
            go_on(wire, [client])
        while began:
            if not (ready := poller.poll(1000 * patience)):
                raise TimeoutError("no answer")
            for file, _ in ready:
                if not (received := by_file[file].socket.recv(1 << 16)):
                    raise ConnectionError("the server is gone")
                answers = by_file[file].take(received)
                for client, load.last_reply in answers:
                    waited = time.monotonic() - began.pop(client)
                    if load.last_reply is None:
                        load.errors += 1
                    else:
                        load.times.append(waited)
                go_on(by_file[file], [client for client, _ in answers])
    finally:
        for wire in by_file.values():
            wire.socket.close()
    load.seconds = time.monotonic() - begin
    return load
