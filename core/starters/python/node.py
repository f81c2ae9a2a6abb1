"""A Raft node. Fill in the four handlers, following Figure 2 of the Raft paper.

    npx --no-install chronik raft check --stage election -- python3 node.py

The checker supplies time, randomness, the network and the disk, so use no clocks, threads or
files. One process runs all nodes, so keep all state in the Node. Use print() to debug, or
step through a failed run with: python3 -m pdb node.py raft-failure.jsonl
On Windows, write python instead of python3.
"""

import json
import random
import sys
import traceback

sys.stdout = sys.stderr  # Keeps print() out of the protocol.


class Node:
    def __init__(self, init):
        self.id = init["node_id"]
        self.peers = [node for node in init["node_ids"] if node != self.id]
        self.config = init["config"]  # election_ms, heartbeat_ms, max_entries, snapshot_entries
        self.now = 0  # The node's clock in milliseconds, which is set before each handler.
        self.random = random.Random(init["seed"])  # Use this instead of the module.
        self.role = "follower"  # or "candidate" or "leader"
        self.term = 0
        self.voted_for = None
        self.leader = None
        self.log = []  # Entries are {"term": 1, "op": request}. Raft's index 1 is log[0].
        self.commit = 0
        self.applied = 0
        self.kv = {}

    def on_start(self, disk):
        """The node starts or restarts. `disk` has what it has saved, except None values."""
        # Start here: set the timer "election", from election_ms to twice that.

    def on_timer(self, name):
        """A timer has expired. Set it again if it should repeat."""

    def on_message(self, peer, message):
        """A message from another node has arrived, possibly late or for the second time."""

    def on_request(self, client, request):
        """A client sent "read" (key), "write" (key, value) or "cas" (key, from, to)."""
        # Reply with "read_ok" (value), "write_ok", "cas_ok" or "error" (code). The codes are
        # 11 (not the leader), 20 (no such key) and 22 (the value is not `from`).

    def state(self):
        """Checked after every step. With snapshots, add snapshot_index and snapshot_term."""
        fields = ["role", "term", "voted_for", "leader", "log", "commit", "applied", "kv"]
        return {field: getattr(self, field) for field in fields}

    def send(self, dest, message):
        """Sends a dict with a "type", such as "request_vote" or "request_vote_res"."""
        emit(self.id, dest, message)

    def reply(self, client, request, response):
        self.send(client, {**response, "in_reply_to": request["msg_id"]})

    def save(self, data):
        """Writes the keys of `data` atomically. Later messages wait until the write is durable."""
        self.send("host", {"type": "save", "data": data})

    def set_timer(self, name, min_ms, max_ms):
        """Sets a one-shot timer with a random delay, replacing any timer of that name."""
        self.send("host", {"type": "set_timer", "name": name, "min_ms": min_ms, "max_ms": max_ms})

    def cancel_timer(self, name):
        self.send("host", {"type": "cancel_timer", "name": name})


# The rest is the protocol loop, which you need not change.


def emit(src, dest, body):
    sys.__stdout__.write(json.dumps({"src": src, "dest": dest, "body": body}) + "\n")


def step(nodes, src, dest, body, now):
    """Handles one input, and returns the fields of its "done" line."""
    if dest == "all":
        nodes.clear()
        return {"protocol": 1}
    if src == "host" and body["type"] == "init":
        nodes[dest] = Node(body)
    nodes[dest].now = now
    if src.startswith("n"):
        nodes[dest].on_message(src, body)
    elif src.startswith("c"):
        nodes[dest].on_request(src, body)
    elif body["type"] == "init":
        nodes[dest].on_start(body["disk"])
    elif body["type"] == "timer":
        nodes[dest].on_timer(body["name"])
    return {"state": nodes[dest].state()}


def inputs():
    """Reads stdin, or the run file that the last argument names, which leaves stdin to a debugger."""
    if not sys.argv[-1].endswith(".jsonl"):
        return map(json.loads, sys.stdin.buffer)
    with open(sys.argv[-1], "rb") as file:
        return [line["in"] for line in map(json.loads, file) if "in" in line]


def main():
    nodes = {}
    for event in inputs():
        dest, done = event["dest"], {"type": "done", "step": event["step"]}
        try:
            emit(dest, "host", {**done, **step(nodes, event["src"], dest, event["body"], event["now"])})
        except Exception as error:
            traceback.print_exc()
            emit(dest, "host", {"type": "fail", "text": f"{type(error).__name__}: {error}"})
            emit(dest, "host", done)
        sys.stderr.flush()
        sys.__stdout__.flush()


if __name__ == "__main__":
    main()
