# Part of Raftlab, under the MIT License (see LICENSE).
"""Draws the steps of a person who clicks at random. No correct solution may break a rule in them."""

import random

# By weight. {n}, {m} and {o} are different servers, {c} is a client, and {v} is a new value.
_COMMON = {"timeout {n}": 6, "run {time}ms": 3, "settle": 3, "settle {n} {m}": 4, "deliver *>* @{k}": 14,
           "deliver {n}>* all": 3, "drop *>* @{k}": 4, "drop all": 1, "duplicate *>* @{k}": 3, "hold *>* @{k}": 2,
           "release all": 1, "crash {n}": 1, "restart {n}": 4, "pause {n}": 1, "resume {n}": 4, "cut {n}": 1,
           "cut {n}>{m}": 1, "cut {n} | {m} {o}": 1, "heal": 4}
_RAFT = {"stand {n}": 1, "elect {n}": 3, "elect {n} by {m} {o}": 1, "replicate {n}": 5, "replicate {n} to {m}": 5}
_LOG = {"submit {n} {v}": 10, "submit {n} {v} a b c d": 6}
_OWN = {"2": _RAFT | _LOG,
        "3": _RAFT | {"put {c} k {v}": 3, "append {c} k {v}": 6, "get {c} k": 6, "serve {c} at {n}": 6,
                      "timeout {c}": 2, "finish {c}": 1, "cut {c} | {n}": 1},
        "P": {"propose {n} {k} {v}": 8, "prepare {n} at {m}": 4, "accept {n} at {m}": 4, "prepare {n}": 2},
        "PC": _LOG}


def random_steps(lab: str, seed: int, servers: int = 3, clients: int = 2, count: int = 100) -> str:
    draw = random.Random(seed)
    weights = _COMMON | _OWN[lab]
    lines = []
    for number, step in enumerate(draw.choices(list(weights), list(weights.values()), k=count)):
        n, m, o = (f"n{server}" for server in draw.sample(range(servers), 3))
        lines.append("try " + step.format(n=n, m=m, o=o, c=f"c{draw.randrange(clients)}", v=f"v{number}w",
                                          k=draw.randint(1, 3), time=draw.choice([5, 60, 400])))
    return "\n".join(lines)


def random_scenario(lab: str, options: str, seed: int) -> str:
    servers = 3 + seed % 3
    header = [f"lab {lab}", f"servers {servers}", *(f"option {option}" for option in options.split())]
    return "\n".join([*header, random_steps(lab, seed, servers)])
