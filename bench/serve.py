#!/usr/bin/env python3
# Part of Raftlab, under the MIT License (see LICENSE).
"""Compares ./lab serve with etcd, while their data grow: three servers each on this machine, and 64 clients.

  bench/serve.py [--build DIR] [--labs 3,4,5] [--rounds 3] [--writes 8000]

A measurement overwrites random keys with random values. The systems take turns, and the table has the medians. The exit
code is 1 if a target is missed. Needs etcd-server.
"""

import argparse
import contextlib
import os
import random
import signal
import statistics
import sys
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Iterable, Iterator

from serve_clients import Load, Request, run
from serve_systems import SERVERS, Etcd, Ours, System

CLIENTS = 64
FEW, MANY = 10_000, 100_000
SIZES = {100: [FEW, MANY], 1000: [FEW]}  # bytes of a value: numbers of keys


@dataclass
class Row:
    """The measurements of one system with one amount of data."""

    loads: list[Load] = field(default_factory=list)
    micros: list[float] = field(default_factory=list)  # of the servers' CPU time, for one write
    megabytes: float = 0  # the most that was seen
    elections: int = 0  # since the cluster was empty

    @property
    def rate(self) -> float:
        return statistics.median(len(load.times) / load.seconds for load in self.loads)

    @property
    def cost(self) -> float:
        return statistics.median(self.micros)

    def text(self) -> str:
        slow = 1000 * statistics.quantiles([time for load in self.loads for time in load.times], n=100)[-1]
        return f"{self.rate:.0f} | {slow:.0f} ms | {self.cost:.0f} us | {self.megabytes:.0f} MB | {self.elections}"


def key_of(number: int) -> bytes:
    return b"/%08x" % (number * 2654435761 % 2**32)  # new keys land between old ones; in lab 4, all in one shard


def writes(verb: bytes, keys: Iterable[int], size: int) -> Iterator[Request]:
    return ((verb, key_of(key), random.randbytes(size)) for key in keys)


def drive(system: System, requests: Iterator[Request], clients: int = CLIENTS) -> Load:
    load = run(system.wires([client % SERVERS for client in range(clients)]), requests)
    if load.errors:
        print(f"{system.name}: {load.errors} requests have failed", file=sys.stderr)
    return load


def measure(system: System, row: Row, requests: Iterator[Request]) -> None:
    before = system.cpu_seconds()
    row.loads.append(drive(system, requests))
    row.micros.append(1e6 * (system.cpu_seconds() - before) / len(row.loads[-1].times))
    row.megabytes = max(row.megabytes, system.megabytes())


def terms_of(system: System) -> int:
    return sum(system.leaders().values())


def grow(systems: list[System], size: int, options: argparse.Namespace) -> dict[tuple[str, int, int], Row]:
    """Fills the systems step by step, and prints a row for each system and step."""
    table, first_terms = {}, {system: terms_of(system) for system in systems}
    for had, keys in zip([0, *SIZES[size]], SIZES[size]):
        rows = {system: Row() for system in systems}
        for system in systems:
            drive(system, writes(b"CREATE" if system.name == "lab 5" else b"SET", range(had, keys), size))
        for _ in range(options.rounds):
            for system, row in rows.items():
                measure(system, row, writes(b"SET", random.choices(range(keys), k=options.writes), size))
        for system, row in rows.items():
            row.elections = terms_of(system) - first_terms[system]
            print(f"| {keys:,} keys of {size} bytes | {system.name} | {row.text()} |", flush=True)
            table[system.name, size, keys] = row
    return table


def seconds_to_recover(system: System) -> float:
    """From the death of the leader to the next write."""
    dead = max(system.leaders())
    os.kill(system.process_of(dead), signal.SIGKILL)
    begin = time.monotonic()
    while time.monotonic() < begin + 60:
        # etcd lets a request to a dead leader wait for seconds. A client that tries again soon is fair to both.
        with contextlib.suppress(OSError):
            if run(system.wires([(dead + 1) % SERVERS]), writes(b"SET", [0], 100), patience=0.1).times:
                break
    return time.monotonic() - begin


def other_figures(system: System, count: int) -> str:
    """Measures a full system once, and kills its leader."""
    alone = drive(system, writes(b"SET", range(count // 8), 100), clients=1)
    reads = drive(system, ((b"GET", key_of(key)) for key in random.choices(range(MANY), k=count)))
    recovery = seconds_to_recover(system)
    return (f"{system.name} with {MANY:,} keys: one client writes {len(alone.times) / alone.seconds:.0f} times a second, "
            f"{CLIENTS} read {len(reads.times) / reads.seconds:.0f} times; writes work {recovery:.1f} s after the leader's death")


def targets(table: dict[tuple[str, int, int], Row], labs: list[int]) -> Iterator[tuple[str, bool]]:
    for size, keys in [(100, MANY), (1000, FEW)]:
        etcd = table["etcd", size, keys]
        for lab in labs:
            ours, about = table[f"lab {lab}", size, keys], f"lab {lab}, {keys:,} keys of {size} bytes"
            least = 1 if lab == 3 else 0.25  # the other labs do more work, but must not collapse
            yield f"{about}: {ours.rate / etcd.rate:.2f} of etcd's writes, at least {least}", ours.rate >= least * etcd.rate
            yield f"{about}: no election", ours.elections == 0
            if lab == 3:
                memory = ours.megabytes / etcd.megabytes
                yield f"{about}: {memory:.2f} of etcd's memory, at most 2", memory <= 2
    if 3 in labs:
        growth = table["lab 3", 100, MANY].cost / table["lab 3", 100, FEW].cost
        yield f"lab 3: a write at {MANY:,} keys costs {growth:.2f} of one at {FEW:,}, at most 1.5", growth <= 1.5


def main() -> int:
    parser = argparse.ArgumentParser(description="Compares ./lab serve with etcd.")
    parser.add_argument("--build", type=Path, default=Path(__file__).resolve().parents[1] / "build" / "release")
    parser.add_argument("--labs", type=lambda text: [int(lab) for lab in text.split(",")], default=[3, 4, 5])
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--writes", type=int, default=8000, help="in one measurement")
    parser.add_argument("--seconds", type=float, help="in place of --writes: 4000 writes for each second")
    options = parser.parse_args()
    options.writes = round(4000 * options.seconds) if options.seconds else options.writes
    print("| data | system | writes/s | 99% within | CPU for a write | memory | elections |\n" + "|---" * 7 + "|")
    table: dict[tuple[str, int, int], Row] = {}
    others = []
    for size in SIZES:
        with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
            systems: list[System] = []
            for lab in [*options.labs, None]:
                systems.append(Ours(options.build, Path(folder), lab) if lab else Etcd(Path(folder)))
                stack.callback(systems[-1].stop)
            table |= grow(systems, size, options)
            if MANY in SIZES[size]:
                others = [other_figures(system, options.writes) for system in systems if system.name in ("lab 3", "etcd")]
    verdicts = list(targets(table, options.labs))
    print("", *others, "", *(f"{'met   ' if is_met else 'MISSED'} {target}" for target, is_met in verdicts), sep="\n")
    return 0 if all(is_met for _, is_met in verdicts) else 1


if __name__ == "__main__":
    sys.exit(main())
